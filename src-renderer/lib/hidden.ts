/** What the user has hidden from a live list, in Watch, History and Clients. */
import { foldersOf } from '#common/changes/busy-places.ts';
import type { HiddenKeys } from '#common/clients/spans.ts';
import { displayBytes, displayShort, typedBytes } from './bytes.ts';

/** A client by its name or ID, a method, a key or a prefix. Bytes are written with `displayBytes`. */
export interface Hidden {
  kind: 'client' | 'method' | 'key' | 'prefix';
  value: string;
  label: string;
}

/** The most that a request filter accepts. Beyond this, the oldest is shown again. */
const MAX_HIDDEN = 100;
const MAX_OFFERED_FOLDERS = 5;
const MAX_LABEL_CHARS = 80;

export function addHidden(all: readonly Hidden[], one: Hidden): readonly Hidden[] {
  return [...removeHidden(all, one), one].slice(-MAX_HIDDEN);
}

export function removeHidden(all: readonly Hidden[], one: Hidden): readonly Hidden[] {
  return all.filter(({ kind, value }) => kind !== one.kind || value !== one.value);
}

export function listHidden(all: readonly Hidden[], kind: Hidden['kind']): string[] {
  return all.flatMap((one) => (one.kind === kind ? one.value : []));
}

export function toHiddenKeys(all: readonly Hidden[]): HiddenKeys {
  return {
    hiddenKeys: listHidden(all, 'key').map(typedBytes),
    hiddenPrefixes: listHidden(all, 'prefix').map(typedBytes),
  };
}

/** Returns the key or prefix itself, and then its folders from the innermost. */
export function offerToHide(key: Uint8Array, kind: 'key' | 'prefix' = 'key'): Hidden[] {
  if (key.length === 0) return [];
  const folders = foldersOf(key).slice(-MAX_OFFERED_FOLDERS).reverse();
  return [describeHidden(key, kind), ...folders.map((folder) => describeHidden(folder, 'prefix'))];
}

export function describeHidden(bytes: Uint8Array, kind: 'key' | 'prefix'): Hidden {
  const label = displayShort(bytes, MAX_LABEL_CHARS) + (kind === 'prefix' ? '*' : '');
  return { kind, value: displayBytes(bytes), label };
}
