/** The first steps of a connection test: DNS lookup, TCP connection and TLS handshake. */
import { lookup } from 'node:dns/promises';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { EndpointProblem } from '#contract/clusters/profiles.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { remoteMessage } from '#messages/remote.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import type { Access } from '#remote/access.ts';
import { certificateName, type Endpoint, hostAndPort, isSocketPath } from '#remote/endpoint.ts';
import { type TlsErrorKind, tlsErrorKind } from '#remote/tls/tls-errors.ts';
import type { TlsMaterial } from '#remote/tls/tls-material.ts';
import { probeTls, speaksPlaintext, type TlsProbe } from '#remote/tls/tls-probe.ts';
import { PortUnreachable } from '#remote/tunnels/tunnel.ts';

const TIMEOUT_MS = 3_000;
/** OpenSSL's codes for a certificate that does not chain to a trusted CA. */
const OTHER_SIGNER = /ISSUER|SELF_SIGNED|SIGNATURE/;
const SOCKET_PROBLEMS: Readonly<Record<string, 'socketMissing' | 'socketDenied'>> = {
  ENOENT: 'socketMissing',
  ENOTDIR: 'socketMissing',
  EACCES: 'socketDenied',
};

/** The reason why an endpoint failed the connection test. */
export class EndpointFailure extends Error {
  readonly problem: EndpointProblem;
  readonly hint: string | null;

  constructor(problem: EndpointProblem, message: Text, hint: Text | null = null) {
    super(String(message));
    this.problem = problem;
    this.hint = hint?.toString() ?? null;
  }
}

/** Checks DNS, TCP and TLS in that order, and throws an EndpointFailure for the first step that fails. */
export async function checkPath(endpoint: Endpoint, access: Access): Promise<void> {
  await access.prepare()?.catch((error: unknown) => {
    throw tunnelFailure(error);
  });
  const material = endpoint.secure ? ownMaterial(access) : null;
  const socket = await dial(endpoint, access);
  if (material === null) {
    // A tunnel reports a closed port only after it has opened, so wait for the first response.
    if (access.forwarderTo(endpoint) !== null) await speaksPlaintext(socket, TIMEOUT_MS);
    if (socket.errored instanceof CodedError) throw tunnelFailure(socket.errored);
    socket.destroy();
    return;
  }
  const probe = await probeTls(socket, certificateName(endpoint), material, TIMEOUT_MS);
  if (!probe.isTls && socket.errored instanceof CodedError) throw tunnelFailure(socket.errored);
  const result = await diagnoseTls(endpoint, probe, material, access);
  if (result !== null) throw result;
}

function ownMaterial(access: Access): TlsMaterial {
  try {
    return access.tls();
  } catch (error) {
    const hint = error instanceof CodedError ? (error.hint ?? null) : null;
    throw new EndpointFailure('access', errorMessage(error), hint);
  }
}

async function dial(endpoint: Endpoint, access: Access): Promise<Duplex> {
  const forwarder = access.forwarderTo(endpoint);
  if (forwarder === null) return dialDirectly(endpoint);
  try {
    return await forwarder.open(endpoint.address);
  } catch (error) {
    throw tunnelFailure(error);
  }
}

function tunnelFailure(error: unknown): EndpointFailure {
  return new EndpointFailure(
    error instanceof PortUnreachable ? 'refused' : 'way',
    errorMessage(error),
    error instanceof CodedError ? (error.hint ?? null) : null,
  );
}

async function resolved(address: string): Promise<{ host: string; port: number }> {
  const { host, port } = hostAndPort(address);
  await lookup(host).catch((error: unknown) => {
    throw new EndpointFailure(
      'dns',
      clustersMessage('testDns', { host, cause: errorMessage(error) }),
    );
  });
  return { host, port };
}

