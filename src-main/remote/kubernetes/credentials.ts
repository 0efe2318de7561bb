/** Resolves the user of a kubeconfig to credentials for the API server. */

import { readFile } from 'node:fs/promises';
import { errorMessage } from '#base/errors.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { kubeError } from './errors.ts';
import type { KubeCluster, KubeContext, KubeUser } from './kubeconfig.ts';
import { pluginStatus } from './plugin.ts';

export interface Credentials {
  headers: Record<string, string | string[]>;
  cert?: string | Buffer | undefined;
  key?: string | Buffer | undefined;
  /** null if the expiry time is unknown. */
  expiresAtMs: number | null;
}

/** The cluster extension that holds a plugin's settings. */
const EXEC_EXTENSION = 'client.authentication.k8s.io/exec';

/** Throws if a file is missing or the user must log in first. `isStale` is set after the server has rejected a login. */
export async function credentialsOf(
  { cluster, user }: KubeContext,
  isStale = false,
): Promise<Credentials> {
  // Like kubectl, send no credentials without TLS.
  if (!cluster.server.startsWith('https:'))
    return { headers: impersonation(user), expiresAtMs: null };
  const { exec, username, password } = user;
  const cert = await material(user['client-certificate-data'], user['client-certificate']);
  const key = await material(user['client-key-data'], user['client-key']);
  const token = await tokenOf(user);
  const headers = impersonation(user);
  if (token) headers.authorization = `Bearer ${token}`;
  else if (username) {
    headers.authorization = `Basic ${Buffer.from(`${username}:${password ?? ''}`).toString('base64')}`;
  }
  if (!exec || headers.authorization || (cert && key))
    return { headers, cert, key, expiresAtMs: null };
  const status = await pluginStatus(exec, await clusterInfo(cluster), isStale);
  if (status.token) headers.authorization = `Bearer ${status.token}`;
  return {
    headers,
    cert: status.clientCertificateData || undefined,
    key: status.clientKeyData || undefined,
    expiresAtMs: Date.parse(status.expirationTimestamp ?? '') || null,
  };
}

/** Reads a kubeconfig value that is given either inline in base64 or as a file. */
export async function material(
  data: string | null | undefined,
  path: string | null | undefined,
): Promise<Buffer | undefined> {
  if (data) return Buffer.from(data, 'base64');
  if (!path) return undefined;
  return readFile(path).catch((error: unknown) => {
    throw kubeError(
      'FailedPrecondition',
      tunnelMessage('kubeFileUnreadable', { cause: errorMessage(error) }),
    );
  });
}

async function tokenOf(user: KubeUser): Promise<string | undefined> {
  // A token file takes precedence, because it gets rotated.
  const fromFile = await material(null, user.tokenFile).catch((error: unknown) => {
    if (!user.token) throw error;
  });
  const rotated = fromFile?.toString().trim();
  if (rotated) return rotated;
  const provider = user['auth-provider'];
  if (user.token || !provider) return user.token ?? undefined;
  const token = provider.config?.['id-token'] ?? provider.config?.['access-token'];
  if (token === undefined || isExpired(token)) {
    // Only kubectl may refresh the token. A refresh from here would invalidate the refresh token that kubectl has
    // stored.
    throw kubeError(
      'Unauthenticated',
      tunnelMessage('kubeLoginExpired', { provider: provider.name }),
      tunnelMessage('kubeLoginExpiredHint'),
    );
  }
  return token;
}

function isExpired(jwt: string): boolean {
  const [, payload = ''] = jwt.split('.');
  try {
    const { exp } = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { exp?: number };
    return exp !== undefined && exp * 1_000 < Date.now();
  } catch {
    // Not every provider's token is a JWT.
    return false;
  }
}

/** An array is sent as one header per value. */
function impersonation(user: KubeUser): Credentials['headers'] {
  const extra = Object.entries(user['as-user-extra'] ?? {}).map(
    ([name, values]) => [`extra-${encodeURIComponent(name)}`, values] as const,
  );
  const fields = { user: user.as, uid: user['as-uid'], group: user['as-groups'] };
  const headers: Credentials['headers'] = {};
  for (const [name, value] of [...Object.entries(fields), ...extra]) {
    // Node writes headers as Latin-1, and Kubernetes reads them as UTF-8.
    const values = [value || []].flat().map((text) => Buffer.from(text).toString('latin1'));
    if (values.length > 0) headers[`impersonate-${name}`] = values;
  }
  return headers;
}

/** Returns the description of the cluster that a plugin receives. */
async function clusterInfo(cluster: KubeCluster): Promise<object> {
  const { 'certificate-authority': path, extensions, ...rest } = cluster;
  const ca = await material(cluster['certificate-authority-data'], path);
  const config = extensions?.find(({ name }) => name === EXEC_EXTENSION)?.extension ?? null;
  return { ...rest, 'certificate-authority-data': ca?.toString('base64'), config };
}
