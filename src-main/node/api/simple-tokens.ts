import type { Clock } from '#base/clock.ts';
import { type LastPausedMs, NEVER_PAUSED } from '#base/lease-pause.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { AccessTable } from '../auth/access-table.ts';
import type { LoginListener } from '../auth/types.ts';

interface Session {
  /** Reused while it is current, because its encoding is cached by object identity. */
  principal: Principal;
  expiresAtMs: number;
}

/** The simple tokens that this member knows, with their users. A token expires after it is unused for its TTL. */
export class SimpleTokens implements LoginListener {
  /** Least recently used first. */
  readonly #sessions = new Map<string, Session>();
  readonly #users: AccessTable;
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #precisionMs: number;
  readonly #lastPausedMs: LastPausedMs;

  constructor(
    users: AccessTable,
    clock: Clock,
    ttlMs: number,
    lastPausedMs: LastPausedMs = NEVER_PAUSED,
  ) {
    this.#lastPausedMs = lastPausedMs;
    this.#users = users;
    this.#clock = clock;
    this.#ttlMs = ttlMs;
    this.#precisionMs = Math.min(1_000, ttlMs / 100);
    users.onLogins(this);
  }

  /** Returns the token's principal and extends the token's lifetime. */
  read(token: string): Principal | undefined {
    const nowMs = this.#clock.nowMs();
    const session = this.#sessions.get(token);
    if (session === undefined || this.#isExpired(session, nowMs)) return undefined;
    const isCurrent = session.principal.authRevision === this.#users.revision;
    // Most calls closely follow the previous one, so the update can be skipped.
    if (isCurrent && session.expiresAtMs - nowMs > this.#ttlMs - this.#precisionMs) {
      return session.principal;
    }
    return this.#keep(
      token,
      isCurrent ? session.principal : this.#principalOf(session.principal.user),
    );
  }

  loggedIn(user: string, token: string): void {
    this.#forgetOld();
    this.#keep(token, this.#principalOf(user));
  }

  loggedOut(user?: string): void {
    for (const [token, session] of this.#sessions) {
      if (user === undefined || session.principal.user === user) this.#sessions.delete(token);
    }
  }

  #principalOf(user: string): Principal {
    return { user, authRevision: this.#users.revision, isMember: false };
  }

  #keep(token: string, principal: Principal): Principal {
    this.#sessions.delete(token);
    this.#sessions.set(token, { principal, expiresAtMs: this.#clock.nowMs() + this.#ttlMs });
    return principal;
  }

  #isExpired({ expiresAtMs }: Session, nowMs: number): boolean {
    return expiresAtMs <= nowMs && this.#lastPausedMs() + this.#ttlMs <= nowMs;
  }

  #forgetOld(): void {
    const nowMs = this.#clock.nowMs();
    for (const [token, session] of this.#sessions) {
      if (!this.#isExpired(session, nowMs)) return;
      this.#sessions.delete(token);
    }
  }
}
