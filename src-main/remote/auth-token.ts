import { type Clock, systemClock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import { RemoteError } from './errors.ts';

/** The pause after a rejected login. It doubles with each rejection, because etcd hashes every password it receives. */
const LOGIN_BACKOFF_MS = 5_000;
const MAX_LOGIN_BACKOFF_MS = 60_000;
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
  readonly #password: string | (() => string);
  readonly #clock: Clock;
  #token: { text: string | null; atMs: number } | null = null;
  #signingIn: Promise<string | null> | null = null;
  #refusal: { error: unknown; atMs: number; backoffMs: number } | null = null;

  /** The password may be a function if it is not available until the first login. */
  constructor(user: string, password: string | (() => string), clock: Clock = systemClock) {
    this.#clock = clock;
    this.user = user;
    this.#password = password;
  }

  /** Returns the credentials. Use them only for the Authenticate request. */
  credentials(): { name: string; password: string } {
    const password = this.#password;
    return { name: this.user, password: typeof password === 'string' ? password : password() };
  }

  /** Returns a token, logging in if necessary. Throws the error of a failed login. */
  async token(signIn: SignIn, purpose: keyof typeof MAX_AGE_MS): Promise<string | null> {
    const known = this.#token;
    if (known !== null && this.#clock.nowMs() - known.atMs <= MAX_AGE_MS[purpose])
      return known.text;
    const refusal = this.#refusal;
    if (refusal !== null && this.#clock.nowMs() - refusal.atMs < refusal.backoffMs) {
      throw refusal.error;
    }
    const isShared = this.#signingIn !== null;
    this.#signingIn ??= this.#renew(signIn);
    try {
      return await this.#signingIn;
    } catch (error) {
      // Another caller's login went to a learner, but this caller's member may accept one.
      if (isShared && isLearnerRefusal(error)) return this.token(signIn, purpose);
      throw error;
    }
  }

  /** Whether the cluster rejected the password at the last login. */
  get isRefused(): boolean {
    return this.#refusal !== null;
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
      this.#token = { text, atMs: this.#clock.nowMs() };
      this.#refusal = null;
      return text;
    } catch (error) {
      // Only a rejected password delays the next login. An unreachable member does not.
      if (error instanceof CodedError && error.code === 'Unauthenticated') {
        const backoffMs = Math.min(
          MAX_LOGIN_BACKOFF_MS,
          2 * (this.#refusal?.backoffMs ?? LOGIN_BACKOFF_MS / 2),
        );
        this.#refusal = { error, atMs: this.#clock.nowMs(), backoffMs };
      }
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
