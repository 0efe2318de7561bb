/** Reads the addresses of a command as etcdctl does: from --endpoints, else from ETCDCTL_ variables. */
import { readAddress, readSocket, withTls } from '#contract/clusters/address.ts';
import type { LookUp } from '#remote/discovery.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { UsageError } from '../output/output.ts';
import { booleanOf, type CredentialFlags } from './credentials.ts';

/** The variables that give a command its addresses. The first that is set applies. */
export const ADDRESS_VARIABLES = ['ETCDCTL_DISCOVERY_SRV', 'ETCDCTL_ENDPOINTS'] as const;
export type AddressVariable = (typeof ADDRESS_VARIABLES)[number];

export interface AddressFlags extends CredentialFlags {
  endpoints?: string;
  /** The addresses are behind a tunnel, so a socket is not relative to the working directory. */
  isTunnelled?: boolean;
}

export interface Addresses {
  /** URLs. */
  endpoints: string[];
  /** The subset that had no scheme and defaulted to http. These also match a saved https address. */
  schemeless: string[];
  /** Undefined if a flag has the addresses. */
  source: AddressVariable | undefined;
}

/** Returns null if no address is given. Throws UsageError, InvalidArgument and what `discover` throws. */
export async function addressOf(
  flags: AddressFlags,
  env: NodeJS.ProcessEnv,
  lookUp?: LookUp,
): Promise<Addresses | null> {
  const source =
    flags.endpoints === undefined ? ADDRESS_VARIABLES.find((name) => env[name]) : undefined;
  const given = source
    ? await addressesIn(source, env, lookUp)
    : flags.endpoints?.split(',').map(checked);
  if (given === undefined) return null;
  // As in etcdctl, a socket or an address without a scheme uses TLS if there are certificates.
  const isSecure =
    booleanOf(env, 'ETCDCTL_INSECURE_TRANSPORT') === false ||
    Boolean(flags.cacert || flags.cert || env.ETCDCTL_CACERT || env.ETCDCTL_CERT);
  const typed = given.map((text) => (isSecure ? withTls(text) : text));
  const urlOf = (text: string) =>
    flags.isTunnelled && readSocket(text) !== null ? text : parseEndpoint(text).url;
  return {
    endpoints: typed.map(urlOf),
    schemeless: typed.filter((text) => readAddress(text)?.scheme === null).map(urlOf),
    source,
  };
}

/** Returns the addresses that a variable names, as they are written. Throws like `addressOf`. */
export async function addressesIn(
  variable: AddressVariable,
  env: NodeJS.ProcessEnv,
  lookUp?: LookUp,
): Promise<string[]> {
  const text = env[variable] ?? '';
  if (variable === 'ETCDCTL_ENDPOINTS') return text.split(',').map(checked);
  const { discover } = await import('#remote/discovery.ts');
  return discover(text, env.ETCDCTL_DISCOVERY_SRV_NAME || undefined, lookUp);
}

function checked(text: string): string {
  if (text.trim() === '') {
    throw new UsageError('an address in the list is empty', 'check for an unset variable');
  }
  // The message omits the address, because it may contain a password.
  if (text.includes('@') && readSocket(text) === null) {
    throw new UsageError('an address must not contain a user or a password', 'pass them in --user');
  }
  return text.trim();
}
