/** Stores the recently run commands, newest first, for the top of an empty palette. */
import { currentViewName } from '#lib/view.ts';

export const MAX_RECENTS = 5;
const SLOT = 'raftdeck.palette';

type Store = Pick<Storage, 'getItem' | 'setItem'>;

export function loadRecents(store: Store): string[] {
  try {
    const raw: unknown = JSON.parse(store.getItem(SLOT) ?? '[]');
    if (!Array.isArray(raw)) return [];
    const ids = raw.filter((id) => typeof id === 'string').slice(0, MAX_RECENTS);
    return ids.map((id) => id.replace(/(?<=^view-).+/, currentViewName));
  } catch {
    return [];
  }
}

/** Records a command. Keys are cluster data, so they are not recorded. */
export function addRecent(store: Store, id: string): void {
  if (id.startsWith('key-')) return;
  save(store, [id, ...loadRecents(store).filter((other) => other !== id)]);
}

export function removeRecent(store: Store, id: string): void {
  const others = loadRecents(store).filter((other) => other !== id);
  save(store, others);
}

function save(store: Store, list: readonly string[]): void {
  try {
    store.setItem(SLOT, JSON.stringify(list.slice(0, MAX_RECENTS)));
  } catch {
    // If the storage fails, only the list of recent commands is lost.
  }
}
