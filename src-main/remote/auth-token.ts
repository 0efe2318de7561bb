import { type Clock, systemClock } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import { LoginGate } from './connect/login-gate.ts';
import { RemoteError } from './errors.ts';

/**
 * The maximum token age for each purpose. etcd expires a simple token after five idle minutes (--auth-token-ttl). A
 * call can then be retried and a watch reopened, but a download cannot.
 */
const MAX_AGE_MS = { call: Number.POSITIVE_INFINITY, watch: 60_000, download: 0 };
/** etcd's errors that require a new login. */
const STALE =
  /invalid auth token|user name is empty|revision of auth store is old|revision.*is old/;

/** Logs in and returns the token, or null if authentication is disabled. */
export type SignIn = () => Promise<string | null>;

/**
 * Caches one user's token in memory for all connections to a cluster. It logs in on demand, and again when etcd rejects
 * the token.
 */
export class TokenKeeper {
  readonly user: string;
  readonly logins: LoginGate;
  readonly #password: string | (() => string);
  readonly #clock: Clock;
  #token: { text: string | null; atMs: number; isSuspect: boolean } | null = null;
  #signingIn: Promise<string | null> | null = null;

  /** The password may be a function if it is not available until the first login. */
  constructor(user: string, password: string | (() => string), clock: Clock = systemClock) {
    this.#clock = clock;
    this.user = user;
    this.logins = new LoginGate(clock);
    this.#password = password;
  }

  /** An empty password is still sent, because authentication may be disabled, or the user may have no other. */
  get hasPassword(): boolean {
    return this.#password !== '';
  }

  /** Returns the credentials. Use them only for the Authenticate request. */
  credentials(): { name: string; password: string } {
    const password = this.#password;
    return { name: this.user, password: typeof password === 'string' ? password : password() };
  }

  /** Returns a token, logging in if necessary. Throws the error of a failed login. */
  async token(signIn: SignIn, purpose: keyof typeof MAX_AGE_MS): Promise<string | null> {
    const known = this.#token;
    if (known === null || this.#clock.nowMs() - known.atMs > MAX_AGE_MS[purpose]) {
      return this.#logIn(signIn);
    }
    if (!known.isSuspect) return known.text;
    // Without a leader nobody can log in, but the old token may still allow reads.
    return this.#logIn(signIn).catch((error: unknown) => {
      // Other failures are immediate, so the next call can afford another attempt.
      if (error instanceof RemoteError && error.code === 'Timeout') known.isSuspect = false;
      return known.text;
    });
  }

  /**
   * Makes the next caller log in again if it can. A simple token ends in a Raft index, and etcd waits for that index
   * instead of rejecting the token. After a restore, every call with an earlier token therefore hangs.
   */
  suspect(): void {
    if (this.#token?.text) this.#token.isSuspect = true;
  }

  async #logIn(signIn: SignIn): Promise<string | null> {
    this.logins.assertDue();
    const isShared = this.#signingIn !== null;
    this.#signingIn ??= this.#renew(signIn);
    try {
      return await this.#signingIn;
    } catch (error) {
      // Another caller's login went to a learner, but this caller's member may accept one.
      if (isShared && isLearnerRefusal(error)) return this.#logIn(signIn);
      throw error;
    }
  }

  /** Whether the cluster rejected the password at the last login. */
  get isRefused(): boolean {
    return this.logins.isRejected;
  }

  /** Returns the cached token, or null before the first login or if authentication is disabled. */
  known(): string | null {
    return this.#token?.text ?? null;
  }

  /** Discards a rejected token, unless a newer token has already replaced it. */
  drop(token: string | null): void {
    if (this.#token?.text === token) this.#token = null;
  }

  async #renew(signIn: SignIn): Promise<string | null> {
    try {
      const text = await signIn();
      this.#token = { text, atMs: this.#clock.nowMs(), isSuspect: false };
      this.logins.recordSuccess();
      return text;
    } catch (error) {
      // A login that a tunnel has rejected is counted by that tunnel.
      const isWrongPassword = hasCode(error, 'Unauthenticated');
      if (isWrongPassword) this.logins.recordFailure(error);
      throw error;
    } finally {
      this.#signingIn = null;
    }
  }
}

export function isLearnerRefusal(error: unknown): boolean {
  return error instanceof RemoteError && error.code === 'FailedPrecondition' && error.elsewhere;
}

/** Returns whether a call failed only because its token expired. etcd has not executed such a call. */
export function isStaleToken(error: RemoteError | { details: string }): boolean {
  return STALE.test('details' in error ? error.details : error.message);
}

/** Like `isStaleToken` for a watch, whose cancel reason may hide the cause (see watchHidesStaleToken). */
export function mayBeStaleToken(cancelReason: string): boolean {
  return /permission denied/.test(cancelReason) || STALE.test(cancelReason);
}
