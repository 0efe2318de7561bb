/** Reads the user and the TLS settings of a command from etcdctl's flags and variables. A flag overrides its variable. */

import { resolve } from 'node:path';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { AccessInput, PemInput } from '#contract/clusters/profiles.ts';
import { UsageError } from '../output/output.ts';
import { NoPasswordError } from './password-prompt.ts';
import type { Route } from './route.ts';

export interface CredentialFlags {
  user?: string;
  password?: string;
  cacert?: string;
  cert?: string;
  key?: string;
  insecureSkipTlsVerify?: true;
}

export interface Login {
  name: string;
  password: string;
}

/** A field is undefined if the command does not specify it. */
export interface Credentials {
  user: Login | undefined;
  ca: PemInput | undefined;
  cert: PemInput | undefined;
  key: PemInput | undefined;
  passphrase: string | undefined;
  skipVerify: boolean | undefined;
  /** Only Consul's variables set these two. `isSecure` turns TLS on for an address that lacks it. */
  serverName?: string | undefined;
  isSecure?: true | undefined;
}

/** An empty variable counts as unset, as in etcdctl, and so does a password without a user. Throws UsageError. */
export function credentialsOf(flags: CredentialFlags, env: NodeJS.ProcessEnv): Credentials {
  if (env.ETCDCTL_AUTH_JWT_TOKEN) {
    throw new UsageError('ETCDCTL_AUTH_JWT_TOKEN is not supported', 'log in with --user');
  }
  const cert = fileOf(flags.cert ?? env.ETCDCTL_CERT);
  const key = fileOf(flags.key ?? env.ETCDCTL_KEY);
  if (key !== undefined && cert === undefined) {
    throw new UsageError('a key was given without its certificate', 'add --cert FILE');
  }
  const user = flags.user ?? env.ETCDCTL_USER;
  return {
    user: loginOf(user, flags.password ?? (user && env.ETCDCTL_PASSWORD)),
    ca: fileOf(flags.cacert ?? env.ETCDCTL_CACERT),
    cert,
    key,
    passphrase: env.RAFTDECK_KEY_PASSPHRASE || undefined,
    skipVerify: flags.insecureSkipTlsVerify ?? booleanOf(env, 'ETCDCTL_INSECURE_SKIP_TLS_VERIFY'),
  };
}

function fileOf(path: string | undefined): PemInput | undefined {
  return path ? { kind: 'file', path: resolve(path) } : undefined;
}

function loginOf(user = '', password = ''): Login | undefined {
  if (user === '' && password === '') return undefined;
  // If the password is given separately, the name may contain a colon.
  const colon = password === '' ? user.indexOf(':') : user.length;
  if (colon > 0) return { name: user.slice(0, colon), password: password || user.slice(colon + 1) };
  if (colon === 0) {
    throw new UsageError('a password was given without a user', 'set ETCDCTL_USER, or add --user');
  }
  throw new NoPasswordError(
    user,
    'add :password, or set ETCDCTL_PASSWORD unless a variable names another cluster',
  );
}

/** Parses a variable as Go's strconv.ParseBool does. Throws UsageError. */
export function booleanOf(env: NodeJS.ProcessEnv, name: string): boolean | undefined {
  const text = env[name];
  if (!text) return undefined;
  if (/^(1|t|T|TRUE|true|True)$/.test(text)) return true;
  if (/^(0|f|F|FALSE|false|False)$/.test(text)) return false;
  throw new UsageError(`${name} is "${text}", which is not a boolean`, 'set it to true or false');
}

function hasCertificates({ ca, cert }: Credentials): boolean {
  return ca !== undefined || cert !== undefined;
}

/** Returns the TLS settings for a cluster that has no saved ones. */
export function tlsOf(given: Credentials): AccessInput['tls'] {
  const { ca, cert, key, passphrase, serverName, isSecure, skipVerify = false } = given;
  if (!(hasCertificates(given) || skipVerify || serverName || isSecure)) return undefined;
  return { ca, cert, key, passphrase, serverName, skipVerify };
}

/** Throws UsageError if a plain-text endpoint would ignore the certificates in the flags. */
export function requireTls({ cacert, cert }: CredentialFlags, endpoints: readonly string[]): void {
  const plain = endpoints.find((url) => !hasTlsScheme(url));
  if (plain === undefined || !(cacert || cert)) return;
  throw new UsageError(
    `certificates were given, but ${plain} does not use TLS`,
    'use an https:// address, or remove --cacert, --cert and --key',
  );
}

/** Returns the same flags for a suggested command. The password is omitted. */
export function credentialRoute(
  flags: CredentialFlags,
  { user }: Credentials,
): Pick<Route, 'credentials' | 'promptsFor'> {
  const { cacert, cert, key, password } = flags;
  const hasPassword = password !== undefined || (flags.user ?? user?.name) !== user?.name;
  const values = { user: flags.user || password ? user?.name : undefined, cacert, cert, key };
  const named = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, value],
  );
  return {
    credentials: [...named, ...(flags.insecureSkipTlsVerify ? ['--insecure-skip-tls-verify'] : [])],
    promptsFor: hasPassword ? user?.name : undefined,
  };
}
