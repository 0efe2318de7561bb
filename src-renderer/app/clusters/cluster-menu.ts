import { Call, type Write } from '#api/call.svelte.ts';
import { asCallError } from '#api/client.ts';
import type { IconName } from '#components/icons.ts';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { copyText } from '#lib/clipboard.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { ownSettings, protectionSource } from '#lib/shared-protections.ts';
import { warnOfUntold } from '#lib/untold-clients.ts';
import type { AppState } from '../app-state.svelte.ts';
import { connectMessages } from '../connect/messages.ts';
import type { ClusterDialog } from '../open-dialog.ts';
import { openSnapshotMessages } from '../snapshots/messages.ts';
import { clusterAppearanceMessages } from './appearance-messages.ts';
import { clientHostMessages } from './client-host-messages.ts';
import { guardMessages } from './guard-messages.ts';
import { localClusterMessages } from './local-messages.ts';
import { clusterMenuMessages } from './menu-messages.ts';
import { securityMessages } from './security-messages.ts';
import { setupMessages } from './setup-messages.ts';

/** `false` stands for an item that does not apply to the cluster. */
type Group = (MenuItem | false)[];

/** Returns the title bar's menu: the cluster's actions, after an item that lists the other clusters in the palette. */
export function titleMenu(app: AppState, cluster: ClusterSummary): MenuItem[] {
  const actions = clusterMenu(app, cluster);
  if (app.clusters.list.length < 2) return actions;
  const run = () => {
    app.paletteQuery = '@';
    app.dialog = 'palette';
  };
  const label = app.i18n.t('cluster.others');
  return withSeparators([[{ id: 'others', label, icon: 'search', run }], actions]);
}

/** Returns the actions for a cluster, which need not be open. The sidebar, the title bar and the palette offer them. */
export function clusterMenu(app: AppState, cluster: ClusterSummary): MenuItem[] {
  const { i18n } = app;
  const w = i18n.messages(clusterAppearanceMessages);
  const m = i18n.messages(clusterMenuMessages);
  const opens = (id: string, label: string, icon: IconName, dialog: ClusterDialog): MenuItem => {
    return { id, label, icon, run: () => app.openDialog(dialog, cluster.id) };
  };
  const isRemote = cluster.kind === 'remote';
  const inView = (view: string, action: string) => () =>
    app.runInView(cluster.id, view, `${view}.${action}`);
  const exportItem: MenuItem = {
    id: 'export',
    label: m('exportKeys'),
    icon: 'download',
    run: inView('keys', 'export'),
  };
  if (can(cluster, 'snapshot')) {
    const label = i18n.messages(openSnapshotMessages)('close');
    const run = () => app.closeSnapshot(cluster.id);
    return [exportItem, { id: 'close-snapshot', label, icon: 'close', run }];
  }
  const hasProcesses = can(cluster, 'processes');
  const isStopped = cluster.health === 'stopped';
  const isChangeable = hasProcesses && !cluster.readOnly;
  const setup = i18n.messages(setupMessages);
  const secure = i18n.messages(securityMessages)(cluster.certificates ? 'unsecure' : 'secure');
  const clientHost = i18n.messages(clientHostMessages)('change');
  const database = i18n.messages(localClusterMessages)('changeDatabase');
  const use: Group = [
    hasProcesses && isStopped && startItem(app, cluster),
    can(cluster, 'etcd') && opens('connect', w('connect'), 'terminal', 'connect'),
    {
      id: 'copy-endpoints',
      label: i18n.t('cluster.copyEndpoints'),
      icon: 'copy',
      run: () => void copyEndpoints(app, cluster),
    },
    can(cluster, 'maintenance') &&
      !isStopped && {
        id: 'backup',
        label: m('backUp'),
        icon: 'database',
        run: inView('storage', 'backups'),
      },
    !isStopped && exportItem,
    can(cluster, 'leasePause') && !cluster.readOnly && leaseExpiryItem(app, cluster),
  ];
  const protection: Group = [
    ...(can(cluster, 'write') ? protectionItems(app, cluster) : []),
    isChangeable && opens('secure', secure, 'key', 'secure'),
  ];
  const settings: Group = [
    isChangeable && opens('client-host', clientHost, 'cube', 'clientHost'),
    isChangeable && opens('cluster-settings', setup('settings'), 'settings', 'clusterSettings'),
    isRemote && {
      id: 'profile',
      label: i18n.messages(connectMessages)('edit'),
      icon: 'settings',
      run: () => app.editConnection(cluster.id),
    },
    opens('look', w('look'), 'edit', 'look'),
    hasProcesses && can(cluster, 'database') && opens('database', database, 'server', 'database'),
  ];
  const manage: Group = [
    hasProcesses && can(cluster, 'raft') && opens('clone', m('duplicate'), 'copy', 'clone'),
    isRemote && {
      id: 'duplicate',
      label: m('duplicate'),
      icon: 'copy',
      run: () => app.router.navigate({ kind: 'connect', clusterId: null, copyOf: cluster.id }),
    },
    isRemote && opens('export-connection', m('exportConnection'), 'upload', 'export'),
    hasProcesses && !isStopped && stopItem(app, cluster),
  ];
  const reset = opens('reset', setup('reset'), 'eraser', 'reset');
  const remove = opens('remove', i18n.t('cluster.remove'), 'trash', 'remove');
  const irreversible: Group = [
    isChangeable && can(cluster, 'raft') && { ...reset, danger: true },
    cluster.kind !== 'test' && { ...remove, danger: true },
  ];
  // The menu is already open when the check for keys ends, so only at the end does this entry move no other.
  const sample = app.samples.menuItems(cluster);
  return withSeparators([use, protection, settings, manage, irreversible, sample]);
}

