<script lang="ts">
import { onMount, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import EmptyState from '#components/EmptyState.svelte';
import LoginNotice from '#components/LoginNotice.svelte';
import ToastHost from '#components/overlays/ToastHost.svelte';
import type { AppCommand } from '#contract/app/app.ts';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import { setAccess } from '#lib/access.svelte.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useShortcuts } from '#lib/commands.ts';
import { setAppContext } from '#lib/context.ts';
import { acceptFiles, refuseFiles } from '#lib/file-drop.ts';
import { leaveToInputMethod, type Shortcut } from '#lib/keyboard.ts';
import { keystrokeOf } from '#lib/keystroke.ts';
import { keepFocus } from '#lib/lost-focus.ts';
import { showsOutageNotice } from '#lib/outage.svelte.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import { createWatchResumer } from '#views/watch/watch-host.svelte.ts';
import { type AppState, NO_CLUSTER } from './app-state.svelte.ts';
import ConnectionNotice from './ConnectionNotice.svelte';
import AddCluster from './clusters/AddCluster.svelte';
import ClusterGone from './clusters/ClusterGone.svelte';
import GuardDialog from './clusters/GuardDialog.svelte';
import IdentityNotice from './clusters/IdentityNotice.svelte';
import LeftoverNotice from './clusters/LeftoverNotice.svelte';
import PluginOutputDialog from './connect/PluginOutputDialog.svelte';
import SshQuestionDialog from './connect/SshQuestionDialog.svelte';
import Dialogs from './Dialogs.svelte';
import OutageNotice from './OutageNotice.svelte';
import { enterView, forwardToFirstList, stepRegion } from './regions.ts';
import Sidebar from './Sidebar.svelte';
import SidebarDivider from './SidebarDivider.svelte';
import LoginDialog from './secrets/LoginDialog.svelte';
import SecretsDialog from './secrets/SecretsDialog.svelte';
import { numberedSections, viewOf } from './sections.ts';
import LostSnapshots from './snapshots/LostSnapshots.svelte';
import TitleBar from './TitleBar.svelte';
import ViewStack from './ViewStack.svelte';
import { viewLabel } from './view-registry.ts';

const { app }: { app: AppState } = $props();
// The state lives as long as the window. It is a prop so that tests can supply their own.
setAppContext(untrack(() => app));

const route = $derived(app.router.route);
const cluster = $derived(app.cluster);
const view = $derived(
  route.kind === 'cluster'
    ? viewOf(cluster, route.view)
    : route.kind === 'store-comparison'
      ? 'store-comparison'
      : null,
);
// The permissions outlast each view, so that the next one does not wait for them.
setAccess(() => ({ client: app.client, cluster, view }));

// Theme, density, language and title are attributes of the document, outside any component.
$effect(() => {
  const { theme, density } = app.settings.current;
  const dark = matchMedia('(prefers-color-scheme: dark)');
  const apply = () => {
    const isDark = theme === 'dark' || (theme === 'system' && dark.matches);
    document.documentElement.dataset.theme = isDark ? 'dark' : 'light';
    // The browser uses this colour for the title bar when the app has its own window.
    const color = getComputedStyle(document.documentElement).getPropertyValue('--bg-1');
    const bars = document.querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]');
    for (const bar of bars) bar.content = color;
  };
  apply();
  document.documentElement.dataset.density = density;
  dark.addEventListener('change', apply);
  return () => dark.removeEventListener('change', apply);
});
$effect(() => {
  app.i18n.language = app.language;
  document.documentElement.lang = app.language === 'zh' ? 'zh-CN' : 'en';
});
$effect(() => {
  const shown = view === null ? [] : [viewLabel(app.i18n, view)];
  const named = cluster === null ? [] : [clusterLabel(cluster, app.i18n)];
  document.title = [...shown, ...named, 'Raftdeck'].join(' – ');
});
// The overview and fault streams follow the route.
$effect(() => {
  app.followOverview();
  app.injected.followCluster(cluster);
});
$effect(() => app.rememberView());
// The home route redirects as soon as the cluster list has loaded.
$effect(() => app.redirectFromHome());
// This also runs while the window is hidden, which is when notifications matter.
$effect(() => app.trouble.update(app.clusters.list, app.settings.current.notifyTrouble));
// Streams that outlive their views are closed when their cluster is removed.
$effect(() => {
  void app.clusters.list;
  untrack(() => app.releaseRemoved());
});
// Saved watches run whichever view is open, as soon as their cluster serves.
const resumeWatches = untrack(() => createWatchResumer(app, app.client));
$effect(() => {
  if (app.workspace.isLoaded) resumeWatches(app.clusters.list);
});
// Reloads after every connection, because the main process may have been restarted.
$effect(() => {
  if (app.connection.state !== 'open') return;
  void app.loadInfo();
  void app.snapshotRestorer.run();
});

