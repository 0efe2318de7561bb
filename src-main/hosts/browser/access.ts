/** Access control for the browser host: a client needs the token, and must come from a page that this host served. */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const TOKEN_BYTES = 32;
/** Browsers reach 127.0.0.1 under these names. Any other host name indicates DNS rebinding. */
const LOOPBACK_NAMES = new Set(['127.0.0.1', 'localhost', '[::1]']);

export class Access {
  /** Part of the address that is printed for the user. */
  readonly token: string = randomBytes(TOKEN_BYTES).toString('base64url');
  /**
   * The secret path under which the app is served. A browser sends a cookie to every server on 127.0.0.1 whose request
   * path matches the cookie's, so the path must be one that no other server has.
   */
  readonly home: string = `/${randomBytes(TOKEN_BYTES).toString('base64url')}/`;
  /** The cookie value. It differs from the token, so that the token is not left in the browser's cookie store. */
  readonly #cookieValue: string = randomBytes(TOKEN_BYTES).toString('base64url');
  /** Cookies ignore ports, so each host on a machine needs its own cookie name. */
  readonly #cookieName: string = `raftdeck-${randomBytes(6).toString('hex')}`;

  /** Single-use tokens for command lines, which other users can read. */
  readonly #tickets = new Set<string>();

  isToken(value: string | null): boolean {
    return value !== null && isEqual(value, this.token);
  }

  newTicket(): string {
    const ticket = randomBytes(TOKEN_BYTES).toString('base64url');
    this.#tickets.add(ticket);
    return ticket;
  }

  /** Consumes a ticket. `of` checks which user presents it, because another user may have read it. */
  async takeTicket(value: string | null, of: () => Promise<boolean>): Promise<boolean> {
    return (
      value !== null && this.#tickets.has(value) && (await of()) && this.#tickets.delete(value)
    );
  }

  cookieHeader(path: string): string {
    return `${this.#cookieName}=${this.#cookieValue}; HttpOnly; SameSite=Strict; Path=${path}`;
  }

  hasCookie(header: string | undefined): boolean {
    for (const part of (header ?? '').split(';')) {
      const at = part.indexOf('=');
      if (part.slice(0, at).trim() !== this.#cookieName) continue;
      if (isEqual(part.slice(at + 1).trim(), this.#cookieValue)) return true;
    }
    return false;
  }
}

/** Returns whether the Host header names this machine. A tunnel may change the port, but never the name. */
export function isLoopbackHost(host: string | undefined): boolean {
  const match = /^(\[[0-9a-fA-F:]+\]|[^:]+)(?::\d{1,5})?$/.exec(host ?? '');
  return match !== null && LOOPBACK_NAMES.has((match[1] as string).toLowerCase());
}

/** Returns whether Origin matches Host. A WebSocket always sends an Origin; other requests may not. */
export function isSameOrigin(origin: string | undefined, host: string | undefined): boolean {
  if (origin === undefined || host === undefined) return false;
  const own = host.toLowerCase();
  return origin.toLowerCase() === `http://${own}` || origin.toLowerCase() === `https://${own}`;
}

/** Compares in constant time, even if the lengths differ. */
function isEqual(a: string, b: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(a), digest(b));
}
