/** Applies the variables that `consul kv` reads, with its precedence, and rejects those that Raftdeck cannot apply. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { errorMessage, systemErrorCode } from '#base/errors.ts';
import { MAX_PEM_CHARS } from '#contract/clusters/pem-limit.ts';
import type { PemInput } from '#contract/clusters/profiles.ts';
import { readStoreAddress, TOKEN_USER } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { UsageError } from '../output/output.ts';
import { booleanOf, type CredentialFlags, type Credentials } from './credentials.ts';

/** Ignoring one of these would read other keys than `consul kv` does, or read them as another user. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  CONSUL_NAMESPACE: "unset it to read the token's own namespace",
  CONSUL_PARTITION: "unset it to read the token's own partition",
  CONSUL_HTTP_AUTH: 'unset it, and use an address that needs no HTTP basic authentication',
};
const WITHOUT_HOST = /^(consul(?:\+tls)?:\/\/)\/?(\?.*)?$/i;
const HTTP_ADDRESS = /^(?:(https?):\/\/)?([^/?#@,]+?)(:\d+)?\/?$/;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const SERVER_NAME = /^(?:\[([\da-f:]+)\]|([\w.-]{1,253}))(?::\d+)?$/i;

/** The server that a command connects to. A saved connection also has an id, and may have a user and TLS settings. */
export type ConsulTarget = Pick<ClusterSummary, 'endpoints' | 'user' | 'tls'> & { id?: string };

/** Returns the CONSUL_ variables of an environment. */
export function consulVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(env).filter(([name, value]) => name.startsWith('CONSUL_') && value),
  );
}

/** Completes a `consul://` without a host from CONSUL_HTTP_ADDR. Any other text is unchanged. Throws UsageError. */
export function withConsulHost(text: string, env: NodeJS.ProcessEnv): string {
  const [, scheme, query = ''] = WITHOUT_HOST.exec(text.trim()) ?? [];
  if (scheme === undefined) return text;
  const agent = agentOf(env);
  if (agent !== null) return scheme + agent.server + query;
  // The message omits the value, because it may contain a password.
  const message = env.CONSUL_HTTP_ADDR
    ? 'CONSUL_HTTP_ADDR is supported only as host:port, optionally with http:// or https://'
    : 'the address has no host, and CONSUL_HTTP_ADDR is not set';
  throw new UsageError(message, 'pass --endpoints consul://host:8500');
}

/** Adds the variables to the credentials in the flags. Flags and saved TLS settings override them. Throws UsageError. */
export function withConsulVariables(
  given: Credentials,
  flags: CredentialFlags,
  env: NodeJS.ProcessEnv,
  target: ConsulTarget,
): Credentials {
  for (const [name, hint] of Object.entries(UNSUPPORTED)) {
    if (env[name]) throw new UsageError(`${name} is not supported`, hint);
  }
  const token = flags.password ?? tokenOf(env);
  const user = token ? { name: TOKEN_USER, password: token } : undefined;
  const { tls, used } = tlsSettings(given, env, target);
  if (used.length > 0 && target.user !== undefined && user === undefined) {
    const message = `the saved token cannot be used with the TLS settings in ${used.join(', ')}`;
    throw new UsageError(message, 'set CONSUL_HTTP_TOKEN too, or unset those variables');
  }
  return { ...tls, user };
}

function tokenOf(env: NodeJS.ProcessEnv): string | undefined {
  const fromFile = readVariable(env, 'CONSUL_HTTP_TOKEN_FILE', (path) =>
    readFileSync(path, 'utf8'),
  );
  return fromFile?.trim() || env.CONSUL_HTTP_TOKEN;
}

