import type { UngroupedShortcut } from '#lib/commands.ts';
import { type PaletteAction, useMessages } from '#lib/context.ts';
import { keysListMessages } from './list/messages.ts';
import { keysMenuMessages } from './menus/messages.ts';
import { keysMessages } from './messages.ts';
import { keysPastMessages } from './past/messages.ts';
import { keysTransferMessages } from './transfer/messages.ts';
import { keysTxnMessages } from './txn/messages.ts';

/** The actions of the Keys view, shared by its buttons, shortcuts and palette entries. */
export interface KeysActions {
  focusSearch(): void;
  create(): void;
  refresh(): void;
  star(): void;
  past(): void;
  showDeleted(): void;
  operations(): void;
  txn(): void;
  kind(): void;
  edit(): void;
  selectAll(): void;
  exportKeys(): void;
  importKeys(): void;
  copyTo(): void;
}

/** The palette items that change keys. */
export const WRITE_ACTIONS: readonly string[] = ['keys.create', 'keys.import', 'keys.operations'];

/** An entry becomes a shortcut if it has `keys`, and a palette item if it has an `id`. */
type ActionEntry = Pick<PaletteAction, 'label' | 'run' | 'icon' | 'keys'> & { id?: string };

/** Returns the shortcuts and palette items of the view. Must be called during component initialisation. */
export function useKeysActions(actions: KeysActions): {
  shortcuts: UngroupedShortcut[];
  palette: PaletteAction[];
} {
  const w = useMessages(keysMessages);
  const menuMessages = useMessages(keysMenuMessages);
  const listMessages = useMessages(keysListMessages);
  const pastMessages = useMessages(keysPastMessages);
  const transferMessages = useMessages(keysTransferMessages);
  const txnMessages = useMessages(keysTxnMessages);
  const { create, refresh, focusSearch, past, showDeleted, exportKeys, importKeys, txn, kind } =
    actions;
  const { operations } = actions;
  const entries: ActionEntry[] = [
    { keys: '/', label: () => w('searchLabel'), run: focusSearch },
    { keys: 'n', id: 'create', icon: 'plus', label: () => w('newKey'), run: create },
    { keys: 'r', id: 'refresh', icon: 'refresh', label: () => w('refresh'), run: refresh },
    {
      id: 'select-all',
      icon: 'check',
      label: () => menuMessages('selectAll'),
      run: actions.selectAll,
    },
    { keys: 'f', id: 'find', icon: 'search', label: () => w('searchLabel'), run: focusSearch },
    { keys: 's', label: () => menuMessages('toggleStar'), run: actions.star },
    { keys: 'p', id: 'past', icon: 'history', label: () => pastMessages('open'), run: past },
    { keys: 'b', id: 'trash', icon: 'trash', label: () => w('showDeleted'), run: showDeleted },
    {
      keys: 'o',
      id: 'operations',
      icon: 'list',
      label: () => w('showOwn'),
      run: operations,
    },
    {
      id: 'export',
      icon: 'download',
      label: () => transferMessages('exportMenu'),
      run: exportKeys,
    },
    { id: 'import', icon: 'upload', label: () => transferMessages('importMenu'), run: importKeys },
    { keys: 'x', id: 'txn', icon: 'terminal', label: () => txnMessages('open'), run: txn },
    { keys: 't', id: 'kind', icon: 'tree', label: () => listMessages('toggleKind'), run: kind },
    { keys: 'e', label: () => w('edit'), run: actions.edit },
  ];
  return {
    shortcuts: entries.flatMap(({ keys, label, run }) =>
      keys === undefined ? [] : [{ keys, label, run }],
    ),
    palette: entries.flatMap(({ keys: _, id, ...entry }) =>
      id === undefined ? [] : [{ id: `keys.${id}`, ...entry }],
    ),
  };
}
