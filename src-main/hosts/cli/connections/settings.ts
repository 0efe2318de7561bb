/** Converts the flags of `raftdeck connections add` and `edit` to the settings of a connection. */
import type { AccessInput, PemInput } from '#contract/clusters/profiles.ts';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import { productOf, withStoreTls } from '#contract/clusters/store-address.ts';
import { type Output, UsageError } from '../output/output.ts';
import { canPrompt, prompt } from '../prompt.ts';
import { type AddressFlags, addressOf } from '../target/address.ts';
import {
  type CredentialFlags,
  type Credentials,
  credentialsOf,
  requireTls,
} from '../target/credentials.ts';
import { applicableEnv } from '../target/inherited.ts';
import { storeAccess, storeCredentials } from '../target/store.ts';
import type { KubernetesFlags } from './kubernetes.ts';
import { readTextFile } from './text-file.ts';

export interface SettingFlags
  extends Omit<CredentialFlags, 'insecureSkipTlsVerify'>,
    KubernetesFlags {
  endpoints?: string;
  discoverySrv?: string;
  ssh?: string;
  proxy?: string;
  passwordFile?: string;
  insecureSkipTlsVerify?: boolean;
  serverName?: string;
  metricsEndpoints?: string[];
  timeout?: number;
  keepalive?: number;
  unset?: ('user' | 'tls' | 'route' | 'metrics' | 'timeouts' | 'distinct-from')[];
}

/** Returns `before` with the flags applied. `env` has the variables that count as flags. Throws UsageError. */
export async function applyFlags(
  before: AccessInput,
  flags: SettingFlags,
  env: NodeJS.ProcessEnv,
  output: Output,
): Promise<AccessInput> {
  const stored = withoutUnset(before, flags);
  const login = await loginFlags(stored, flags, env, output);
  const isTunnelled = (flags.ssh ?? flags.proxy ?? stored.via) !== undefined;
  const endpoints = (await endpointsOf(flags, { ...login, isTunnelled }, env)) ?? stored.endpoints;
  const product = productOf(endpoints[0] ?? '');
  if (product === undefined) requireTls(login, endpoints);
  const given =
    product === undefined
      ? credentialsOf(login, applicableEnv(env, login, endpoints))
      : storeCredentials(product, { ...login, endpoints: endpoints.join(), env });
  const tls = tlsOf(stored.tls, given, flags);
  const ssh = flags.ssh === undefined ? undefined : ({ kind: 'ssh', host: flags.ssh } as const);
  const proxy =
    flags.proxy === undefined ? undefined : ({ kind: 'proxy', url: flags.proxy } as const);
  return {
    endpoints: endpoints.map((url) => (tls === undefined ? url : withStoreTls(url, true))),
    tls,
    user: given.user ?? stored.user,
    via: ssh ?? proxy ?? stored.via,
    timeoutSeconds: flags.timeout ?? stored.timeoutSeconds,
    keepAliveSeconds: flags.keepalive ?? stored.keepAliveSeconds,
    metricsEndpoints: flags.metricsEndpoints ?? stored.metricsEndpoints,
  };
}

function withoutUnset(before: AccessInput, { unset = [] }: SettingFlags): AccessInput {
  const stored = { ...before };
  if (unset.includes('user')) stored.user = undefined;
  if (unset.includes('tls')) stored.tls = undefined;
  if (unset.includes('route')) stored.via = undefined;
  if (unset.includes('metrics')) stored.metricsEndpoints = [];
  if (unset.includes('timeouts'))
    [stored.timeoutSeconds, stored.keepAliveSeconds] = [undefined, undefined];
  return stored;
}

/** Returns null if no address is given. */
async function endpointsOf(
  { endpoints, discoverySrv }: SettingFlags,
  login: AddressFlags,
  env: NodeJS.ProcessEnv,
): Promise<string[] | null> {
  if (endpoints === undefined) {
    const own = discoverySrv === undefined ? env : { ...env, ETCDCTL_DISCOVERY_SRV: discoverySrv };
    return (await addressOf(login, own))?.endpoints ?? null;
  }
  if (productOf(endpoints) !== undefined)
    return storeAccess(endpoints, { ...login, env }).endpoints;
  return (await addressOf({ ...login, endpoints }, env))?.endpoints ?? null;
}

/** Returns the credential flags, with the password from its file or from a prompt. */
async function loginFlags(
  stored: AccessInput,
  flags: SettingFlags,
  env: NodeJS.ProcessEnv,
  output: Output,
): Promise<CredentialFlags> {
  const login: CredentialFlags = {};
  for (const name of ['user', 'password', 'cacert', 'cert', 'key'] as const) {
    if (flags[name] !== undefined) login[name] = flags[name];
  }
  if (flags.insecureSkipTlsVerify) login.insecureSkipTlsVerify = true;
  if (flags.passwordFile !== undefined) login.password = await readPassword(flags.passwordFile);
  const product = productOf(flags.endpoints ?? stored.endpoints[0] ?? '');
  if (product === 'consul') return login;
  // A new password alone belongs to the saved user.
  if (login.password !== undefined && stored.user !== undefined) login.user ??= stored.user.name;
  const variable = product === 'zookeeper' ? env.ZOOKEEPER_PASSWORD : env.ETCDCTL_PASSWORD;
  const lacksPassword = login.user?.includes(':') === false && !login.password && !variable;
  if (lacksPassword && canPrompt()) {
    login.password = (await prompt(`Password of ${login.user}: `, output, true)) ?? '';
  }
  return login;
}

async function readPassword(file: string): Promise<string> {
  const password = (await readTextFile(file)).replace(/\r?\n$/, '');
  if (password !== '' && !password.includes('\n')) return password;
  throw new UsageError('the password file must have exactly one line', 'check --password-file');
}

function tlsOf(
  stored: AccessInput['tls'],
  given: Credentials,
  flags: SettingFlags,
): AccessInput['tls'] {
  const source = (flag: string | undefined, file: PemInput | undefined): PemInput | undefined => {
    const secret = readSecretFile(flag ?? '');
    return secret === null ? file : { kind: 'secret', ...secret };
  };
  const [ca, cert] = [source(flags.cacert, given.ca), source(flags.cert, given.cert)];
  const tls = {
    ca: ca ?? stored?.ca,
    cert: cert ?? stored?.cert,
    // The saved key does not fit another certificate.
    key: cert === undefined ? stored?.key : source(flags.key, given.key),
    serverName: flags.serverName ?? given.serverName ?? stored?.serverName,
    // A new CA turns verification on, because it would have no effect otherwise.
    skipVerify:
      flags.insecureSkipTlsVerify ?? given.skipVerify ?? (!ca && stored?.skipVerify === true),
  };
  if (!Object.values(tls).some(Boolean)) return undefined;
  return { ...tls, passphrase: tls.cert && given.passphrase };
}
