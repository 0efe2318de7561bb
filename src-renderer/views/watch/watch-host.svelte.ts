import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import { readDeletedLeases } from '#common/leases/deleted-leases.ts';
import { describeDeletedLease, lookUpLeases } from '#components/leases/deleted-lease.ts';
import { deletedLeaseMessages } from '#components/leases/messages.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { AppContext, RetainedState } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { unowned } from '#lib/unowned.svelte.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import { AwaitedClusters } from './awaited-clusters.ts';
import { frameSchedule } from './frame-schedule.ts';
import { watchMessages } from './messages.ts';
import { DesktopNotifier, type NoticePresenter } from './notifications/desktop-notifier.ts';
import {
  hasActiveRule,
  loadWatchList,
  NO_WATCHES,
  savedRules,
  saveNotices,
  saveWatches,
  takeNotices,
  takeWatches,
} from './saved-watches.ts';
import { MAX_SESSIONS, WatchBoard } from './watch-board.svelte.ts';
import { WatchListSync } from './watch-list-sync.ts';

/** The update interval of the rates. */
const TICK_MS = 1_000;

/** Owns a cluster's watch board outside the view, so that watches and rules keep running in other views. */
export interface WatchHost extends RetainedState {
  readonly board: WatchBoard;
  /** Retries, once, the watches that were restored before the cluster could serve them. */
  onServing(): void;
}

export function keepWatchHost(
  app: AppContext,
  client: ContractClient,
  cluster: ClusterSummary,
): WatchHost {
  return app.keep(cluster.id, 'watch', () => createWatchHost(app, client, cluster));
}

/**
 * Returns a function that starts the saved watches and their rules of each cluster that serves, unless they have been
 * started, and waits for the other clusters. It reads the saved lists reactively.
 */
export function createWatchResumer(
  app: AppContext,
  client: ContractClient,
): (clusters: readonly ClusterSummary[]) => void {
  return (clusters) => {
    const awaited: string[] = [];
    for (const cluster of clusters.filter((one) => can(one, 'watch'))) {
      const { id, kind, health } = cluster;
      const workspace = app.workspace.of(cluster);
      const hasWatches = loadWatchList(workspace, id).length > 0;
      if (health === 'healthy' || health === 'degraded') {
        if (hasWatches) untrack(() => keepWatchHost(app, client, cluster).onServing());
      } else if (kind === 'remote' && (hasWatches || hasActiveRule(workspace, id))) {
        awaited.push(id);
      }
    }
    untrack(() => AwaitedClusters.of(app).set(client, awaited));
  };
}

function createWatchHost(
  app: AppContext,
  client: ContractClient,
  cluster: ClusterSummary,
): WatchHost {
  const clusterId = cluster.id;
  const storageId = storageIdOf(cluster);
  const workspace = app.workspace.of(cluster);
  const w = app.i18n.messages(watchMessages);
  const presenter: NoticePresenter = {
    title: (notice) => {
      const { name } = app.clusters.byId(clusterId) ?? cluster;
      if ('isGap' in notice) return `${name} · ${w('noticeGapTitle')}`;
      const { rule, count } = notice;
      const events =
        rule.threshold === 1
          ? w('noticeTitleOne', { n: count })
          : w('noticeTitleMany', { n: count, seconds: rule.seconds });
      return `${name} · ${events}`;
    },
    body: async (notice) => {
      if ('isGap' in notice) return w('noticeGap');
      const { key, isDelete, deletion } = notice;
      const event = `${isDelete ? w('del') : w('put')} ${key}`;
      if (deletion === undefined || !can(cluster, 'leases')) return event;
      const [lease] = await readDeletedLeases([deletion], lookUpLeases(client, clusterId));
      const leaseText = app.i18n.messages(deletedLeaseMessages);
      return lease?.id ? `${event}\n${describeDeletedLease(lease, leaseText, Date.now())}` : event;
    },
    showInWindow: ({ title, body, tag }, run) => {
      const text = [title, ...body.split('\n')].join(' · ');
      app.toasts.notice({ tag, text, action: { label: w('noticeOpen'), run } });
    },
  };
  const notifier = new DesktopNotifier(client, storageId, presenter, ({ sessionId }) => {
    void client.call('app.showWindow', {}).catch(() => {});
    board.activeId = board.sessions.find(({ id }) => id === sessionId)?.id ?? board.activeId;
    app.goTo(clusterId, 'watch', {});
  });
  const board = new WatchBoard({
    client,
    clusterId,
    schedule: frameSchedule(),
    nowMs: Date.now,
    savedRules: savedRules(workspace, clusterId),
    notifier,
  });
  board.restore(takeWatches(sessionStorage, localStorage, storageId, MAX_SESSIONS));
  board.rules.restore(takeNotices(localStorage, storageId));
  const sync = new WatchListSync(board, workspace, clusterId);
  sync.run();
  let restored = board.sessions;
  const awaitedSinceMs = AwaitedClusters.of(app).sinceMs(clusterId);
  for (const session of restored) session.wantedSinceMs = awaitedSinceMs ?? session.wantedSinceMs;
  $effect(() => {
    sync.read();
    unowned(() => sync.run());
  });

  const unlisten = client.onState((connection) => {
    const isOpen = connection === 'open';
    if (isOpen) board.resumeLost();
    saveWatches(localStorage, storageId, isOpen ? NO_WATCHES : board.saved());
  });
  const timer = setInterval(() => board.tick(), TICK_MS);
  const save = (): void => {
    saveWatches(sessionStorage, storageId, board.saved());
    saveNotices(localStorage, storageId, board.rules.waiting);
  };
  window.addEventListener('pagehide', save);
  return {
    board,
    get navCount() {
      return board.running === 0 ? '' : formatInteger(board.running);
    },
    onServing() {
      for (const session of restored) if (session.status === 'failed') session.restart();
      restored = [];
    },
    dispose() {
      clearInterval(timer);
      unlisten();
      window.removeEventListener('pagehide', save);
      board.dispose();
    },
  };
}
