import type { MenuItem } from '#components/overlays/Menu.svelte';
import { displayShort } from '#lib/bytes.ts';
import type { AppContext, PaletteAction } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMenuMessages } from './messages.ts';
import type { ObjectMenus } from './object-menus.ts';

const NAME_CHARS = 60;

/**
 * Returns the menu of the selection for the palette or, without one, those of the open key and the cursor's folder. Each
 * item names its object. The object that a keystroke in the list would change comes first.
 */
export function objectActions(
  app: AppContext,
  model: KeysModel,
  menus: ObjectMenus,
): PaletteAction[] {
  if (model.panel !== 'list') return [];
  const { opened, selection } = model.browser;
  const { key, detail } = opened;
  const folder = model.cursorFolder;
  const offer = (items: MenuItem[], name: string): PaletteAction[] =>
    items.map(({ id, label, icon = 'right', danger = false, refusal, run }) => ({
      id: `keys.${id}`,
      label: () => label,
      detail: () => name,
      icon,
      danger,
      needsQuery: true,
      run: refusal ? () => app.toasts.failed(refusal) : run,
    }));
  // The view offers New key itself.
  const isOwn = ({ id }: MenuItem) => id !== 'folder-create';
  const selected = app.i18n.messages(keysMenuMessages)('selection');
  if (selection.count > 0) return offer(menus.ofSelection(), selected);
  const ofKey = key === null ? [] : offer(menus.ofKey(key, detail), displayShort(key, NAME_CHARS));
  const ofFolder =
    folder === null
      ? []
      : offer(menus.ofFolder(folder).filter(isOwn), displayShort(folder, NAME_CHARS));
  return model.isCursorOnFolder ? [...ofFolder, ...ofKey] : [...ofKey, ...ofFolder];
}
