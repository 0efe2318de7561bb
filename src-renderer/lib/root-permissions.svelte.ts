import { isRoot } from './permissions.ts';
import type { ViewProps } from './view.ts';

/**
 * Tracks whether the logged-in user lacks the root role, and updates after another login. Must be called during
 * component initialisation.
 */
export function useRootPermissions(view: () => Pick<ViewProps, 'client' | 'cluster'>): {
  readonly areMissing: boolean;
} {
  let areMissing = $state(false);
  $effect(() => {
    const { client, cluster } = view();
    const { id: clusterId, user } = cluster;
    areMissing = false;
    if (user === undefined) return;
    let isCurrent = true;
    client.call('users.table', { clusterId }).then(
      (table) => {
        if (isCurrent) areMissing = table.enabled && !isRoot(user, table);
      },
      () => {
        // If the roles cannot be read, the actions stay enabled and report their own errors.
      },
    );
    return () => {
      isCurrent = false;
    };
  });
  return {
    get areMissing() {
      return areMissing;
    },
  };
}
