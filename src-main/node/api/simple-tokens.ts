import type { Clock } from '../../base/clock.ts';
import type { Asker } from '../../proto/raftdeck/internal.ts';
import type { AccessTable } from '../auth/access-table.ts';
import type { LoginListener } from '../auth/types.ts';

interface Session {
  /** Reused while it is current, because its encoding is cached by object identity. */
  asker: Asker;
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

  constructor(users: AccessTable, clock: Clock, ttlMs: number) {
    this.#users = users;
    this.#clock = clock;
    this.#ttlMs = ttlMs;
    this.#precisionMs = Math.min(1_000, ttlMs / 100);
    users.onLogins(this);
  }

  /** Returns the token's principal and extends the token's lifetime. */
  read(token: string): Asker | undefined {
    const nowMs = this.#clock.nowMs();
    const session = this.#sessions.get(token);
    if (session === undefined || session.expiresAtMs <= nowMs) return undefined;
    const isCurrent = session.asker.authRevision === this.#users.revision;
    // Most calls closely follow the previous one, so the update can be skipped.
    if (isCurrent && session.expiresAtMs - nowMs > this.#ttlMs - this.#precisionMs) {
      return session.asker;
    }
    return this.#keep(token, isCurrent ? session.asker : this.#askerOf(session.asker.user));
  }

  loggedIn(user: string, token: string): void {
    this.#forgetOld();
    this.#keep(token, this.#askerOf(user));
  }

  loggedOut(user?: string): void {
    for (const [token, session] of this.#sessions) {
      if (user === undefined || session.asker.user === user) this.#sessions.delete(token);
    }
  }

  #askerOf(user: string): Asker {
    return { user, authRevision: this.#users.revision, isMember: false };
  }

  #keep(token: string, asker: Asker): Asker {
    this.#sessions.delete(token);
    this.#sessions.set(token, { asker, expiresAtMs: this.#clock.nowMs() + this.#ttlMs });
    return asker;
  }

  #forgetOld(): void {
    const nowMs = this.#clock.nowMs();
    for (const [token, { expiresAtMs }] of this.#sessions) {
      if (expiresAtMs > nowMs) return;
      this.#sessions.delete(token);
    }
  }
}
