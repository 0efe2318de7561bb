/** Connects a command to ZooKeeper or Consul. etcdctl's variables never apply, as they hold another server's credentials. */

import type { AccessInput } from '#contract/clusters/profiles.ts';
import {
  PRODUCT_NAMES,
  type StoreProduct,
  withStoreTls,
} from '#contract/clusters/store-address.ts';
import { parseStoreAddress } from '#remote/stores/parse-address.ts';
import { UsageError } from '../output/output.ts';
import { type ConsulTarget, withConsulHost, withConsulVariables } from './consul-variables.ts';
import { type CredentialFlags, type Credentials, credentialsOf, tlsOf } from './credentials.ts';
import { NoPasswordError } from './password-prompt.ts';

export interface StoreFlags extends CredentialFlags {
  rev?: number;
  /** The address, which decides whether Consul's TLS variables apply. */
  endpoints?: string;
  /** The saved connection that the command uses instead of an address. */
  savedStore?: ConsulTarget;
  /** Replaces the variables of the process. */
  env?: NodeJS.ProcessEnv;
}

/** Returns the credentials in the flags, Consul's variables or ZOOKEEPER_PASSWORD. Throws UsageError, also for --rev. */
export function storeCredentials(product: StoreProduct, flags: StoreFlags): Credentials {
  if (flags.rev) throw noOldValues(product);
  const { env = process.env, user, password } = flags;
  const { RAFTDECK_KEY_PASSPHRASE, ZOOKEEPER_PASSWORD } = env;
  const { user: _, password: __, ...files } = flags;
  // As in `consul kv`, the flag with the key may be combined with the variable with the certificate.
  const cert =
    flags.cert ?? (product === 'consul' && flags.key ? env.CONSUL_CLIENT_CERT : undefined);
  const given = credentialsOf(cert ? { ...files, cert } : files, { RAFTDECK_KEY_PASSPHRASE });
  if (product === 'consul') {
    if (user !== undefined) {
      throw new UsageError('Consul has tokens instead of users', 'set CONSUL_HTTP_TOKEN');
    }
    const target = flags.savedStore ?? { endpoints: [withConsulHost(flags.endpoints ?? '', env)] };
    return withConsulVariables(given, flags, env, target);
  }
  if (user === undefined && password === undefined) return given;
  if (user === undefined) throw new UsageError('a password was given without a user', 'add --user');
  if (password !== undefined || user.includes(':'))
    return { ...given, user: credentialsOf(flags, {}).user };
  if (ZOOKEEPER_PASSWORD) return { ...given, user: { name: user, password: ZOOKEEPER_PASSWORD } };
  throw new NoPasswordError(user, 'set ZOOKEEPER_PASSWORD, or add :password');
}

export function noOldValues(product: StoreProduct): Error {
  const message = `${PRODUCT_NAMES[product]} does not keep old values`;
  return new UsageError(message, 'remove --rev and --to-rev');
}

/** Returns the settings for an address that is not saved. Certificate flags turn TLS on. Throws InvalidArgument, UsageError. */
export function storeAccess(text: string, flags: StoreFlags): AccessInput {
  const { product, url } = parseStoreAddress(withConsulHost(text, flags.env ?? process.env));
  const given = storeCredentials(product, { ...flags, endpoints: url });
  const tls = tlsOf(given);
  return { endpoints: [tls === undefined ? url : withStoreTls(url, true)], tls, user: given.user };
}
