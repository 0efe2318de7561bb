/* The two syntaxes of libpq's connection strings. The node, the app and the renderer share this parser. */
import { connectionStringMessage as message } from '#messages/connection-string.ts';
import {
  type ConnectionParameters,
  ConnectionStringError,
  checkParameters,
  isParameter,
  isSecret,
} from './parameters.ts';

type Entry = readonly [name: string, value: string];

export interface ConnectionString {
  parameters: ConnectionParameters;
  /** The query of a URL, in which aliases such as `ssl` are not resolved. Keyword/value pairs have none. */
  query?: Readonly<Record<string, string>>;
  /** An equivalent string without `password` and `sslpassword`. */
  withoutSecrets: string;
}

const SCHEME = /^postgres(?:ql)?:\/\//i;

/** Parses a URL or a list of keyword=value pairs. Throws ConnectionStringError, which never quotes a value. */
export function parseConnectionString(text: string): ConnectionString {
  const trimmed = text.trim();
  if (trimmed.includes('\0')) throw new ConnectionStringError(message('form'));
  return SCHEME.test(trimmed) ? parseUrl(trimmed) : parsePairs(trimmed);
}

/** Appends a parameter, which overrides an earlier one of the same name. */
export function withParameter(text: string, name: string, value: string): string {
  if (!SCHEME.test(text)) return `${text} ${formatPair([name, value])}`.trim();
  const separator = /[?&]$/.test(text) ? '' : text.includes('?') ? '&' : '?';
  return text + separator + formatQuery([[name, value]]);
}

/** A value is quoted, or ends at white space. In both a backslash escapes the next character. */
const PAIR = /([^=\s]+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(?!['\s])((?:[^ \t-\r\\]|\\.?)*))\s*/gsy;

function parsePairs(text: string): ConnectionString {
  const pairs = [...text.matchAll(PAIR)];
  if (text === '' || pairs.map(([pair]) => pair).join('') !== text) {
    const hint = pairs.length > 0 || /^\w+\s*=/.test(text) ? message('quoteHint') : undefined;
    throw new ConnectionStringError(message('form'), hint);
  }
  const entries = pairs.map(([, name = '', quoted, bare = '']): Entry => {
    return [name, (quoted ?? bare).replace(/\\(.?)/gs, '$1')];
  });
  const parameters = checkParameters(entries);
  // In "user= password=secret" the user's name is "password=secret", which would be displayed.
  if (pairs.some(([, , , bare = '']) => /^(?:ssl)?password=/.test(bare)))
    throw new ConnectionStringError(message('form'), message('quoteHint'));
  const shown = entries.filter(([name]) => !isSecret(name)).map(formatPair);
  return { parameters, withoutSecrets: shown.join(' ') || 'postgres://' };
}

function formatPair([name, value]: Entry): string {
  const isBare = /^[^\s'\\=]+$/.test(value);
  return `${name}=${isBare ? value : `'${value.replace(/['\\]/g, '\\$&')}'`}`;
}

/** `URL` cannot be used: it rejects lists of hosts, and reads + as a space and # as the start of a fragment. */
function parseUrl(text: string): ConnectionString {
  const [scheme = ''] = SCHEME.exec(text) ?? [];
  const { user, password, rest } = splitCredentials(text.slice(scheme.length));
  const [, hosts = '', path = '', query = ''] = /^([^/?]*)([^?]*)\??(.*)$/s.exec(rest) ?? [];
  // A password with a slash would be read as a port and a database, and then be displayed.
  if (user === undefined && hosts.includes(':') && path.includes('@')) throw malformedUrl();
  // After an @ in the password, its next part would be read as the host, and the real address as the database.
  if (password !== undefined && /@.*[/:]/s.test(path)) throw malformedUrl();
  const addresses = hosts.split(',').map(splitAddress);
  const parts = Object.entries({
    user,
    password,
    dbname: path.slice(1),
    host: addresses.map(({ host }) => host).join(),
    port: addresses.map(({ port }) => port).join(),
  }).flatMap(([name, value]): Entry[] => (value ? [[name, decode(value)]] : []));
  const entries = query === '' ? [] : query.replace(/&$/, '').split('&').map(parseQueryEntry);
  const shown = entries.filter(([name]) => !isSecret(name));
  const search = shown.length === entries.length ? query : formatQuery(shown);
  return {
    parameters: checkParameters([...parts, ...entries.map(resolveAlias)]),
    query: Object.fromEntries(entries),
    withoutSecrets:
      scheme.toLowerCase() + (user ? `${user}@` : '') + hosts + path + (search && `?${search}`),
  };
}

/** Unlike libpq, this lets the user and the password contain @, as released versions did. */
function splitCredentials(text: string): { user?: string; password?: string; rest: string } {
  const [authority = ''] = text.split('/', 1);
  const query = authority.indexOf('?');
  // A password may contain ?, but in postgres://host:5432?user=me@example the @ belongs to the query.
  const names = [...authority.matchAll(/[?&](\w+)=/g)].map(([, name = '']) => name);
  const isInPassword = /^[^@?]*:[^@]*\?/.test(authority) && !names.some(isParameter);
  const end = isInPassword ? authority.indexOf('?', authority.indexOf('@') + 1) : query;
  const at = authority.lastIndexOf('@', end < 0 ? undefined : end);
  if (at < 0) return { rest: text };
  const [user = '', ...password] = authority.slice(0, at).split(':');
  return {
    user: user.replaceAll('@', '%40'),
    // libpq rejects a % that starts no escape, but released versions took it literally.
    password: password.join(':').replace(/%(?![\da-f]{2})/gi, '%25'),
    rest: text.slice(at + 1),
  };
}

function splitAddress(address: string): { host: string; port: string } {
  const match = /^(?:\[([^\]]+)\]|(?!\[)([^:]*))(?::(.*))?$/s.exec(address);
  if (match === null) throw malformedUrl();
  return { host: match[1] ?? match[2] ?? '', port: match[3] ?? '' };
}

/** `ssl=true` is JDBC's spelling, which libpq accepts. Released versions accepted the others. */
const SSL_ALIASES = new Map([
  ['true', 'require'],
  ['1', 'require'],
  ['no-verify', 'require'],
  ['0', 'disable'],
]);

function parseQueryEntry(entry: string): Entry {
  const [rawName = '', raw, ...others] = entry.split('=');
  const name = decode(rawName);
  // libpq rejects a second =, but released versions accepted it, as in options=-csearch_path=keys.
  if (raw === undefined) throw malformedUrl();
  const encoded = [raw, ...others].join('=');
  // Released versions read + as a space, and stored URLs in that form. No server accepts "-c+".
  const hasPlus = name === 'options' && /^-c\+|\+-[c-]/.test(encoded);
  return [name, decode(hasPlus ? encoded.replaceAll('+', ' ') : encoded)];
}

function resolveAlias([name, value]: Entry): Entry {
  const isAlias = name === 'ssl' || (name === 'sslmode' && value === 'no-verify');
  const mode = isAlias ? SSL_ALIASES.get(value) : undefined;
  return mode === undefined ? [name, value] : ['sslmode', mode];
}

function formatQuery(entries: readonly Entry[]): string {
  return entries.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
}

function decode(text: string): string {
  try {
    const decoded = decodeURIComponent(text);
    if (!decoded.includes('\0')) return decoded;
  } catch {
    // Reported below.
  }
  throw new ConnectionStringError(message('percent'), message('encodeHint'));
}

function malformedUrl(): ConnectionStringError {
  return new ConnectionStringError(message('form'), message('encodeHint'));
}
