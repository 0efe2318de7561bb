/** The native menus as plain data, in the format of Electron's menu templates. */

import type { AppCommand } from '#contract/app/app.ts';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { severityOf } from './badge.ts';
import { findingLabel, healthLabel, type NativeMessages } from './messages.ts';

export type Role =
  | 'close'
  | 'copy'
  | 'cut'
  | 'front'
  | 'help'
  | 'hide'
  | 'hideOthers'
  | 'minimize'
  | 'paste'
  | 'quit'
  | 'redo'
  | 'reload'
  | 'resetZoom'
  | 'selectAll'
  | 'services'
  | 'toggleDevTools'
  | 'togglefullscreen'
  | 'undo'
  | 'unhide'
  | 'window'
  | 'zoom'
  | 'zoomIn'
  | 'zoomOut';

export interface MenuItem {
  label?: string;
  role?: Role;
  type?: 'separator';
  accelerator?: string;
  /** False if the renderer handles the shortcut, which would otherwise fire twice. */
  registerAccelerator?: boolean;
  enabled?: boolean;
  submenu?: MenuItem[];
  click?: () => void;
}

export interface MenuOptions {
  messages: NativeMessages;
  isMac: boolean;
  isPackaged: boolean;
  command(command: AppCommand): void;
  openManual(): void;
  openDocs(): void;
}

export const SEPARATOR: MenuItem = { type: 'separator' };

export function appMenu(options: MenuOptions): MenuItem[] {
  const { messages, isMac, isPackaged } = options;
  const role = (name: Role, label: string): MenuItem => ({ role: name, label });
  const command = (name: SimpleCommand, label: string): MenuItem => ({
    label,
    ...shortcutOf(name),
    click: () => options.command({ name }),
  });
  const settings = command('settings', messages.settings);
  const about = command('about', messages.about);
  const quit = role('quit', messages.quit);
  const own: MenuItem = {
    label: 'Raftdeck',
    submenu: [
      ...[about, SEPARATOR, settings, SEPARATOR, role('services', messages.services), SEPARATOR],
      ...[role('hide', messages.hide), role('hideOthers', messages.hideOthers)],
      ...[role('unhide', messages.unhide), SEPARATOR, quit],
    ],
  };
  const file = [
    command('addCluster', messages.addCluster),
    command('openSnapshot', messages.openSnapshot),
  ];
  return [
    ...(isMac ? [own] : []),
    {
      label: messages.file,
      // The role `close` has the shortcut Ctrl+W, and outside macOS, closing the window quits and stops the clusters.
      submenu: isMac
        ? [...file, role('close', messages.close)]
        : [...file, SEPARATOR, settings, SEPARATOR, quit],
    },
    {
      label: messages.edit,
      submenu: [
        ...[role('undo', messages.undo), role('redo', messages.redo), SEPARATOR],
        ...[role('cut', messages.cut), role('copy', messages.copy), role('paste', messages.paste)],
        ...[role('selectAll', messages.selectAll), SEPARATOR, command('find', messages.find)],
      ],
    },
    {
      label: messages.view,
      submenu: [
        ...[command('palette', messages.palette), SEPARATOR, role('reload', messages.reload)],
        ...(isPackaged ? [] : [role('toggleDevTools', messages.tools)]),
        ...[SEPARATOR, role('resetZoom', messages.zoomReset), role('zoomIn', messages.zoomIn)],
        ...[role('zoomOut', messages.zoomOut), SEPARATOR],
        role('togglefullscreen', messages.fullscreen),
      ],
    },
    {
      // macOS uses these roles to list the windows and to add its menu search.
      ...role('window', messages.window),
      submenu: [
        role('minimize', messages.minimize),
        ...(isMac ? [role('zoom', messages.zoom), SEPARATOR, role('front', messages.toFront)] : []),
      ],
    },
    {
      ...role('help', messages.help),
      submenu: [
        { label: messages.manual, click: () => options.openManual() },
        command('shortcuts', messages.shortcuts),
        { label: messages.etcdDocs, click: () => options.openDocs() },
        ...[SEPARATOR, command('diagnostics', messages.diagnostics)],
        ...(isMac ? [] : [about]),
      ],
    },
  ];
}

type TrayCluster = Pick<
  ClusterSummary,
  'id' | 'name' | 'kind' | 'engine' | 'health' | 'isLeaderUnknown' | 'findings' | 'readOnly'
>;

export interface TrayOptions {
  messages: NativeMessages;
  clusters: readonly TrayCluster[];
  show(): void;
  showCluster(id: string): void;
  start(id: string): void;
  stop(id: string): void;
  quit(): void;
}

/** Lists the local clusters, and the remote ones that the badge counts. */
export function trayMenu(options: TrayOptions): MenuItem[] {
  const { messages, clusters } = options;
  const locals = clusters.filter((cluster) => can(cluster, 'processes'));
  const troubled = clusters.filter((one) => !can(one, 'processes') && severityOf(one) !== null);
  return [
    { label: messages.show, click: () => options.show() },
    SEPARATOR,
    ...(locals.length === 0 ? [{ label: messages.allDown, enabled: false }] : []),
    ...[...locals, ...troubled].map((cluster) => trayItem(cluster, options)),
    SEPARATOR,
    { label: messages.quit, click: () => options.quit() },
  ];
}

function trayItem(cluster: TrayCluster, options: TrayOptions): MenuItem {
  const { messages } = options;
  const { id, name, health, readOnly, findings = [] } = cluster;
  const causes = findings.map((one) => ({ label: findingLabel(messages, one), enabled: false }));
  const power: MenuItem =
    health === 'stopped'
      ? { label: messages.start, click: () => options.start(id) }
      : { label: messages.stop, enabled: !readOnly, click: () => options.stop(id) };
  return {
    label: `${name}: ${healthLabel(messages, cluster)}`,
    submenu: [
      { label: messages.showCluster, click: () => options.showCluster(id) },
      ...(can(cluster, 'processes') ? [power] : []),
      ...(causes.length === 0 ? [] : [SEPARATOR, ...causes]),
    ],
  };
}

type SimpleCommand = Exclude<AppCommand['name'], 'cluster' | 'stopCluster' | 'showSnapshot'>;

function shortcutOf(name: SimpleCommand): Pick<MenuItem, 'accelerator' | 'registerAccelerator'> {
  if (!Object.hasOwn(APP_SHORTCUTS, name)) return {};
  const keys = APP_SHORTCUTS[name as keyof typeof APP_SHORTCUTS];
  return { accelerator: toAccelerator(keys), registerAccelerator: false };
}

/** Converts "mod+k" to Electron's "CmdOrCtrl+K". */
export function toAccelerator(keys: string): string {
  return keys
    .split('+')
    .map((key) => (key === 'mod' ? 'CmdOrCtrl' : key.charAt(0).toUpperCase() + key.slice(1)))
    .join('+');
}
