/** The native menus as plain data, which Electron takes as they are. */
import type { AppCommand } from '../../contract/app/app.ts';
import { APP_SHORTCUTS } from '../../contract/app/shared.ts';
import type { ClusterSummary } from '../../contract/clusters/summary.ts';
import { healthWord, type NativeMessages } from './messages.ts';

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
  /** false: the page listens for it, and would hear it twice. */
  registerAccelerator?: boolean;
  enabled?: boolean;
  submenu?: MenuItem[];
  click?: () => void;
}

export interface MenuOptions {
  words: NativeMessages;
  isMac: boolean;
  isPackaged: boolean;
  command(command: AppCommand): void;
  openDocs(): void;
}

export const SEPARATOR: MenuItem = { type: 'separator' };

export function appMenu(options: MenuOptions): MenuItem[] {
  const { words, isMac, isPackaged } = options;
  const role = (name: Role, label: string): MenuItem => ({ role: name, label });
  const command = (name: SimpleCommand, label: string): MenuItem => ({
    label,
    ...shortcutOf(name),
    click: () => options.command({ name }),
  });
  const settings = command('settings', words.settings);
  const about = command('about', words.about);
  const quit = role('quit', words.quit);
  const own: MenuItem = {
    label: 'Raftdeck',
    submenu: [
      ...[about, SEPARATOR, settings, SEPARATOR, role('services', words.services), SEPARATOR],
      ...[role('hide', words.hide), role('hideOthers', words.hideOthers)],
      ...[role('unhide', words.unhide), SEPARATOR, quit],
    ],
  };
  const file = [command('addCluster', words.addCluster), role('close', words.close)];
  return [
    ...(isMac ? [own] : []),
    {
      label: words.file,
      submenu: isMac ? file : [...file, SEPARATOR, settings, SEPARATOR, quit],
    },
    {
      label: words.edit,
      submenu: [
        ...[role('undo', words.undo), role('redo', words.redo), SEPARATOR],
        ...[role('cut', words.cut), role('copy', words.copy), role('paste', words.paste)],
        ...[role('selectAll', words.selectAll), SEPARATOR, command('find', words.find)],
      ],
    },
    {
      label: words.view,
      submenu: [
        ...[command('palette', words.palette), SEPARATOR, role('reload', words.reload)],
        ...(isPackaged ? [] : [role('toggleDevTools', words.tools)]),
        ...[SEPARATOR, role('resetZoom', words.zoomReset), role('zoomIn', words.zoomIn)],
        ...[role('zoomOut', words.zoomOut), SEPARATOR],
        role('togglefullscreen', words.fullscreen),
      ],
    },
    {
      // By these roles macOS lists the windows, and searches the menus.
      ...role('window', words.window),
      submenu: [
        role('minimize', words.minimize),
        ...(isMac ? [role('zoom', words.zoom), SEPARATOR, role('front', words.toFront)] : []),
      ],
    },
    {
      ...role('help', words.help),
      submenu: [
        command('shortcuts', words.shortcuts),
        { label: words.etcdDocs, click: () => options.openDocs() },
        ...[SEPARATOR, command('diagnostics', words.diagnostics)],
        ...(isMac ? [] : [about]),
      ],
    },
  ];
}

export interface TrayOptions {
  words: NativeMessages;
  clusters: readonly Pick<
    ClusterSummary,
    'id' | 'name' | 'kind' | 'health' | 'isLeaderUnknown' | 'readOnly'
  >[];
  show(): void;
  showCluster(id: string): void;
  start(id: string): void;
  stop(id: string): void;
  quit(): void;
}

export function trayMenu(options: TrayOptions): MenuItem[] {
  const { words } = options;
  const locals = options.clusters.filter((cluster) => cluster.kind === 'local');
  return [
    { label: words.show, click: () => options.show() },
    SEPARATOR,
    ...(locals.length === 0 ? [{ label: words.allDown, enabled: false }] : []),
    ...locals.map(
      ({ id, name, health, isLeaderUnknown, readOnly }): MenuItem => ({
        label: `${name}: ${healthWord(words, health, isLeaderUnknown)}`,
        submenu: [
          { label: words.showCluster, click: () => options.showCluster(id) },
          health === 'stopped'
            ? { label: words.start, click: () => options.start(id) }
            : { label: words.stop, enabled: !readOnly, click: () => options.stop(id) },
        ],
      }),
    ),
    SEPARATOR,
    { label: words.quit, click: () => options.quit() },
  ];
}

type SimpleCommand = Exclude<AppCommand['name'], 'cluster' | 'stopCluster'>;

function shortcutOf(name: SimpleCommand): Pick<MenuItem, 'accelerator' | 'registerAccelerator'> {
  if (!Object.hasOwn(APP_SHORTCUTS, name)) return {};
  const keys = APP_SHORTCUTS[name as keyof typeof APP_SHORTCUTS];
  return { accelerator: toAccelerator(keys), registerAccelerator: false };
}

/** "mod+k" as Electron writes it: "CmdOrCtrl+K". */
export function toAccelerator(keys: string): string {
  return keys
    .split('+')
    .map((key) => (key === 'mod' ? 'CmdOrCtrl' : key.charAt(0).toUpperCase() + key.slice(1)))
    .join('+');
}
