/* The connection parameters of libpq, and which of their values a node can honour. */

import { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { connectionStringMessage as message } from '#messages/connection-string.ts';

export class ConnectionStringError extends CodedError<'InvalidConfig'> {
  constructor(text: Text, hint?: Text) {
    super('InvalidConfig', text, { hint });
  }
}

/** Throws ConnectionStringError for a bad value. `name` is the parameter or variable that has it. */
type Check = (value: string, name: string) => void;

function oneOf(...choices: string[]): Check {
  return (value, name) => {
    if (!choices.includes(value))
      throw new ConnectionStringError(message('choice', { name, choices: choices.join(', ') }));
  };
}

const anything: Check = () => {};

const integer: Check = (value, name) => {
  if (!/^\s*[+-]?\d{1,9}\s*$/.test(value))
    throw new ConnectionStringError(message('integer', { name }));
};

const ports: Check = (value) => {
  const isPort = (port: string) => /^\s*\+?\d+\s*$/.test(port) && +port >= 1 && +port <= 65_535;
  if (!value.split(',').every((port) => port === '' || isPort(port)))
    throw new ConnectionStringError(message('port'), message('encodeHint'));
};

const unsupported: Check = (value, name) => {
  if (value !== '')
    throw new ConnectionStringError(message('unsupported', { name }), message('removeHint'));
};

/** From the weakest to the strongest. */
export const SSL_MODES: readonly string[] = [
  'disable',
  'allow',
  'prefer',
  'require',
  'verify-ca',
  'verify-full',
];

export const TLS_VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const;

const tlsVersion: Check = (value, name) => {
  if (value !== '') oneOf(...TLS_VERSIONS)(value.replace(/^tlsv/i, 'TLSv'), name);
};

const AUTH_METHODS = ['password', 'md5', 'scram-sha-256', 'none', 'gss', 'sspi', 'oauth'];

/** Either all methods are negated, or none is. */
const authMethods: Check = (value, name) => {
  const sign = value.startsWith('!') ? '!' : '';
  const check = oneOf(...AUTH_METHODS.map((method) => sign + method));
  if (value !== '') for (const method of value.split(',')) check(method, name);
};

/** Each parameter's check, and its environment variable. */
const PARAMETERS = {
  host: [anything, 'PGHOST'],
  hostaddr: [anything, 'PGHOSTADDR'],
  port: [ports, 'PGPORT'],
  dbname: [anything, 'PGDATABASE'],
  user: [anything, 'PGUSER'],
  password: [anything, 'PGPASSWORD'],
  passfile: [anything, 'PGPASSFILE'],
  service: [anything, 'PGSERVICE'],
  options: [anything, 'PGOPTIONS'],
  application_name: [anything, 'PGAPPNAME'],
  fallback_application_name: [anything],
  connect_timeout: [integer, 'PGCONNECT_TIMEOUT'],
  keepalives: [integer],
  keepalives_idle: [integer],
  // A node writes, so it cannot honour read-only or standby.
  target_session_attrs: [
    oneOf('any', 'read-write', 'primary', 'prefer-standby'),
    'PGTARGETSESSIONATTRS',
  ],
  load_balance_hosts: [oneOf('disable', 'random'), 'PGLOADBALANCEHOSTS'],
  require_auth: [authMethods, 'PGREQUIREAUTH'],
  channel_binding: [oneOf('disable', 'prefer', 'require'), 'PGCHANNELBINDING'],
  sslmode: [oneOf(...SSL_MODES), 'PGSSLMODE'],
  sslnegotiation: [oneOf('postgres', 'direct'), 'PGSSLNEGOTIATION'],
  sslrootcert: [anything, 'PGSSLROOTCERT'],
  sslcert: [anything, 'PGSSLCERT'],
  sslkey: [anything, 'PGSSLKEY'],
  sslpassword: [anything],
  // Node.js does not report whether the server requested a certificate, which `require` needs.
  sslcertmode: [oneOf('disable', 'allow'), 'PGSSLCERTMODE'],
  sslcrl: [anything, 'PGSSLCRL'],
  sslcrldir: [anything, 'PGSSLCRLDIR'],
  sslsni: [anything, 'PGSSLSNI'],
  ssl_min_protocol_version: [tlsVersion, 'PGSSLMINPROTOCOLVERSION'],
  ssl_max_protocol_version: [tlsVersion, 'PGSSLMAXPROTOCOLVERSION'],

  // Only the values that request nothing are accepted.
  gssencmode: [oneOf('disable', 'prefer'), 'PGGSSENCMODE'],
  min_protocol_version: [oneOf('3.0'), 'PGMINPROTOCOLVERSION'],
  replication: [oneOf('false', 'off', 'no', '0')],
  requirepeer: [unsupported, 'PGREQUIREPEER'],
  sslkeylogfile: [unsupported],
  scram_client_key: [unsupported],
  scram_server_key: [unsupported],
  oauth_issuer: [unsupported],
  oauth_client_id: [unsupported],
  oauth_client_secret: [unsupported],
  oauth_scope: [unsupported],

  // These have no effect. A node sets its own encoding, and closes silent connections itself.
  client_encoding: [anything],
  keepalives_interval: [integer],
  keepalives_count: [integer],
  tcp_user_timeout: [integer],
  sslcompression: [anything],
  max_protocol_version: [oneOf('3.0', '3.2', 'latest')],
  krbsrvname: [anything],
  gsslib: [anything],
  gssdelegation: [anything],

  // Parameters of the driver `pg`, which released versions accepted. They have no effect either.
  statement_timeout: [anything],
  lock_timeout: [anything],
  idle_in_transaction_session_timeout: [anything],
  query_timeout: [anything],
  binary: [anything],
  uselibpqcompat: [anything],
} as const satisfies Record<string, readonly [Check, string?]>;

export type Parameter = keyof typeof PARAMETERS;
export type ConnectionParameters = { [Name in Parameter]?: string };

export function isParameter(name: string): name is Parameter {
  return Object.hasOwn(PARAMETERS, name);
}

export function isSecret(name: string | undefined): boolean {
  return name === 'password' || name === 'sslpassword';
}

/** Throws ConnectionStringError for an unknown parameter or a bad value. Of repeated parameters the last one counts. */
export function checkParameters(
  entries: readonly (readonly [name: string, value: string])[],
): ConnectionParameters {
  const parameters: ConnectionParameters = {};
  for (const [i, [name, value]] of entries.entries()) {
    if (isParameter(name)) parameters[name] = value;
    else if (name === 'requiressl') parameters.sslmode = value[0] === '1' ? 'require' : 'prefer';
    else {
      // A name that does not resemble a parameter may be the rest of a password.
      const isName = (isSecret(entries[i - 1]?.[0]) ? /^[a-z_]{5,}$/ : /^[\w.-]+$/).test(name);
      throw isName
        ? new ConnectionStringError(message('unknown', { name }), message('unknownHint'))
        : new ConnectionStringError(message('form'));
    }
  }
  for (const [name, value] of Object.entries(parameters))
    PARAMETERS[name as Parameter][0](value, name);
  return parameters;
}

/** Fills in the parameters that are not given from PGHOST and the other variables. Throws ConnectionStringError. */
export function withEnvironment(
  given: ConnectionParameters,
  env: Readonly<Record<string, string | undefined>>,
): ConnectionParameters {
  const parameters = { ...given };
  // Released versions accepted no-verify, which is the driver's name for require.
  if (env.PGSSLMODE ? env.PGSSLMODE === 'no-verify' : env.PGREQUIRESSL?.[0] === '1')
    parameters.sslmode ??= 'require';
  for (const name of Object.keys(PARAMETERS) as Parameter[]) {
    const [check, variable = ''] = PARAMETERS[name];
    const value = env[variable];
    if (!value || name in parameters) continue;
    check(value, variable);
    parameters[name] = value;
  }
  return parameters;
}