function withSeparators(groups: readonly Group[]): MenuItem[] {
  return groups.flatMap((group, g) =>
    group
      .filter((item) => item !== false)
      .map((item, i) => (g > 0 && i === 0 ? { ...item, separated: true } : item)),
  );
}

export function toggleLeaseExpiry(app: AppState, cluster: ClusterSummary): void {
  const input = { clusterId: cluster.id, isPaused: !cluster.isLeaseExpiryPaused };
  void change(app, 'clusters.pauseLeaseExpiry', input, (result) =>
    warnOfUntold(app, cluster.id, result),
  );
}

function leaseExpiryItem(app: AppState, cluster: ClusterSummary): MenuItem {
  const isPaused = cluster.isLeaseExpiryPaused;
  const label = app.i18n.t(isPaused ? 'leaseExpiry.resume' : 'leaseExpiry.pause');
  const run = () => toggleLeaseExpiry(app, cluster);
  return { id: 'lease-expiry', label, icon: isPaused ? 'play' : 'pause', run };
}

function startItem(app: AppState, { id }: ClusterSummary): MenuItem {
  const run = () => void app.power(id, true);
  return { id: 'start', label: app.i18n.t('cluster.start'), icon: 'play', run };
}

function stopItem(app: AppState, { id, throwAway }: ClusterSummary): MenuItem {
  const label = throwAway
    ? app.i18n.messages(localClusterMessages)('stop')
    : app.i18n.t('cluster.stop');
  return { id: 'stop', label, icon: 'stop', run: () => app.requestStop(id) };
}

function protectionItems(app: AppState, cluster: ClusterSummary): MenuItem[] {
  const clusterId = cluster.id;
  const name = clusterLabel(cluster, app.i18n);
  const w = app.i18n.messages(guardMessages);
  const guard: MenuItem = ownSettings(cluster).guarded
    ? {
        id: 'unguard',
        label: w('unguard'),
        icon: 'shield',
        run: () => void change(app, 'clusters.unguard', { clusterId }, null),
      }
    : {
        id: 'guard',
        label: w('guard'),
        icon: 'shield',
        run: () => void change(app, 'clusters.guard', { clusterId }, w('made', { name })),
      };
  const source = protectionSource(cluster);
  const allowWriting: MenuItem = {
    id: 'allow-writing',
    label:
      source === null
        ? app.i18n.t('cluster.allowWriting')
        : app.i18n.messages(clusterMenuMessages)('allowWritingTo', { name: source.name }),
    icon: 'lock',
    run: () => app.openDialog('allowWriting', source?.id ?? clusterId),
  };
  // A read-only connection rejects all changes, including a change of the confirmation setting.
  if (ownSettings(cluster).readOnly) return [allowWriting];
  const input = { clusterId, readOnly: true };
  const done = app.i18n.t('cluster.madeReadOnly', { name });
  return [
    ...(cluster.readOnly ? [allowWriting] : []),
    {
      id: 'read-only',
      label: app.i18n.t('cluster.makeReadOnly'),
      icon: 'lock',
      run: () => void change(app, 'clusters.setReadOnly', input, done),
    },
    guard,
    ...distinctItems(app, cluster),
  ];
}

function distinctItems(app: AppState, cluster: ClusterSummary): MenuItem[] {
  const isDistinct = cluster.isDistinct || cluster.distinctFrom !== undefined;
  if (!cluster.sharesProtectedId && !isDistinct) return [];
  const w = app.i18n.messages(guardMessages);
  const input = { clusterId: cluster.id, isDistinct: !isDistinct };
  const key = input.isDistinct ? 'distinct' : 'shared';
  const done = w(`${key}Done`, { name: clusterLabel(cluster, app.i18n) });
  const run = () => void change(app, 'clusters.setDistinct', input, done);
  return [{ id: 'distinct', label: w(key), icon: 'shield', run }];
}

/** Makes a call and shows a toast if it fails. `done` is the toast for success, or takes the result. */
async function change<N extends CallName & Write['action']>(
  app: AppState,
  name: N,
  input: CallInput<N> & { clusterId: string },
  done: string | null | ((result: CallOutput<N>) => void),
): Promise<void> {
  await new Call().write({ action: name, clusterId: input.clusterId }, async () => {
    try {
      const result = await app.client.call(name, input);
      if (typeof done === 'function') done(result);
      else if (done !== null) app.toasts.done(done);
    } catch (error) {
      // A declined confirmation needs no message.
      const { code, outcome } = asCallError(error);
      if (code !== 'Cancelled' || outcome !== 'notApplied') throw error;
    }
  });
}

async function copyEndpoints(app: AppState, { endpoints }: ClusterSummary): Promise<void> {
  const ok = await copyText(endpoints.join(','));
  if (ok) app.toasts.done(app.i18n.t('common.copied'));
  else app.toasts.failed(app.i18n.t('common.copyFailed'));
}
