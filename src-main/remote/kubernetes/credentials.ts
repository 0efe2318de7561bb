/** Resolves the user of a kubeconfig to credentials for the API server. */

import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { errorMessage } from '../../base/errors.ts';
import { tunnelMessage } from '../../messages/tunnels.ts';
import { kubeError } from './errors.ts';
import type { KubeCluster, KubeContext, KubeExec, KubeUser } from './kubeconfig.ts';

export interface Credentials {
  headers: Record<string, string>;
  cert?: string | Buffer | undefined;
  key?: string | Buffer | undefined;
  /** null if the expiry time is unknown. */
  expiresAtMs: number | null;
}

/** A plugin may wait while the user logs in through a browser. */
const PLUGIN_TIMEOUT_MS = 180_000;
const execCredentialSchema = z.object({
  status: z.object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  }),
});

/** Throws if a file is missing or the user must log in first. */
export async function credentialsOf({ cluster, user }: KubeContext): Promise<Credentials> {
  const found: Credentials = {
    headers: impersonation(user),
    cert: await material(user['client-certificate-data'], user['client-certificate']),
    key: await material(user['client-key-data'], user['client-key']),
    expiresAtMs: null,
  };
  const { exec, username, password } = user;
  if (exec) return { ...found, ...(await pluginCredentials(exec, cluster, found.headers)) };
  const token = (await tokenOf(user)) ?? '';
  if (token !== '') found.headers.authorization = `Bearer ${token}`;
  else if (username) {
    const login = Buffer.from(`${username}:${password ?? ''}`).toString('base64');
    found.headers.authorization = `Basic ${login}`;
  }
  return found;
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
  if (user.tokenFile) return String(await material(null, user.tokenFile)).trim();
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

function impersonation(user: KubeUser): Record<string, string> {
  return {
    ...(user.as ? { 'impersonate-user': user.as } : {}),
    ...(user['as-uid'] ? { 'impersonate-uid': user['as-uid'] } : {}),
    ...(user['as-groups']?.length ? { 'impersonate-group': user['as-groups'].join(',') } : {}),
  };
}

/** https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins */
async function pluginCredentials(
  exec: KubeExec,
  cluster: KubeCluster,
  headers: Record<string, string>,
): Promise<Credentials> {
  const output = await run(exec, cluster);
  const parsed = execCredentialSchema.safeParse(output);
  if (!parsed.success) {
    throw kubeError('Unauthenticated', tunnelMessage('kubePluginEmpty', { command: exec.command }));
  }
  const { token, clientCertificateData, clientKeyData, expirationTimestamp } = parsed.data.status;
  return {
    headers: { ...headers, ...(token ? { authorization: `Bearer ${token}` } : {}) },
    cert: clientCertificateData ?? undefined,
    key: clientKeyData ?? undefined,
    expiresAtMs: expirationTimestamp ? Date.parse(expirationTimestamp) : null,
  };
}

async function run(exec: KubeExec, cluster: KubeCluster): Promise<unknown> {
  const { apiVersion, command, args, env, provideClusterInfo } = exec;
  const spec = { interactive: false, ...(provideClusterInfo ? { cluster } : {}) };
  const child = spawn(command, args ?? [], {
    env: {
      ...process.env,
      ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
    },
    // There is no terminal, so a plugin that prompts reads end-of-file.
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: PLUGIN_TIMEOUT_MS,
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject).once('close', resolve);
  });
  try {
    const [out, stderr, code] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
    if (code === 0) return JSON.parse(out);
    throw new Error(
      stderr.trim().split('\n').at(-1) || String(tunnelMessage('exitCode', { code: String(code) })),
    );
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw kubeError(
      'Unauthenticated',
      tunnelMessage('kubePluginFailed', { command, cause: errorMessage(error) }),
      isMissing
        ? (exec.installHint ?? tunnelMessage('kubePluginMissingHint'))
        : tunnelMessage('kubePluginFailedHint'),
    );
  }
}