const isDesktop = $derived(app.info?.host === 'electron');
const isConnected = $derived(app.connection.state === 'open');
const storageIds = $derived(app.clusters.list.map(storageIdOf).sort().join());
// This follows the effect that releases the view state, which stores the drafts once more.
$effect(() => {
  void storageIds;
  if (isConnected && app.clusters.loaded) untrack(() => void app.leftovers.sweep());
});
$effect(() => {
  void storageIds;
  untrack(() => void app.unsaved.read(app.clusters.list));
});
// Commands come from the native menus and from `raftdeck open`.
$effect(() => {
  if (!isConnected) return;
  const onItems = (commands: readonly AppCommand[]) => {
    for (const command of commands) app.runCommand(command);
  };
  const task = new Task();
  task.follow(app.client, 'app.commands', {}, { onItems });
  return () => task.cancel();
});

const group = () => app.i18n.t('shortcuts.groupApp');
useShortcuts(group, () => [
  {
    keys: APP_SHORTCUTS.palette,
    label: () => app.i18n.t('shortcuts.palette'),
    run: () => openPalette(''),
  },
  {
    keys: APP_SHORTCUTS.shortcuts,
    label: () => app.i18n.t('shortcuts.sheet'),
    run: () => {
      app.dialog = app.dialog === 'shortcuts' ? null : 'shortcuts';
    },
  },
  {
    keys: APP_SHORTCUTS.settings,
    label: () => app.i18n.t('shortcuts.settings'),
    run: () => {
      app.dialog = 'settings';
    },
  },
  {
    keys: APP_SHORTCUTS.find,
    label: () => app.i18n.t('shortcuts.find'),
    when: () => isDesktop,
    run: () => app.find(),
  },
  {
    keys: 'f6',
    label: () => app.i18n.t('shortcuts.nextRegion'),
    inFields: true,
    run: () => stepRegion(document, 1),
  },
  {
    keys: 'shift+f6',
    label: () => app.i18n.t('shortcuts.previousRegion'),
    inFields: true,
    run: () => stepRegion(document, -1),
  },
  ...numberedSections(cluster).map((section, index) => ({
    keys: `mod+${index + 1}`,
    label: () => app.i18n.t('shortcuts.view', { view: viewLabel(app.i18n, section) }),
    run: () => {
      app.navigate(section);
      enterView(document);
    },
  })),
]);

/** The shortcut for one of these dialogs also works while another of them is open. */
const SWITCHABLE_DIALOGS = ['palette', 'shortcuts', 'settings'] as const;
const opensOne = ({ keys }: Shortcut) =>
  SWITCHABLE_DIALOGS.some((name) => APP_SHORTCUTS[name] === keys);

function onkeydown(event: KeyboardEvent): void {
  const isChord = keystrokeOf(event, app.isMac).mod;
  // An open dialog disables the other shortcuts, and suppresses the browser's default action for them.
  if (document.querySelector('dialog[open]') !== null) {
    const isSwitchable = SWITCHABLE_DIALOGS.some((name) => name === app.dialog);
    const isDone = isSwitchable && app.shortcuts.handle(event, opensOne);
    if (!isDone && isChord && app.shortcuts.find(event) !== undefined) event.preventDefault();
    return;
  }
  // An open menu disables single-key shortcuts, so that Esc closes only the menu.
  if (!isChord && document.querySelector('[popover]:popover-open') !== null) return;
  if (forwardToFirstList(event)) {
    event.preventDefault();
    return;
  }
  app.shortcuts.handle(event);
}

/** A dropped file is opened as a snapshot, unless a view takes it or another dialog is open. */
function takesFiles(event: DragEvent): boolean {
  if (event.defaultPrevented) return false;
  return app.dialog === 'snapshot' || document.querySelector('dialog[open]') === null;
}

function ondragover(event: DragEvent): void {
  if (takesFiles(event)) acceptFiles(event);
  else refuseFiles(event);
}

function ondrop(event: DragEvent): void {
  const file = event.dataTransfer?.files[0];
  if (file === undefined || !takesFiles(event)) return;
  event.preventDefault();
  // The open dialog may be waiting for a backup of a certain cluster.
  if (app.dialog === 'snapshot') void app.snapshotOpener.openFile(file);
  else app.openSnapshot(file);
}