/** Also returns the names of the variables that had an effect. As in `consul kv`, a certificate does not turn TLS on. */
function tlsSettings(
  given: Credentials,
  env: NodeJS.ProcessEnv,
  { id, endpoints, tls: saved }: ConsulTarget,
): { tls: Credentials; used: string[] } {
  const tls = { ...given };
  const used: string[] = [];
  const take = <T>(name: string, read: (env: NodeJS.ProcessEnv, name: string) => T | undefined) => {
    const value = read(env, name);
    if (value !== undefined) used.push(name);
    return value;
  };
  const address = readStoreAddress(endpoints[0] ?? '');
  if (!(address?.isSecure || given.ca || given.cert || given.skipVerify)) {
    const agent = agentOf(env);
    const isHttps = agent?.isSecure && address?.servers.includes(agent.server);
    tls.isSecure =
      take('CONSUL_HTTP_SSL', (_, name) => booleanOf(env, name) || undefined) ??
      take('CONSUL_HTTP_ADDR', () => isHttps || undefined);
    if (tls.isSecure === undefined) return { tls, used };
  }
  if (!saved?.ca) tls.ca ??= take('CONSUL_CACERT', pemFile) ?? take('CONSUL_CAPATH', pemFolder);
  if (!saved?.cert) {
    tls.cert ??= take('CONSUL_CLIENT_CERT', pemFile);
    tls.key ??= take('CONSUL_CLIENT_KEY', pemFile);
  }
  if (tls.key !== undefined && tls.cert === undefined) {
    throw new UsageError('CONSUL_CLIENT_KEY has no certificate', 'set CONSUL_CLIENT_CERT too');
  }
  if (!saved?.serverName) tls.serverName = take('CONSUL_TLS_SERVER_NAME', serverName);
  // A variable never turns off the verification of a connection that was saved with it.
  if (!(address?.isSecure && id !== undefined)) {
    tls.skipVerify ??= take('CONSUL_HTTP_SSL_VERIFY', (_, name) =>
      booleanOf(env, name) === false ? true : undefined,
    );
  }
  return { tls, used };
}

/** Parses CONSUL_HTTP_ADDR. Returns null if it is unset, a Unix socket, or has a path. */
function agentOf(env: NodeJS.ProcessEnv): { server: string; isSecure: boolean } | null {
  const [, scheme, host, port] = HTTP_ADDRESS.exec(env.CONSUL_HTTP_ADDR ?? '') ?? [];
  if (host === undefined) return null;
  const isSecure = scheme === 'https' || booleanOf(env, 'CONSUL_HTTP_SSL') === true;
  const url = `consul://${host}${port ?? (isSecure ? ':443' : ':80')}`;
  const server = readStoreAddress(url)?.servers[0];
  return server === undefined ? null : { server, isSecure };
}

function pemFile(env: NodeJS.ProcessEnv, name: string): PemInput | undefined {
  return readVariable(env, name, (path) => {
    statSync(path);
    return { kind: 'file', path: resolve(path) };
  });
}

/** Joins the certificates in a folder and its subfolders. */
function pemFolder(env: NodeJS.ProcessEnv, name: string): PemInput | undefined {
  return readVariable(env, name, (folder) => {
    const certificates = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((file) => join(folder, file))
      .filter((path) => statSync(path).isFile())
      .flatMap((path) => readFileSync(path, 'utf8').match(CERTIFICATE) ?? []);
    const pem = `${[...new Set(certificates)].join('\n')}\n`;
    if (certificates.length === 0) throw new Error('it has no PEM certificates');
    if (pem.length > MAX_PEM_CHARS) throw new Error('it has too many certificates');
    return { kind: 'pem', pem };
  });
}

/** Consul accepts a port after the name, and ignores it. */
function serverName(env: NodeJS.ProcessEnv, name: string): string | undefined {
  if (!env[name]) return undefined;
  const [, ipv6, host = ipv6] = SERVER_NAME.exec(env[name]) ?? [];
  if (host !== undefined) return host;
  throw new UsageError(`${name} is not a host name`, "set it to a name in the agent's certificate");
}

/** Reads the path in a variable. An empty variable counts as unset. Throws UsageError. */
function readVariable<T>(
  env: NodeJS.ProcessEnv,
  name: string,
  read: (path: string) => T,
): T | undefined {
  const path = env[name];
  try {
    return path ? read(path) : undefined;
  } catch (error) {
    const cause = systemErrorCode(error) ?? errorMessage(error);
    throw new UsageError(
      `cannot read ${path}, which ${name} names: ${cause}`,
      'correct or unset it',
    );
  }
}
