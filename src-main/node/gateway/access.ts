import type { IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import type { WebAccess } from '../config/web-access.ts';

const ANY = '*';

/** Programs may call under any name, pages of other sites may not. */
export const FOR_PROGRAMS: WebAccess = { origins: new Set(), hosts: new Set([ANY]) };

/** Why a request is refused, and with which status. */
export interface Refusal {
  readonly status: number;
  readonly text: string;
}

/**
 * Keeps pages of other sites away from the member, which a browser on this machine can reach. A page needs no leave to
 * send a simple POST, only to read the answer, so the request itself is refused. And a page whose name was made to lead
 * here (DNS rebinding) counts as one of this member: its origin has a name then, where ours has an address.
 */
export function refusalOf(request: IncomingMessage, access: WebAccess): Refusal | undefined {
  const { host = '', origin } = request.headers;
  const isSecure = 'encrypted' in request.socket;
  const name = nameOf(host);
  const isNamed = access.hosts.has(name);
  if (!isSecure && !isNamed && !access.hosts.has(ANY)) {
    const text = `This member does not answer to "${name}". Add it to --host-whitelist, or use TLS.\n`;
    return { status: 421, text };
  }
  if (origin === undefined || allowedOrigin(origin, access) !== undefined) return undefined;
  const isOwn = origin === `${isSecure ? 'https' : 'http'}://${host}`;
  if (isOwn && (isSecure || isNamed || name === 'localhost' || isIP(name) !== 0)) return undefined;
  return { status: 403, text: `Pages of ${origin} may not call this member. Add it to --cors.\n` };
}

/** As etcd, which tells browsers so with every answer. */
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

/** Without the port, and an IPv6 address without its brackets. */
function nameOf(host: string): string {
  return host.replace(/:\d*$/, '').replace(/^\[|\]$/g, '');
}
