/** Finds the folder that an entry belongs to. Keys and folders are strings with one character per byte. */
import { foldersOfName } from '#common/keys/folders.ts';
import type { HistoryEntry, HistoryFilter } from '#contract/history/history.ts';
import type { KubernetesStore } from '#contract/kubernetes/store.ts';
import type { UserAccess } from '#lib/access.svelte.ts';

export interface FolderScope {
  filter: HistoryFilter;
  access: Pick<UserAccess, 'canReadPrefix'>;
  kubernetes(): KubernetesStore | undefined;
}

export function nameOf(key: Uint8Array): string {
  return key.reduce((name, byte) => name + String.fromCharCode(byte), '');
}

export function bytesOf(name: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(name, (character) => character.charCodeAt(0));
}

/**
 * Returns the folders that contain all keys of an entry, outermost first. They are readable and within the user's
 * prefix, which counts as a folder too. An entire Kubernetes store is not a folder, so nothing proposes to restore it.
 */
export function foldersOfEntry(
  { changes: [first], prefix }: HistoryEntry,
  { filter, access, kubernetes }: FolderScope,
): string[] {
  if (first === undefined || filter.isKey) return [];
  const inner = foldersOfName(nameOf(first.key)).filter(
    ({ length }) => length > filter.prefix.length && length <= (prefix ?? first.key).length,
  );
  const folders = filter.prefix.length > 1 ? [nameOf(filter.prefix), ...inner] : inner;
  const hasStore = (folder: string) => kubernetes()?.prefixes.some((one) => one.startsWith(folder));
  return folders.filter((folder) => access.canReadPrefix(bytesOf(folder)) && !hasStore(folder));
}
