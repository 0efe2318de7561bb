import type { AccessInput, PemInput, Via } from '../../contract/clusters/profiles.ts';
import { readSecretFile } from '../../contract/clusters/secret-file.ts';
import { clustersMessage } from '../../messages/clusters.ts';
import type { AccessSettings } from '../../remote/access.ts';
import { KubernetesWay } from '../../remote/kubernetes/kubernetes-way.ts';
import { ProxyWay } from '../../remote/proxy-way.ts';
import type { Ssh } from '../../remote/ssh/ssh.ts';
import { SshWay } from '../../remote/ssh/ssh-way.ts';
import { type PemSource, readSource, type TlsSettings } from '../../remote/tls-material.ts';
import type { Way } from '../../remote/way.ts';
import { failure } from '../shared/errors.ts';
import type { Secrets } from './secrets/secrets-files.ts';

export const PEM_PARTS = ['ca', 'cert', 'key'] as const;

/** Builds connection settings from the user's input, completed with the stored secrets. Throws InvalidArgument. */
export function accessSettings(
  input: AccessInput,
  kept: Secrets,
  ssh: Ssh,
  onMissing: () => PemSource = rejectMissing,
): AccessSettings {
  const { tls, user, via, keepAliveSeconds, timeoutSeconds } = input;
  const settings: AccessSettings = {};
  if (keepAliveSeconds !== undefined) settings.keepAliveMs = 1_000 * keepAliveSeconds;
  if (timeoutSeconds !== undefined) settings.timeoutMs = 1_000 * timeoutSeconds;
  const way = via === undefined ? undefined : tunnelOf(via, kept, ssh);
  if (way !== undefined) settings.way = way;
  if (tls !== undefined) {
    const { serverName, skipVerify, passphrase = kept.passphrase } = tls;
    const found: TlsSettings = { skipVerify, serverName, passphrase };
    for (const part of PEM_PARTS) found[part] = asSource(tls[part], kept[part], way, onMissing);
    settings.tls = found;
  }
  if (user !== undefined) {
    const password = user.password ?? kept.password ?? '';
    const file = way instanceof KubernetesWay ? readSecretFile(password) : null;
    const source = file && (way as KubernetesWay).secret(file);
    settings.user = {
      name: user.name,
      password: source === null ? password : () => readSource(source, 'password').toString(),
    };
  }
  return settings;
}

function tunnelOf(via: Via, { proxyPassword }: Secrets, ssh: Ssh): Way {
  if (via.kind === 'ssh') return new SshWay(via.host, ssh);
  if (via.kind === 'kubernetes') return new KubernetesWay(via);
  const url = URL.canParse(via.url) ? new URL(via.url) : null;
  const isKept = url !== null && url.username !== '' && url.password === '';
  if (isKept && proxyPassword !== undefined) url.password = proxyPassword;
  return new ProxyWay(url?.href ?? via.url, 'set for this connection');
}

/** Separates the proxy password from the part that may be displayed. */
export function withoutPassword(via: Via): { open: Via; password: string | undefined } {
  if (via.kind !== 'proxy' || !URL.canParse(via.url)) return { open: via, password: undefined };
  const url = new URL(via.url);
  const password = url.password === '' ? undefined : decodeURIComponent(url.password);
  url.password = '';
  return { open: { ...via, url: url.href }, password };
}

function rejectMissing(): never {
  throw failure(
    'InvalidArgument',
    clustersMessage('pastedPemLost'),
    clustersMessage('pastedPemLostHint'),
  );
}

function asSource(
  input: PemInput | undefined,
  kept: string | undefined,
  way: Way | undefined,
  onMissing: () => PemSource,
): PemSource | undefined {
  if (input?.kind === 'secret') {
    if (way instanceof KubernetesWay) return way.secret(input);
    throw failure('InvalidArgument', clustersMessage('secretNeedsKubernetes'));
  }
  if (input?.kind !== 'kept') return input;
  if (kept !== undefined) return { kind: 'pem', pem: kept };
  return onMissing();
}
