import { CodedError } from '../base/errors.ts';
import { RemoteError } from './errors.ts';

/** After a refusal nobody asks again for so long, and longer each time: etcd hashes each password it is shown. */
const REFUSAL_HOLDS_MS = 5_000;
const MAX_REFUSAL_HOLDS_MS = 60_000;
/**
 * How old a token may be, by what it is for. etcd forgets simple tokens after five minutes without use, or after
 * whatever --auth-token-ttl says. A call is just repeated then, and a watch is opened again; a download is not.
 */
const MAX_AGE_MS = { call: Number.POSITIVE_INFINITY, watch: 60_000, download: 0 };
/** Words of etcd's that mean: sign in again. */
const STALE =
  /invalid auth token|user name is empty|revision of auth store is old|revision.*is old/;

/** Signs in and gives the token; null where the cluster has no authentication switched on. */
export type SignIn = () => Promise<string | null>;

/**
 * The token of one user at one cluster, for all its connections: asked for when it is needed, asked
 * for again when etcd no longer takes it. It stands in memory alone.
 */
export class TokenKeeper {
  readonly user: string;
  readonly #password: string | (() => string);
  #token: { text: string | null; atMs: number } | null = null;
  #signingIn: Promise<string | null> | null = null;
  #refusal: { error: unknown; atMs: number; holdsMs: number } | null = null;

  /** A password may be one that is known only when it is needed. */
  constructor(user: string, password: string | (() => string)) {
    this.user = user;
    this.#password = password;
  }

  /** For the request that signs in, and for nothing else. */
  credentials(): { name: string; password: string } {
    const password = this.#password;
    return { name: this.user, password: typeof password === 'string' ? password : password() };
  }

  /** Throws what signing in threw. */
  async token(signIn: SignIn, purpose: keyof typeof MAX_AGE_MS): Promise<string | null> {
    const known = this.#token;
    if (known !== null && performance.now() - known.atMs <= MAX_AGE_MS[purpose]) return known.text;
    const refusal = this.#refusal;
    if (refusal !== null && performance.now() - refusal.atMs < refusal.holdsMs) {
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

  /** The password is not, or no longer, the user's. */
  get isRefused(): boolean {
    return this.#refusal !== null;
  }

  /** The token of now; null where nobody signed in, or there is no authentication. */
  known(): string | null {
    return this.#token?.text ?? null;
  }

  /** Says that `token` was not taken; a newer one stays. */
  drop(token: string | null): void {
    if (this.#token?.text === token) this.#token = null;
  }

  async #renew(signIn: SignIn): Promise<string | null> {
    try {
      const text = await signIn();
      this.#token = { text, atMs: performance.now() };
      this.#refusal = null;
      return text;
    } catch (error) {
      // A member that cannot be reached has refused nobody.
      if (error instanceof CodedError && error.code === 'Unauthenticated') {
        const holdsMs = Math.min(
          MAX_REFUSAL_HOLDS_MS,
          2 * (this.#refusal?.holdsMs ?? REFUSAL_HOLDS_MS / 2),
        );
        this.#refusal = { error, atMs: performance.now(), holdsMs };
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

/** Whether a call failed only because its token is of yesterday; etcd then did nothing. */
export function isStaleToken(error: RemoteError | { details: string }): boolean {
  return STALE.test('details' in error ? error.details : error.message);
}

/** The same of a watch, which may hide it (see watchHidesStaleToken). */
export function mayBeStaleToken(cancelReason: string): boolean {
  return /permission denied/.test(cancelReason) || STALE.test(cancelReason);
}
