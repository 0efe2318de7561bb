/** Widens a selection of keys to the deleted namespaces and definitions that they are, or disappeared with. */

import { fallbackOn } from '#base/errors.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import { failure } from '../shared/errors.ts';
import { beforeMark } from './container-deletion.ts';
import {
  DEFINITIONS,
  definitionKey,
  folderOfDefinition,
  isCustom,
  NAMESPACES,
  namespaceKey,
  pathIn,
} from './object-keys.ts';
import { below } from './readable-ranges.ts';
import { select } from './select-scope.ts';
import { type Folder, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

interface Selected extends Folder {
  key: Buffer;
}

/** A snapshot cannot show what has been deleted since, so every selected container in it gets its contents. */
export async function selectContents(
  reader: StoreReader,
  listed: Selection,
  isLive: boolean,
): Promise<Selection> {
  const objects = listed.listedKeys;
  // A container that is itself selected comes last, and so replaces its mention by an object.
  // Of several mentions the latest counts, because only that one may follow the container's mark.
  const mentioned = objects.flatMap(containersOf).sort((a, b) => a.revision - b.revision);
  const candidates = [...mentioned, ...objects.filter(isContainer)];
  const selection = new Selection(0, listed.notes);
  for (const container of new Map(candidates.map((one) => [one.key.toString(), one])).values()) {
    const isListed = listed.revisionOf(container.key) !== undefined;
    const revision = isListed
      ? await findLastIntact(reader, container, isLive)
      : await findBeforeMark(reader, container);
    if (revision !== null) await addContents(reader, selection, { ...container, revision });
  }
  if (selection.containers.length === 0) return listed;
  for (const one of objects) {
    const revision = selection.revisionOf(one.key);
    if (revision === undefined || (await wasDeletedBy(reader, one, revision)))
      selection.addKey(one, one.key);
  }
  selection.isBeforeDeletion = isLive;
  return selection;
}

/** An object that was deleted before its container is not among the container's contents. */
async function wasDeletedBy(
  reader: StoreReader,
  one: Selected,
  revision: number,
): Promise<boolean> {
  if (one.revision >= revision) return false;
  const [row] = await reader.find([one.key], revision, true);
  return row === null;
}

function isContainer({ resource }: Folder): boolean {
  return resource === NAMESPACES || resource === DEFINITIONS;
}

function containersOf({ store, resource, revision, key }: Selected): Selected[] {
  const namespace = pathIn(store, key)?.namespace;
  return [
    ...(namespace
      ? [{ store, revision, resource: NAMESPACES, key: namespaceKey(store, namespace) }]
      : []),
    ...(isCustom(resource)
      ? [{ store, revision, resource: DEFINITIONS, key: definitionKey(store, resource) }]
      : []),
  ];
}

/** Returns null unless the container is marked for deletion at its revision, and an earlier version is retained. */
async function findBeforeMark(
  reader: StoreReader,
  { key, revision }: Selected,
): Promise<number | null> {
  const before = await beforeMark(reader, key, revision).catch(fallbackOn('Compacted', null));
  return before === revision ? null : before;
}

/** Returns the last revision before a container's deletion began, or null if it has not been deleted. Throws Compacted. */
async function findLastIntact(
  reader: StoreReader,
  { key, revision }: Selected,
  isLive: boolean,
): Promise<number | null> {
  const now = await reader.currentRevision(key);
  const deletedAt = await reader.findDeletionAfter(key, revision, now);
  const before = await beforeMark(reader, key, deletedAt === null ? now : deletedAt - 1).catch(
    fallbackOn('Compacted', null),
  );
  if (before !== null) return before === now && isLive ? null : before;
  const message = kubernetesMessage('contentsCompacted', { name: nameIn(key) });
  throw failure('Compacted', message, kubernetesMessage('contentsCompactedHint'));
}

async function addContents(
  reader: StoreReader,
  selection: Selection,
  container: Selected,
): Promise<void> {
  const { store, resource, revision, key } = container;
  const name = nameIn(key);
  selection.containers.push(name);
  if (resource === NAMESPACES) {
    const scope = { kind: 'objects', store, namespace: name } as const;
    selection.addAll(await select(reader, [store], { scope, revision, deleted: false }));
    return;
  }
  const folder = { store, revision, resource: folderOfDefinition(name) };
  for (const range of await reader.readable(below(`${store}${folder.resource}/`)))
    selection.addRange(folder, range);
  selection.addDefinition(container, key);
}

function nameIn(key: Buffer): string {
  return key.subarray(key.lastIndexOf('/') + 1).toString();
}
