import type { MenuItem, MenuItemConstructorOptions, Menu as MenuType } from 'electron';
import { app } from './app.ts';
import { life } from './life.ts';
import { shown } from './shown.ts';
import { type Members, strict } from './strict.ts';

let applicationMenu: MenuType | null = null;

/** Click handlers for the menu roles that the tests use. */
const ROLES: Readonly<Record<string, (() => void) | undefined>> = {
  quit: () => app.quit(),
  close: () => focused()?.close(),
  reload: () => focused()?.webContents.reload(),
  minimize: () => focused()?.minimize(),
};

const focused = () => [...life.windows][0];

function item(options: MenuItemConstructorOptions | MenuItem): MenuItem {
  const { label = '', role, type, submenu, click } = options as MenuItemConstructorOptions;
  // docs/api/menu.md, "Menu.buildFromTemplate(template)"
  if (!('label' in options) && !('role' in options) && type !== 'separator') {
    throw new TypeError(
      'Invalid template for MenuItem: must have at least one of label, role or type',
    );
  }
  if (type === 'submenu' && submenu === undefined && role === undefined) {
    throw new Error('Invalid submenu');
  }
  // These are read on every item, so they must exist even when unset.
  const unset: object = { role: undefined, submenu: undefined };
  const made = strict('item', {
    ...unset,
    label,
    enabled: options.enabled ?? true,
    accelerator: options.accelerator ?? null,
    registerAccelerator: options.registerAccelerator ?? true,
    type: type ?? (submenu === undefined ? 'normal' : 'submenu'),
    ...(role && { role: role as NonNullable<MenuItem['role']> }),
    ...(submenu && { submenu: Array.isArray(submenu) ? build(submenu) : submenu }),
    click: () => {
      const run = role === undefined ? click : ROLES[role];
      if (run === undefined) throw new Error(`test/electron has no action of ${role ?? label}`);
      run(made, focused(), { triggeredByAccelerator: false });
    },
  } satisfies Members<MenuItem>) as unknown as MenuItem;
  return made;
}

function build(template: readonly (MenuItemConstructorOptions | MenuItem)[]): MenuType {
  const menu = strict('menu', {
    items: template.map(item),
    popup: () => {
      shown.popup = menu;
    },
  } satisfies Members<MenuType>) as MenuType;
  return menu;
}

/** The role `close` has the accelerator CommandOrControl+W by default. The stand-in has no other accelerators. */
export function pressCloseKey(): void {
  const items = applicationMenu?.items.flatMap(({ submenu }) => submenu?.items ?? []);
  items?.find(({ role }) => role === 'close')?.click();
}

export const Menu = strict('Menu', {
  buildFromTemplate: build,
  getApplicationMenu: () => applicationMenu,
  setApplicationMenu: (menu) => {
    applicationMenu = menu;
  },
} satisfies Members<typeof Electron.Menu>);