async function dialDirectly({ address }: Endpoint): Promise<Duplex> {
  const target = isSocketPath(address) ? { path: address } : await resolved(address);
  return new Promise((resolve, reject) => {
    const socket = connect({ ...target, timeout: TIMEOUT_MS });
    const fail = (result: EndpointFailure) => {
      socket.destroy();
      reject(result);
    };
    socket.once('connect', () => {
      socket.setTimeout(0);
      resolve(socket);
    });
    const timedOut = () =>
      fail(new EndpointFailure('timeout', remoteMessage('notResponding', { endpoint: address })));
    socket.once('timeout', timedOut);
    socket.once('error', (error) => {
      const code = systemErrorCode(error) ?? '';
      const hint = remoteMessage('connectionRefusedHint');
      const problem = 'path' in target ? SOCKET_PROBLEMS[code] : undefined;
      if (problem !== undefined) {
        const message = remoteMessage(problem, { endpoint: address });
        fail(new EndpointFailure('refused', message, remoteMessage(`${problem}Hint`)));
      } else if (code === 'ECONNREFUSED') {
        fail(
          new EndpointFailure(
            'refused',
            remoteMessage('connectionRefused', { endpoint: address }),
            hint,
          ),
        );
      } else if (code === 'ETIMEDOUT') timedOut();
      else
        fail(
          new EndpointFailure(
            'unreachable',
            remoteMessage('unreachable', { endpoint: address, details: error.message }),
          ),
        );
    });
  });
}

async function diagnoseTls(
  endpoint: Endpoint,
  probe: TlsProbe,
  material: TlsMaterial,
  access: Access,
): Promise<EndpointFailure | null> {
  const { verifyError, broken } = probe;
  const kind = broken && tlsErrorKind(broken);
  const isAlert = kind === 'certificateAlert' || kind === 'otherAlert';
  if (!probe.isTls) {
    const reason = broken?.message ?? String(clustersMessage('testNoTls'));
    const isPlain =
      kind === 'notTls' || (await speaksPlaintext(await dial(endpoint, access), TIMEOUT_MS));
    if (isPlain) return new EndpointFailure('plainExpected', reason);
    if (kind === 'noHttp2') {
      const message = remoteMessage('noHttp2', { endpoint: endpoint.address });
      return new EndpointFailure('notEtcd', message, remoteMessage('noHttp2Hint'));
    }
    if (isAlert) return new EndpointFailure(alertProblem(kind, material), reason);
    if (kind === 'keyUsage') {
      const hint = tunnelMessage('tlsKeyUsageHint');
      return new EndpointFailure('tlsFailed', tunnelMessage('tlsKeyUsage'), hint);
    }
    if (broken?.code === 'ECONNRESET') {
      const message = remoteMessage('closedEarly', { endpoint: endpoint.address });
      return new EndpointFailure('tlsFailed', message, remoteMessage('closedEarlyHint'));
    }
    return new EndpointFailure(broken?.code === 'ETIMEDOUT' ? 'timeout' : 'tlsFailed', reason);
  }
  if (verifyError !== null && !material.skipVerify) {
    if (verifyError === 'ERR_TLS_CERT_ALTNAME_INVALID') {
      return new EndpointFailure(
        'wrongName',
        clustersMessage('testWrongName', { names: probe.names }),
      );
    }
    if (verifyError === 'CERT_HAS_EXPIRED') {
      return new EndpointFailure(
        'expired',
        clustersMessage('testExpired', { date: probe.validTo }),
      );
    }
    if (verifyError === 'CERT_NOT_YET_VALID')
      return new EndpointFailure('notYetValid', verifyError);
    const isSignedByOther = material.authorities.length > 0 && OTHER_SIGNER.test(verifyError);
    const message = clustersMessage('testUntrusted', { issuer: probe.issuer, code: verifyError });
    return new EndpointFailure(
      'untrusted',
      message,
      isSignedByOther ? clustersMessage('testWrongCaHint') : null,
    );
  }
  if (broken !== null && isAlert) {
    return new EndpointFailure(alertProblem(kind, material), broken.message);
  }
  // A server that requires a client certificate may also just close the connection, which the next step detects.
  return null;
}

function alertProblem(kind: TlsErrorKind, material: TlsMaterial): EndpointProblem {
  if (kind !== 'certificateAlert') return 'tlsFailed';
  return material.hasCertificate ? 'certificateRefused' : 'certificateDemanded';
}

/** Returns whether the endpoint uses TLS. Call it after a plain-text request has failed. */
export async function usesTls(endpoint: Endpoint, access: Access): Promise<boolean> {
  const socket = await dial(endpoint, access);
  return (await probeTls(socket, certificateName(endpoint), null, TIMEOUT_MS)).isTls;
}
