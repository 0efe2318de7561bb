/**
 * Predicts the first view, so that its code and its cluster load before the workspace has arrived. The workspace's last
 * route still decides what is shown.
 */

const COPY_KEY = 'raftdeck.lastView';
const CLUSTER_VIEW = /^#\/c\/([\w-]{1,64})\/([a-z-]+)/;

export interface ClusterView {
  clusterId: string;
  view: string;
}

/** Returns the view that the address names or, for the home route, the view that this browser has shown last. */
export function expectedView(hash: string, storage: Pick<Storage, 'getItem'>): ClusterView | null {
  const isHome = hash === '' || hash === '#/';
  const [, clusterId, view] =
    CLUSTER_VIEW.exec(isHome ? (storage.getItem(COPY_KEY) ?? '') : hash) ?? [];
  return clusterId === undefined || view === undefined ? null : { clusterId, view };
}

export function rememberView(
  shown: ClusterView | null,
  storage: Pick<Storage, 'setItem' | 'removeItem'>,
): void {
  try {
    if (shown === null) storage.removeItem(COPY_KEY);
    else storage.setItem(COPY_KEY, `#/c/${shown.clusterId}/${shown.view}`);
  } catch {
    // The local storage is full, which only slows down the next start.
  }
}
