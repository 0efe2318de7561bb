import { Call } from '#api/call.svelte.ts';
import { ICONS, type IconName } from '#components/icons.ts';
import { MANUAL_PATH } from '#contract/app/shared.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { kindText, statusText } from '#lib/health.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';
import { KeyBookmarks } from '#views/keys/list/key-bookmarks.svelte.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterMenu } from '../clusters/cluster-menu.ts';
import { exportConnections } from '../connect/export-connections.ts';
import { connectMessages } from '../connect/messages.ts';
import { numberedSections, sectionsOf } from '../sections.ts';
import { aboutAppMessages } from '../settings/messages.ts';
import { viewEntry, viewLabel } from '../view-registry.ts';
import type { KeySearch, PaletteItem } from './palette.svelte.ts';

const MAX_RECENT_KEYS = 5;

/** Returns all items that the palette currently offers. */
export function paletteItems(app: AppState, keys: KeySearch, prefix: string): PaletteItem[] {
  return [
    ...viewActions(app),
    ...undoItems(app),
    ...clusterActions(app),
    ...keyItems(app, keys, prefix),
    ...viewItems(app),
    ...nodeItems(app, prefix),
    ...clusterItems(app),
    ...appItems(app),
  ];
}

function isIconName(name: string | undefined): name is IconName {
  return name !== undefined && Object.hasOwn(ICONS, name);
}

function viewActions(app: AppState): PaletteItem[] {
  return app.offered.map((action) => ({
    id: `action-${action.id}`,
    group: 'actions',
    label: action.label(),
    icon: isIconName(action.icon) ? action.icon : 'right',
    detail: action.detail?.() ?? '',
    ...(action.keys === undefined ? {} : { kbd: app.shortcuts.display(action.keys) }),
    danger: action.danger === true,
    needsQuery: action.needsQuery === true,
    run: action.run,
  }));
}

/** Undo is in the operations list of the Keys view. This item opens that list from the other views. */
function undoItems(app: AppState): PaletteItem[] {
  const action = 'keys.operations';
  const { cluster } = app;
  if (cluster === null || app.offered.some(({ id }) => id === action)) return [];
  const label = app.i18n.t('palette.undo');
  const run = () => app.runInView(cluster.id, 'keys', action);
  return [{ id: 'undo', group: 'actions', label, icon: 'history', detail: '', run }];
}

function clusterActions(app: AppState): PaletteItem[] {
  const { cluster } = app;
  if (cluster === null) return [];
  return clusterMenu(app, cluster).map(({ id, label, icon, danger, run }) => ({
    id: `cluster-${id}`,
    group: 'actions',
    label,
    icon: icon ?? 'right',
    danger: danger === true || id === 'stop',
    run,
    detail: clusterLabel(cluster, app.i18n),
  }));
}

/** Returns the keys that were opened last, for an empty palette. */
export function recentKeyItems(app: AppState): PaletteItem[] {
  const { cluster } = app;
  if (cluster === null) return [];
  const { recent } = new KeyBookmarks(app.workspace.of(cluster), cluster.id);
  return recent.slice(0, MAX_RECENT_KEYS).map((name) => ({
    id: `key-${name}`,
    group: 'recentKeys',
    label: name,
    icon: 'key',
    detail: '',
    mono: true,
    run: () => app.navigate('keys', { key: name }),
  }));
}

function keyItems(app: AppState, keys: KeySearch, typed: string): PaletteItem[] {
  if (app.cluster === null || typed === '') return [];
  const prefix = keys.prefix ?? typed;
  const find: PaletteItem = {
    id: 'key-find',
    group: 'keys',
    label: app.i18n.t('palette.findKeys', { text: typed }),
    icon: 'search',
    detail: '',
    run: () => app.navigate('keys', { find: typed }),
  };
  // No key has this prefix.
  if (keys.prefix !== null && keys.keys.length === 0) return [find];
  return [
    {
      id: 'key-prefix',
      group: 'keys',
      label: app.i18n.t('palette.showPrefix', { prefix }),
      icon: 'filter',
      detail: '',
      run: () => app.navigate('keys', { prefix }),
    },
    ...keys.keys.map(
      (key): PaletteItem => ({
        id: `key-${key.name}`,
        group: 'keys',
        label: key.name,
        icon: 'key',
        detail: '',
        mono: true,
        run: () => app.navigate('keys', { prefix, key: key.name }),
      }),
    ),
    find,
  ];
}

function viewItems(app: AppState): PaletteItem[] {
  const numbered = numberedSections(app.cluster);
  return sectionsOf(app.cluster).map((section) => ({
    id: `view-${section}`,
    group: 'views',
    label: app.i18n.t('palette.goTo', { view: viewLabel(app.i18n, section) }),
    icon: viewEntry(section).icon,
    // A view offers its actions only while it is open, so the detail lists them for the search.
    detail: viewEntry(section).text[app.i18n.language].detail,
    byDetail: true,
    ...(app.cluster === null || !numbered.includes(section)
      ? {}
      : { kbd: app.shortcuts.display(`mod+${numbered.indexOf(section) + 1}`) }),
    run: () => app.navigate(section),
  }));
}

