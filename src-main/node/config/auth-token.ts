import { ConfigError } from './errors.ts';
import { duration } from './values.ts';

/** The value of --auth-token: how auth tokens are issued. */
export type AuthToken =
  | { type: 'simple' }
  | {
      type: 'jwt';
      signMethod: string;
      /** Paths of PEM files. For an HMAC method, the private key file holds the shared secret. */
      publicKey: string | undefined;
      privateKey: string | undefined;
      ttlMs: number;
    };

const SIGN_METHODS = ['RS', 'PS', 'ES', 'HS'].flatMap((kind) =>
  ['256', '384', '512'].map((bits) => kind + bits),
);
const OPTIONS = ['sign-method', 'pub-key', 'priv-key', 'ttl'];

/** Parses etcd's syntax: `simple`, or `jwt,sign-method=RS256,priv-key=app.rsa,pub-key=app.rsa.pub,ttl=10m`. */
export function authToken(text: string): AuthToken {
  const [type, ...pairs] = text.split(',');
  const options = readOptions(pairs);
  if (type === 'simple') return { type };
  if (type !== 'jwt') throw new ConfigError('it must be simple or jwt,…');
  const signMethod = options.get('sign-method') ?? '';
  if (![...SIGN_METHODS, 'EdDSA'].includes(signMethod)) {
    throw new ConfigError(`sign-method must be one of ${SIGN_METHODS.join(', ')}, EdDSA`);
  }
  return {
    type,
    signMethod,
    publicKey: options.get('pub-key'),
    privateKey: options.get('priv-key'),
    ttlMs: duration(options.get('ttl') ?? '5m'),
  };
}

function readOptions(pairs: readonly string[]): Map<string, string> {
  const options = new Map<string, string>();
  for (const pair of pairs) {
    const [name = '', value, ...rest] = pair.split('=');
    if (value === undefined || rest.length > 0) {
      throw new ConfigError(`"${pair}" is not of the form name=value`);
    }
    if (options.has(name)) throw new ConfigError(`${name} is specified twice`);
    if (!OPTIONS.includes(name)) throw new ConfigError(`"${name}" is not one of ${OPTIONS.join()}`);
    if (value !== '') options.set(name, value);
  }
  return options;
}
