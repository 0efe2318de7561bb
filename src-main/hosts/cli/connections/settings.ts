/** Converts the flags of `raftdeck connections add` and `edit` to the settings of a connection. */
import type { AccessInput, PemInput } from '#contract/clusters/profiles.ts';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import { productOf, withStoreTls } from '#contract/clusters/store-address.ts';
import { type Output, UsageError } from '../output/output.ts';
import { type Addresses, type AddressFlags, addressOf } from '../target/address.ts';
import type { CredentialFlags, Credentials } from '../target/credentials.ts';
import { etcdCredentials } from '../target/login.ts';
import { withPasswordPrompt } from '../target/password-prompt.ts';
import type { Destination } from '../target/shell-cluster.ts';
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

export interface Shell extends Pick<Destination, 'id' | 'clusters'> {
  /** The variables that count as flags. */
  env: NodeJS.ProcessEnv;
}

/** Returns `before` with the flags applied. Throws UsageError. */
export async function applyFlags(
  before: AccessInput,
  flags: SettingFlags,
  shell: Shell,
  output: Output,
): Promise<AccessInput> {
  const stored = withoutUnset(before, flags);
  return withPasswordPrompt(await loginFlags(stored, flags), output, (login) =>
    applyWithLogin(stored, flags, login, shell),
  );
}

async function applyWithLogin(
  stored: AccessInput,
  flags: SettingFlags,
  login: CredentialFlags,
  { env, ...naming }: Shell,
): Promise<AccessInput> {
  const isTunnelled = (flags.ssh ?? flags.proxy ?? stored.via) !== undefined;
  const { endpoints, source } = await addressesOf(stored, flags, { ...login, isTunnelled }, env);
  const product = productOf(endpoints[0] ?? '');
  const given =
    product === undefined
      ? await etcdCredentials({ ...login, env }, { ...naming, endpoints, source, isTunnelled })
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

/** Returns the addresses in the flags, else the stored ones, else those in the variables. */
async function addressesOf(
  stored: AccessInput,
  { endpoints, discoverySrv }: SettingFlags,
  login: AddressFlags,
  env: NodeJS.ProcessEnv,
): Promise<Pick<Addresses, 'endpoints'> & Pick<Destination, 'source'>> {
  if (endpoints !== undefined) {
    if (productOf(endpoints) !== undefined) return storeAccess(endpoints, { ...login, env });
    return (await addressOf({ ...login, endpoints }, env)) ?? stored;
  }
  if (discoverySrv !== undefined) {
    const found = await addressOf(login, { ...env, ETCDCTL_DISCOVERY_SRV: discoverySrv });
    return { endpoints: (found ?? stored).endpoints };
  }
  return stored.endpoints.length > 0 ? stored : ((await addressOf(login, env)) ?? stored);
}

/** Returns the credential flags, with the password from its file. */
async function loginFlags(stored: AccessInput, flags: SettingFlags): Promise<CredentialFlags> {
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
