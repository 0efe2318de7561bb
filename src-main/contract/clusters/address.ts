/** Parses etcd addresses as users type them, identically in the renderer and the services. */
export interface Address {
  /** null if the text has no scheme. */
  scheme: 'http' | 'https' | null;
  /** host:port. The host is in lower case, and in brackets if it is an IPv6 address. */
  address: string;
}

export interface SocketAddress {
  /** As typed, so it may be relative. */
  path: string;
  isSecure: boolean;
}

export const ETCD_PORT = 2379;

const PARTS = /^(?:(https?):\/\/)?([^/?#@\s]+)(?:[/?#]\S*)?$/i;
const SOCKET = /^unix(s?):(?:\/\/)?(\P{Cc}*[^\p{Cc}/])$/iu;
const BARE_IPV6 = /^[\da-f]*:[\da-f]*:[\da-f:.]*$/i;
const HOST_AND_PORT = /^(\[[\da-f:.]+\]|[\w\u0080-\uffff][\w.\-\u0080-\uffff]*)(?::(\d{1,5}))?$/i;

/**
 * Parses an address; null if it is invalid. A path is dropped, because etcd's API has none.
 */
export function readAddress(text: string, defaultPort = ETCD_PORT): Address | null {
  const [, scheme, where = ''] = PARTS.exec(text.trim()) ?? [];
  const [, typed, digits] = HOST_AND_PORT.exec(BARE_IPV6.test(where) ? `[${where}]` : where) ?? [];
  const port = Number(digits ?? defaultPort);
  if (typed === undefined || /^\d+$/.test(typed) || port < 1 || port > 65_535) return null;
  const host = plainHost(typed);
  if (host === null) return null;
  const typedScheme = scheme?.toLowerCase();
  return {
    scheme: typedScheme === 'https' || typedScheme === 'http' ? typedScheme : null,
    address: `${host}:${port}`,
  };
}

/**
 * Parses a unix socket in etcdctl's forms: unix:///absolute, unix://relative and unix:path, with unixs for TLS. Returns
 * null for anything else, including "unix:2379", which is a host and a port.
 */
export function readSocket(text: string): SocketAddress | null {
  const [, tls, path] = SOCKET.exec(text.trim()) ?? [];
  if (path === undefined || readAddress(text) !== null) return null;
  return { path, isSecure: tls !== '' };
}

/** Returns whether the text is the address or the socket of a server. */
export function isEndpoint(text: string): boolean {
  return (readAddress(text) ?? readSocket(text)) !== null;
}

/** Returns whether an endpoint's scheme selects TLS. */
export function hasTlsScheme(text: string): boolean {
  return readSocket(text)?.isSecure ?? /^https:\/\//i.test(text);
}

/** Applies TLS to an endpoint whose scheme leaves it open: a bare address or, as in etcdctl, a unix: socket. */
export function withTls(text: string): string {
  if (readSocket(text) !== null) return text.trim().replace(/^unix:/i, 'unixs:');
  return text.includes('://') ? text : `https://${text}`;
}

/** Returns whether the text is a valid address except for an out-of-range port. */
export function hasWrongPort(text: string): boolean {
  const rest = text.trim().replace(/:\d+\/?$/, '');
  return rest !== text.trim() && readAddress(text) === null && readAddress(rest) !== null;
}

/** Normalizes a host as certificates and resolvers do: "Bücher.example" becomes "xn--bcher-kva.example". */
function plainHost(typed: string): string | null {
  return URL.parse(`http://${typed}`)?.hostname ?? null;
}