/** Returns an item for each node's log, but only during a search: they would clutter the full list. */
function nodeItems(app: AppState, typed: string): PaletteItem[] {
  const { current } = app.overview;
  const hasLogs = app.cluster !== null && can(app.cluster, 'processes');
  if (typed === '' || current === null || !hasLogs) return [];
  return current.nodes.map(({ name }) => ({
    id: `node-${name}`,
    group: 'views',
    label: app.i18n.t('palette.nodeLog', { node: name }),
    icon: 'log',
    detail: '',
    run: () => app.navigate('logs', { node: name }),
  }));
}

function clusterItems(app: AppState): PaletteItem[] {
  const others = app.clusters.list.filter((cluster) => cluster.id !== app.cluster?.id);
  const t: I18n['t'] = (key, ...params) => app.i18n.t(key, ...params);
  const describe = (cluster: ClusterSummary): string => {
    const isFine = cluster.health === 'healthy' && !cluster.needsLogin;
    return [kindText(cluster, t), ...(isFine ? [] : [statusText(cluster, app.i18n)])].join(', ');
  };
  return [
    ...others.map(
      (cluster): PaletteItem => ({
        id: `switch-${cluster.id}`,
        group: 'clusters',
        label: app.i18n.t('palette.switch', { name: clusterLabel(cluster, app.i18n) }),
        icon: 'server',
        detail: describe(cluster),
        color: cluster.color,
        groupName: cluster.group,
        run: () => app.switchTo(cluster.id),
      }),
    ),
    {
      id: 'add-cluster',
      group: 'clusters',
      label: app.i18n.t('app.addCluster'),
      icon: 'plus',
      detail: '',
      run: () => app.router.navigate({ kind: 'add' }),
    },
    {
      id: 'open-snapshot',
      group: 'clusters',
      label: app.i18n.t('snapshot.open'),
      icon: 'file',
      detail: '',
      run: () => app.openSnapshot(),
    },
    {
      id: 'connect',
      group: 'clusters',
      label: app.i18n.t('add.remote'),
      icon: 'plus',
      detail: '',
      run: () => app.connectTo(''),
    },
    ...exportItems(app),
  ];
}

function exportItems(app: AppState): PaletteItem[] {
  if (app.clusters.remotes.length === 0) return [];
  const label = app.i18n.messages(connectMessages)('exportAll');
  const write = { action: 'profiles.export', clusterId: null } as const;
  const run = () => void new Call().write(write, () => exportConnections(app));
  return [
    {
      id: 'export-connections',
      group: 'clusters',
      label,
      icon: 'download',
      detail: '',
      needsQuery: true,
      run,
    },
  ];
}

function appItems(app: AppState): PaletteItem[] {
  const t = app.i18n.t.bind(app.i18n);
  const w = app.i18n.messages(aboutAppMessages);
  const { theme, language, density } = app.settings.current;
  const item = (id: string, label: string, icon: IconName, isOn: boolean, run: () => void) => ({
    id,
    group: 'app' as const,
    label,
    icon,
    detail: isOn ? '✓' : '',
    run,
  });
  const themes = [
    ['system', t('settings.themeSystem')],
    ['light', t('settings.themeLight')],
    ['dark', t('settings.themeDark')],
  ] as const;
  const languages = [
    ['en', 'English'],
    ['zh', '简体中文'],
  ] as const;
  return [
    ...themes.map(([value, word]) =>
      item(
        `theme-${value}`,
        t('palette.theme', { theme: word }),
        'settings',
        theme === value,
        () => {
          void app.settings.set({ theme: value });
        },
      ),
    ),
    ...languages.map(([value, word]) =>
      item(
        `language-${value}`,
        t('palette.language', { language: word }),
        'settings',
        language === value,
        () => {
          void app.settings.set({ language: value });
        },
      ),
    ),
    item('density', t('palette.compactRows'), 'list', density === 'compact', () => {
      void app.settings.set({ density: density === 'compact' ? 'comfortable' : 'compact' });
    }),
    item('hide-values', t('settings.hideValues'), 'shield', app.hidesValues, () => {
      app.hidesValues = !app.hidesValues;
    }),
    item('manual', t('common.manual'), 'book', false, () => {
      window.open(MANUAL_PATH, '_blank', 'noreferrer');
    }),
    item('shortcuts', t('shortcuts.title'), 'keyboard', false, () => {
      app.dialog = 'shortcuts';
    }),
    item('diagnostics', t('common.diagnostics'), 'download', false, () => app.showDiagnostics()),
    item('about', w('about'), 'info', false, () => {
      app.dialog = 'about';
    }),
    item('settings', t('settings.title'), 'settings', false, () => {
      app.dialog = 'settings';
    }),
  ];
}
