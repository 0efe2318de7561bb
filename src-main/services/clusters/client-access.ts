/** Shares a connection with an external client: its addresses and files if the client can use them, or else relays. */
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Disposable } from '#base/disposable.ts';
import { errorMessage } from '#base/errors.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import type { ClientAccess, ClientAccessItem } from '#contract/clusters/client-access.ts';
import type { PemView, TlsFacts } from '#contract/clusters/summary.ts';
import { featuresMessage } from '#messages/features.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { ATTEMPT_TIMEOUT_MS } from '#remote/retry-policy.ts';
import { Relay, type RelayIdentity } from '#remote/tunnels/relay.ts';
import { MemberClient } from '../members/member-client.ts';
import type { StreamSink } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { ScratchFolder } from '../shared/scratch-folder.ts';
import type { Cluster, ConnectionSettings } from './cluster.ts';

/** The certificates of a relay are useless once it has closed, so they only have to outlast the client. */
const RELAY_CERTIFICATE_DAYS = 365;

/** Narrows a connection to one member. Throws unless its address is known to lead to that member and no other. */
export async function narrowToMember(cluster: Cluster, name: string): Promise<ConnectionSettings> {
  const member = cluster.monitor.overview().nodes.find((node) => node.name === name);
  if (member === undefined) throw failure('NotFound', featuresMessage('unknownMember', { name }));
  const settings = cluster.connectionSettings();
  // A member that does not respond can still be probed at an address that the user gave for it.
  if (member.reach === 'answers' || !settings.endpoints.includes(member.clientUrl)) {
    const line = new MemberClient(cluster.etcd, member);
    await line.requireOwnAddress().finally(() => line.dispose());
  }
  return { ...settings, endpoints: [member.clientUrl] };
}

/** Throws FailedPrecondition if the certificates cannot be used, and the errors of a Kubernetes tunnel or a local node's port. */
export async function openClientAccess(
  settings: ConnectionSettings,
  sink: StreamSink<ClientAccessItem>,
): Promise<Disposable> {
  const { access, tls, via } = settings;
  const endpoints = await verifiedEndpoints(settings);
  await access.prepare();
  const usesTls = endpoints.some((url) => parseEndpoint(url).secure);
  // Loading the certificates reports their problems now, instead of as a failed handshake.
  if (usesTls) access.tls();
  const login = access.tokens?.credentials();
  const scratch = await new ScratchFolder().create();
  const folder = scratch.path;
  const save = async (name: string, text: string): Promise<string> => {
    await writeFile(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const relays: Relay[] = [];
  const dispose = (): void => {
    for (const relay of relays) relay.dispose();
    scratch.dispose();
  };
  try {
    let lent = via === undefined ? directAccess(endpoints, usesTls ? tls : undefined) : null;
    if (lent === null) {
      const identity = makeIdentity();
      for (const endpoint of endpoints) {
        const onError = (error: unknown) =>
          sink.push({ kind: 'failed', endpoint, error: errorMessage(error) });
        relays.push(new Relay(parseEndpoint(endpoint), access, identity, onError));
      }
      lent = { endpoints: await Promise.all(relays.map((relay) => relay.listen())) };
      for (const part of ['ca', 'cert', 'key'] as const) {
        lent[part] = await save(`${part}.pem`, identity[part]);
      }
    }
    if (login !== undefined) {
      lent.user = { name: login.name, passwordFile: await save('password', login.password) };
    }
    sink.push({ kind: 'opened', access: lent });
    return { dispose };
  } catch (error) {
    dispose();
    throw error;
  }
}

/** Leaves out the local nodes whose server is not verified, because the client cannot check that. Throws if none remains. */
async function verifiedEndpoints({ endpoints, access }: ConnectionSettings): Promise<string[]> {
  const signal = AbortSignal.timeout(ATTEMPT_TIMEOUT_MS);
  const checks = await Promise.allSettled(
    endpoints.map((url) => access.verifyServer?.(parseEndpoint(url), signal)),
  );
  const verified = endpoints.filter((_, i) => checks[i]?.status === 'fulfilled');
  if (verified.length === 0 && checks[0]?.status === 'rejected') throw checks[0].reason;
  return verified;
}

/** Returns null if etcdctl could not use the TLS settings: it needs unencrypted PEM files, and has no server name. */
function directAccess(
  endpoints: readonly string[],
  tls: TlsFacts | undefined,
): ClientAccess | null {
  if (tls === undefined) return { endpoints: [...endpoints] };
  const [ca, cert, key] = [tls.ca, tls.cert, tls.key ?? tls.cert].map(plainPemPath);
  if (ca === null || cert === null || key === null || tls.serverName !== null) return null;
  return { endpoints: [...endpoints], ca, cert, key, skipVerify: tls.skipVerify };
}

/** Returns undefined for a part that is not set, and null for one that is not an unencrypted PEM file. */
function plainPemPath(part: PemView | null): string | null | undefined {
  if (part === null) return undefined;
  if (part.kind !== 'file') return null;
  const text = readFileSync(part.path, 'latin1');
  return /^-----BEGIN /m.test(text) && !text.includes('ENCRYPTED') ? part.path : null;
}

/** The relay and its client share one certificate. */
function makeIdentity(): RelayIdentity {
  const days = RELAY_CERTIFICATE_DAYS;
  const issuer = makeCertificate({ commonName: 'Raftdeck relay CA', days, isAuthority: true });
  const leaf = makeCertificate({
    commonName: 'Raftdeck relay',
    hosts: ['127.0.0.1'],
    days,
    issuer,
  });
  return { ca: issuer.certPem, cert: leaf.certPem, key: leaf.keyPem };
}
