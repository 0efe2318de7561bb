import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import type { WebAccess } from '../config/web-access.ts';

const ANY = '*';

/** The default policy: any host name is accepted, and cross-origin browser requests are rejected. */
export const DEFAULT_ACCESS: WebAccess = { origins: new Set(), hosts: new Set([ANY]) };

/** The HTTP status and message for a rejected request. */
export interface Refusal {
  readonly status: number;
  readonly text: string;
}

/**
 * Protects the member from web pages of other origins. A page can send a simple POST without CORS permission, so the
 * request itself must be rejected. Against DNS rebinding, a same-origin page must also use TLS, an IP address,
 * localhost or a whitelisted name. Other clients may use any name.
 */
export function refusalOf(request: IncomingMessage, access: WebAccess): Refusal | undefined {
  const { host = '', origin } = request.headers;
  const isSecure = 'encrypted' in request.socket;
  const name = nameOf(host);
  const isNamed = access.hosts.has(name);
  if (!isSecure && !isNamed && !access.hosts.has(ANY))
    return refuseHost(
      name,
      'Add it to --host-whitelist, which a local cluster takes as --node-flag host-whitelist=NAME',
    );
  if (allowedOrigin(origin, access) !== undefined) return undefined;
  const isTrusted = isSecure || isNamed || name === 'localhost' || isIP(name) !== 0;
  // A page's GET to its own origin has no Origin header.
  if (origin === undefined) {
    // Without the asterisk, the list would lock out the programs that use other names.
    const hint = "Pass --host-whitelist 'NAME,*'";
    return isTrusted || !isBrowser(request) ? undefined : refuseHost(name, hint);
  }
  const isOwn = origin === `${isSecure ? 'https' : 'http'}://${host}`;
  if (isOwn && isTrusted) return undefined;
  return { status: 403, text: `The origin ${origin} is not allowed. Add it to --cors.\n` };
}

function refuseHost(name: string, hint: string): Refusal {
  const text = `The host name "${name}" is not allowed. ${hint}, or use TLS.\n`;
  return { status: 421, text };
}

/** Returns whether a request without an Origin header has the marks of a browser, which a page cannot remove. */
function isBrowser({ method, headers }: IncomingMessage): boolean {
  // With any other method, a browser would have sent its Origin.
  if (method !== 'GET' && method !== 'HEAD') return false;
  if ('sec-fetch-site' in headers) return true;
  // Chromium's user agent is fixed.
  return /AppleWebKit\/|Gecko\//.test(headers['user-agent'] ?? '') || isDisguised(headers);
}

/**
 * Firefox and Safari let a page replace their user agent, but not remove Accept-Language or change Accept-Encoding.
 * Without TLS they accept exactly gzip and deflate, unless a Range header turns compression off.
 */
function isDisguised(headers: IncomingHttpHeaders): boolean {
  // Node's fetch sends this header. A browser sends it only with Sec-Fetch-Site, and a page cannot add it.
  if ('sec-fetch-mode' in headers) return false;
  const hasBrowserEncoding = headers['accept-encoding'] === 'gzip, deflate' || 'range' in headers;
  return 'accept-language' in headers && hasBrowserEncoding;
}

/** Sets the CORS headers, which etcd sends with every response. */
export function allowOrigin(
  response: ServerResponse,
  origin: string | undefined,
  access: WebAccess,
) {
  const allowed = allowedOrigin(origin, access);
  if (allowed === undefined) return;
  response.setHeader('access-control-allow-methods', 'POST, GET, OPTIONS, PUT, DELETE');
  response.setHeader('access-control-allow-origin', allowed);
  response.setHeader('access-control-allow-headers', 'accept, content-type, authorization');
}

function allowedOrigin(origin: string | undefined, { origins }: WebAccess): string | undefined {
  if (origins.has(ANY)) return ANY;
  return origin !== undefined && origins.has(origin) ? origin : undefined;
}

/** Strips the port, and the brackets of an IPv6 address. */
function nameOf(host: string): string {
  return host.replace(/:\d*$/, '').replace(/^\[|\]$/g, '');
}
