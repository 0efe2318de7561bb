/** The names under which programs take etcd's connection settings, as flags, variables or keys. */
import { UNKNOWN } from './dialects.ts';

export type Field =
  | 'addresses'
  | 'domain'
  | 'domainName'
  | 'user'
  | 'password'
  | 'ca'
  | 'cert'
  | 'key'
  | 'passphrase'
  | 'skipVerify'
  | 'timeout'
  | 'sshHost';

/** Values as they were written. They may contain `UNKNOWN`. */
export type Settings = Partial<Record<Field, string>>;

/** The settings of one command, container or configuration section. Those of two sources are not mixed. */
export interface Source {
  kind: 'client' | 'curl' | 'server';
  settings: Settings;
}

export type Entries = Iterable<readonly [name: string, value: string]>;

/** Names are matched in lower case and without separators. */
type Names = readonly (readonly [Field, RegExp])[];

const CLIENT: Names = [
  ['addresses', /^(?:endpoints?|servers|peers)$/],
  ['domain', /^(?:discovery)?srv$/],
  ['domainName', /^discoverysrvname$/],
  ['user', /^user(?:name)?$/],
  ['password', /^pass(?:word)?$/],
  ['ca', /^ca(?:cert)?(?:file)?$/],
  ['cert', /^cert(?:file)?$/],
  ['key', /^(?:key|(?:cert)?keyfile)$/],
  ['skipVerify', /^insecureskip(?:tls)?verify$/],
  ['timeout', /^commandtimeout$/],
];

const SERVER: Names = [
  ['addresses', /^advertiseclienturls$/],
  ['domain', /^discoverysrv$/],
  ['domainName', /^discoverysrvname$/],
  ['ca', /^trustedcafile$/],
  ['cert', /^certfile$/],
  ['key', /^keyfile$/],
];

/** `--etcd-servers`, `--datastore-cafile`, `ETCD_CA_CERT_FILE`, `PATRONI_ETCD3_USERNAME`, Calico's `etcdEndpoints`. */
const EMBEDDED =
  /^(?:[a-z\d]+_)*?(?:etcd3?|datastore)[-_.]|^etcd(?=endpoints|username|password|(?:cacert|cert|key)file)/i;

function pick(entries: Entries, names: Names): Settings {
  const settings: Settings = {};
  for (const [name, value] of entries) {
    const plain = name.toLowerCase().replace(/[-_]/g, '');
    const field = names.find(([, pattern]) => pattern.test(plain))?.[0];
    if (field !== undefined && value !== '') settings[field] = value;
    if (plain === 'passwordfile' && names === CLIENT) settings.password ??= UNKNOWN;
  }
  return settings;
}

function withPrefix(entries: Entries, prefix: RegExp): [string, string][] {
  return [...entries].flatMap(([name, value]): [string, string][] =>
    prefix.test(name) ? [[name.replace(prefix, ''), value]] : [],
  );
}

/** Reads etcdctl's flags, or the keys of a client's configuration section. */
export function clientSettings(entries: Entries): Settings {
  return pick(entries, CLIENT);
}

/** Reads a client's configuration section, in which Patroni and APISIX list `hosts` instead of endpoints. */
export function sectionSettings(entries: Entries): Settings {
  const values = new Map([...entries].map(([name, value]) => [name.toLowerCase(), value]));
  // go-zero's `Key` names a service. A bare `key` is a private key only beside a certificate that has no other.
  const others = clientSettings([...values].filter(([name]) => name !== 'key'));
  if (others.cert === undefined || others.key !== undefined) values.delete('key');
  const hosts = [...values].find(([name]) => /^(?:hosts?|url|address)$/.test(name))?.[1];
  const [protocol, port] = [values.get('protocol'), values.get('port')];
  const addresses = hosts?.replace(/[^\s,'"]+/g, (host) => {
    const scheme = protocol === undefined || host.includes('://') ? '' : `${protocol}://`;
    return scheme + host + (port === undefined || /:\d+$/.test(host) ? '' : `:${port}`);
  });
  return { ...(addresses ? { addresses } : {}), ...clientSettings(values) };
}

/** Reads the flags of a program other than etcdctl: a client with `--etcd-…` flags, or an etcd server. */
export function programSource(flags: Entries): Source {
  const embedded = clientSettings(withPrefix(flags, EMBEDDED));
  if (!isEmpty(embedded)) return { kind: 'client', settings: embedded };
  return { kind: 'server', settings: serverSettings(flags) };
}

function serverSettings(entries: Entries): Settings {
  const listening = [...entries].findLast(([name]) => /^listen.client.urls$/i.test(name))?.[1];
  // A wildcard address does not identify the machine.
  const addresses = listening?.replace(/https?:\/\/(?:0\.0\.0\.0|\[::\]):\d+,?/g, '');
  return { ...(addresses ? { addresses } : {}), ...pick(entries, SERVER) };
}

/** Reads an environment. etcdctl's variables override those of other clients, which override the server's. */
export function environmentSource(variables: ReadonlyMap<string, string>): Source {
  const own = withPrefix(variables, /^ETCD_/);
  const server = serverSettings(own);
  const embedded = {
    ...sectionSettings(withPrefix(variables, /^PATRONI_ETCD3?_/)),
    ...clientSettings(withPrefix(variables, EMBEDDED)),
  };
  // Next to a server's settings, ETCD_USER without a password is the account that the process runs as.
  if (server.addresses !== undefined && embedded.password === undefined) delete embedded.user;
  const client = { ...embedded, ...clientSettings(withPrefix(variables, /^ETCDCTL_/i)) };
  const root = variables.has('ETCD_ROOT_PASSWORD_FILE')
    ? UNKNOWN
    : variables.get('ETCD_ROOT_PASSWORD');
  const login = root && (client.user ?? 'root') === 'root' ? { user: 'root', password: root } : {};
  const kind =
    client.addresses === undefined && server.addresses !== undefined ? 'server' : 'client';
  return { kind, settings: { ...server, ...login, ...client } };
}

export function isEmpty(settings: Settings): boolean {
  return Object.keys(settings).length === 0;
}
