import { getContext, setContext, untrack } from 'svelte';
import { KeyAccess } from '#common/users/key-access.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { CurrentUser } from '#contract/users/users.ts';
import { poll } from './poll.ts';
import type { ViewProps } from './view.ts';

/** An administrator can change a role at any time. The main process responds to these polls from its cache. */
const REFRESH_MS = 5_000;

/**
 * What the current user may do, so that the UI does not offer what must fail. Everything is allowed while the
 * permissions are unknown. The cluster's read-only setting and its capabilities are separate checks.
 * KeyAccess describes the members.
 */
export class UserAccess {
  /** Null if authentication is disabled or the user is unknown. */
  user = $state.raw<CurrentUser | null>(null);
  /** False until the first response, or failure, for the current login. */
  isLoaded = $state(true);

  readonly #keys = $derived(new KeyAccess(this.user));
  readonly isRestricted = $derived(this.#keys.isRestricted);
  readonly readable = $derived(this.#keys.readable);

  canRead(key: Uint8Array): boolean {
    return this.#keys.canRead(key);
  }

  canWrite(key: Uint8Array): boolean {
    return this.#keys.canWrite(key);
  }

  canReadPrefix(key: Uint8Array): boolean {
    return this.#keys.canReadPrefix(key);
  }

  canWriteSome(key?: Uint8Array): boolean {
    return this.#keys.canWriteSome(key);
  }
}

type Source = () => {
  client: ViewProps['client'];
  cluster: ClusterSummary | null;
  /** The permissions are checked again whenever this changes. */
  view?: string | null;
};

/** Returns an access object that follows the cluster's login. Must be called during component initialisation. */
export function followAccess(source: Source): UserAccess {
  const access = new UserAccess();
  const clusterId = $derived(source().cluster?.id);
  /** Changes with the login, and is null without one. */
  const login = $derived.by(() => {
    const { user, tls, certificates, product, server } = source().cluster ?? {};
    if (product !== undefined || server === 'kine') return null;
    return user ?? (tls?.cert != null || certificates != null ? '' : null);
  });
  const health = $derived(source().cluster?.health);
  const client = $derived(source().client);
  const view = $derived(source().view);

  $effect.pre(() => {
    void clusterId;
    access.user = null;
    access.isLoaded = login === null;
  });
  $effect(() => {
    if (clusterId === undefined || login === null) return;
    // Retries as soon as an unreachable cluster is back.
    void [health, view];
    const abort = new AbortController();
    const load = async (options: { isPoll?: true; maxAgeMs?: number }) => {
      // After a failure the last known permissions stay, and calls report their own errors.
      const user = await client
        .call('users.current', { clusterId, ...options }, { signal: abort.signal })
        .catch(() => undefined);
      if (abort.signal.aborted) return;
      const isNew = user !== undefined && JSON.stringify(user) !== JSON.stringify(access.user);
      if (isNew) access.user = user;
      access.isLoaded = true;
    };
    // Each read of a role adds Raft entries, so only the first one for a login bypasses the cache.
    void load(untrack(() => access.isLoaded) ? { isPoll: true, maxAgeMs: 0 } : {});
    const stop = poll(() => load({ isPoll: true }), REFRESH_MS, REFRESH_MS);
    return () => {
      abort.abort();
      stop();
    };
  });
  return access;
}

const ACCESS = Symbol('access');

/** Provides the access to the selected cluster to all child components. */
export function setAccess(source: Source): void {
  setContext(ACCESS, followAccess(source));
}

/** Returns the current user's access to the view's cluster. Must be called during component initialisation. */
export function useAccess(): UserAccess {
  return getContext<UserAccess | undefined>(ACCESS) ?? new UserAccess();
}