function openPalette(query: string): void {
  app.paletteQuery = query;
  app.dialog = app.dialog === 'palette' ? null : 'palette';
}

onMount(() => {
  const clock = setInterval(() => {
    // A hidden window needs neither the clock nor the connection check.
    if (document.hidden) return;
    app.clockMs = Date.now();
    app.connection.tick();
  }, 1_000);
  return () => {
    clearInterval(clock);
    app.dispose();
  };
});
</script>

<svelte:window onstorage={app.workspace.invalidate} {onkeydown} onkeydowncapture={leaveToInputMethod} {ondragover} {ondrop} />

<div class="app" {@attach keepFocus} data-connection={app.connection.state}>
  <TitleBar {app} onjump={() => openPalette('')} />
  <Sidebar {app} />
  <aside class="resize" aria-label={app.i18n.t('app.sidebarWidth')}><SidebarDivider {app} /></aside>
  <main class="main fill-column" tabindex="-1" aria-label={view === null ? undefined : viewLabel(app.i18n, view)} aria-busy={app.connection.state !== 'open'}>
    {#if app.connection.lostSinceMs !== null}
      <ConnectionNotice {app} />
    {/if}
    <LostSnapshots {app} />
    <LeftoverNotice leftovers={app.leftovers} />
    {#if cluster !== null && route.kind === 'cluster'}
      <IdentityNotice {app} {cluster} />
      {#if view !== 'users'}<LoginNotice {cluster} text={app.i18n.t('app.staleText')} />{/if}
      {#if app.connection.lostSinceMs === null && showsOutageNotice(cluster, view)}
        <OutageNotice {cluster} overview={app.overview.current} client={app.client} />
      {/if}
    {/if}
    <div class="view-place grow fill-height" class:above-toast={app.toasts.current !== null}>
      {#if route.kind === 'add'}
        <AddCluster {app} />
      {:else if route.kind === 'connect'}
        <!-- Loaded on demand, because it includes a YAML parser. -->
        {#await import('./connect/ConnectPage.svelte') then { default: ConnectPage }}
          {#key route}<ConnectPage {app} clusterId={route.clusterId} copyOf={route.copyOf} />{/key}
        {:catch error}
          <EmptyState title={app.i18n.t('app.viewFailed')} text={errorText(error)} />
        {/await}
      {:else if view !== null && (cluster !== null || route.kind === 'store-comparison')}
        <!-- Views read the workspace when they are created. -->
        {#if app.workspace.isLoaded}
          {#key `${cluster === null ? '' : storageIdOf(cluster)}/${cluster?.databaseUrl ?? ''}`}
            <ViewStack
              {app}
              {cluster}
              {view}
              params={route.kind === 'cluster' ? route.params : app.router.paramsOf(NO_CLUSTER, view)}
            />
          {/key}
        {/if}
      {:else if app.clusters.loaded && app.snapshotRestorer.isRunning}
        <p class="connecting dim" role="status">{app.i18n.t('app.loadingView')}</p>
      {:else if route.kind === 'cluster' && app.clusters.loaded}
        <ClusterGone {app} />
      {:else if app.connection.state === 'connecting' && !app.clusters.loaded}
        <p class="connecting dim" role="status">{app.i18n.t('connecting.title')}</p>
      {/if}
    </div>
    <ToastHost />
  </main>
</div>

<Dialogs {app} />
<LoginDialog {app} hasOwnForm={view === 'users'} />
<SecretsDialog {app} />
<SshQuestionDialog {app} />
<PluginOutputDialog client={app.client} />
<!-- Comes last, so that it appears above the dialog that started the action. -->
<GuardDialog {app} />

<style>
  .app {
    display: grid;
    height: 100vh;
    grid-template: var(--h-title) minmax(0, 1fr) / var(--w-sidebar) minmax(0, 1fr);
    grid-template-areas:
      'title title'
      'sidebar main';
  }
  /* It spans the window, because the divider's position is a share of its parent's width. */
  .resize {
    position: absolute;
    inset: var(--h-title) 0 0;
    pointer-events: none;
  }
  .resize > :global(*) {
    pointer-events: auto;
  }
  .main {
    position: relative;
    grid-area: main;
    container: pane / inline-size;
    overflow: hidden;
  }
  .above-toast {
    --h-open-toast: var(--h-toast);
  }
  .connecting {
    padding: var(--s-6) var(--gutter);
    /* The delay hides the message when the connection is fast. */
    animation: late var(--t-max) step-end;
  }
  @keyframes late {
    from {
      opacity: 0;
    }
  }
</style>
