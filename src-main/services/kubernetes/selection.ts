/** Resolves the scope of an export to keys and revisions. */
import { compareBytes, successor } from '../../base/bytes.ts';
import type { ManifestScope } from '../../contract/kubernetes/kubernetes-store.ts';
import { storePrefixOf } from '../../contract/kubernetes/store.ts';
import { kubernetesMessage } from '../../messages/kubernetes.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { failure } from '../shared/errors.ts';
import { objectAt } from './clean-object.ts';
import {
  BUILT_IN_KINDS,
  isCustom,
  keyOf,
  NAMESPACES,
  parsePath,
  pluralOf,
  qualifiedName,
} from './object-keys.ts';
import { below, hasCode, intersect, type KeyRange } from './readable-ranges.ts';
import type { StoreReader } from './store-reader.ts';

type ObjectsScope = Extract<ManifestScope, { kind: 'objects' }>;

/** Objects of one resource that are read at one revision. */
export type Part = { store: string; resource: string; revision: number } & (
  | { range: KeyRange }
  | { keys: Buffer[] }
);

export interface Selection {
  parts: Part[];
  /** The newest revision that is read. */
  revision: number;
  isBeforeDeletion: boolean;
  /** The scope names individual keys. */
  isListed: boolean;
  /** Listed keys that are not the keys of objects. */
  strangers: Buffer[];
  has(key: Buffer): boolean;
}

/** `revision` is 0 if the user gave none. Throws NotFound, InvalidArgument and Compacted. */
export async function select(
  reader: StoreReader,
  stores: readonly string[],
  scope: ManifestScope,
  revision: number,
): Promise<Selection> {
  if (stores.length === 0) {
    throw failure('NotFound', kubernetesMessage('noStore'), kubernetesMessage('noStoreHint'));
  }
  if (scope.kind === 'keys') return selectKeys(reader, stores, scope.keys, revision);
  if (scope.kind === 'objects') return selectObjects(reader, onlyStore(stores), scope, revision);
  const all = below(scope.prefix);
  const asked = scope.rangeEnd === undefined ? all : { ...all, end: Buffer.from(scope.rangeEnd) };
  const parts: Part[] = [];
  let at = revision;
  for (const store of stores) {
    for (const inStore of intersect(below(store), asked)) {
      for (const range of await reader.readable(inStore)) {
        at ||= await reader.currentRevision(range.key);
        for (const resource of (await reader.resources(store, range, at)).keys()) {
          parts.push(
            ...partsOf(store, resource, at, intersect(range, below(`${store}${resource}/`))),
          );
        }
      }
    }
  }
  return ofRanges(parts, at, false);
}

function onlyStore(stores: readonly string[]): string {
  if (stores.length === 1) return stores[0] as string;
  const message = kubernetesMessage('severalStores', { prefixes: stores.join(', ') });
  throw failure('InvalidArgument', message, kubernetesMessage('severalStoresHint'));
}

async function selectKeys(
  reader: StoreReader,
  prefixes: readonly string[],
  listed: readonly { key: Uint8Array; revision?: number | undefined }[],
  revision: number,
): Promise<Selection> {
  const revisions = new Map(listed.map((one) => [nameOf(one.key), one.revision || revision]));
  const keys = [...revisions.keys()].map((name) => Buffer.from(name, 'latin1')).sort(compareBytes);
  await skipCompacted(reader, keys, revisions);
  const undated = keys.filter((key) => revisions.get(nameOf(key)) === 0);
  const now = undated[0] === undefined ? 0 : await reader.currentRevision(undated[0]);
  const present = await reader.find(undated, now, true);
  const deletions = await reader.deletions(undated.filter((_, i) => present[i] === null));
  const parts = new Map<string, Part & { keys: Buffer[] }>();
  const strangers: Buffer[] = [];
  for (const key of keys) {
    const store = storePrefixOf({ kubernetes: { prefixes: [...prefixes] } }, key);
    const resource = parsePath(key.toString().slice(store?.length))?.resource;
    if (store === null || resource === undefined) {
      strangers.push(key);
      continue;
    }
    const at = revisions.get(nameOf(key)) || (deletions.get(nameOf(key)) ?? now + 1) - 1;
    const id = `${at} ${store}${resource}`;
    const part = parts.get(id) ?? { store, resource, revision: at, keys: [] };
    parts.set(id, part);
    part.keys.push(key);
  }
  return {
    parts: [...parts.values()],
    revision: [...parts.values()].reduce((max, part) => Math.max(max, part.revision), revision),
    isBeforeDeletion: deletions.size === keys.length,
    isListed: true,
    strangers,
    has: (key) => revisions.has(nameOf(key)),
  };
}

/** A version that survived a compaction can be read only at the compact revision or later, not at its own. */
async function skipCompacted(
  reader: StoreReader,
  keys: readonly Buffer[],
  revisions: Map<string, number>,
): Promise<void> {
  const revisionOf = (key: Buffer): number => revisions.get(nameOf(key)) ?? 0;
  const dated = keys.filter((key) => revisionOf(key) > 0);
  if (dated[0] === undefined) return;
  const oldest = await reader.compactRevision(dated[0]);
  const compacted = dated.filter((key) => revisionOf(key) < oldest);
  for (const row of await reader.find(compacted, oldest, true)) {
    if (row !== null && row.modRevision <= revisionOf(row.key))
      revisions.set(nameOf(row.key), oldest);
  }
}

async function selectObjects(
  reader: StoreReader,
  store: string,
  { namespace, resource: wanted, name }: ObjectsScope,
  revision: number,
): Promise<Selection> {
  const ranges = await reader.readable(below(store));
  const before =
    revision === 0 && namespace !== undefined
      ? await beforeDeletion(reader, store, namespace)
      : null;
  const at =
    revision || before || (await reader.currentRevision(ranges[0]?.key ?? below(store).key));
  const present = new Map<string, Buffer>();
  for (const range of ranges) {
    for (const entry of await reader.resources(store, range, at)) present.set(...entry);
  }
  const resources =
    wanted === undefined ? [...present.keys()] : await resolve(reader, wanted, present, at);
  if (name !== undefined) {
    const keys = resources.map((resource) => ({
      key: keyOf(store, { resource, namespace: namespace ?? '', name }),
    }));
    const selection = await selectKeys(reader, [store], keys, before ?? revision);
    return { ...selection, isBeforeDeletion: selection.isBeforeDeletion || before !== null };
  }
  const readableParts = (resource: string, range: KeyRange): Part[] =>
    partsOf(
      store,
      resource,
      at,
      ranges.flatMap((readable) => intersect(readable, range)),
    );
  const folder = namespace === undefined ? '' : `${namespace}/`;
  const parts = resources.flatMap((one) => readableParts(one, below(`${store}${one}/${folder}`)));
  if (namespace !== undefined && wanted === undefined) {
    const key = namespaceKey(store, namespace);
    parts.push(...readableParts(NAMESPACES, { key, end: successor(key) }));
  }
  return ofRanges(parts, at, before !== null);
}

export function namespaceKey(store: string, name: string): Buffer {
  return keyOf(store, { resource: NAMESPACES, namespace: '', name });
}

/**
 * Returns the last revision before a namespace was marked for deletion, which is when its objects start to disappear.
 * Returns null if the namespace is active or unknown.
 */
async function beforeDeletion(
  reader: StoreReader,
  store: string,
  name: string,
): Promise<number | null> {
  const key = namespaceKey(store, name);
  let revision: number | null = null;
  if ((await reader.get(key, 0)) === null) {
    const deletedAt = (await reader.deletions([key])).get(nameOf(key));
    if (deletedAt === undefined) return null;
    revision = deletedAt - 1;
  }
  try {
    for (;;) {
      const version = await reader.get(key, revision ?? 0);
      if (!version?.object || !objectAt(version.object, 'metadata').deletionTimestamp)
        return revision;
      revision = version.row.modRevision - 1;
    }
  } catch (error) {
    if (!hasCode(error, 'Compacted')) throw error;
    const message = kubernetesMessage('deletionCompacted', { name });
    throw failure('Compacted', message, kubernetesMessage('deletionCompactedHint'));
  }
}

/** Returns the resources that a name stands for. Several groups can have a kind of the same name. */
async function resolve(
  reader: StoreReader,
  name: string,
  present: ReadonlyMap<string, Buffer>,
  revision: number,
): Promise<string[]> {
  const wanted = name.toLowerCase();
  if (present.has(name)) return [name];
  const matches = (resource: string, kind: string): boolean =>
    [resource, qualifiedName(resource), kind.toLowerCase(), pluralOf(kind)].includes(wanted);
  const builtIn = [...BUILT_IN_KINDS].find(([resource, kind]) => matches(resource, kind));
  if (builtIn !== undefined) return [builtIn[0]];
  const found: string[] = [];
  for (const [resource, key] of present) {
    const kind = BUILT_IN_KINDS.has(resource)
      ? ''
      : (await reader.get(key, revision))?.object?.kind;
    const isPlural = resource.endsWith(`/${wanted}`) && isCustom(resource);
    if (isPlural || matches(resource, String(kind ?? ''))) found.push(resource);
  }
  if (found.length > 0) return found;
  // The last object of a custom resource may have been deleted.
  const folder = wanted.includes('/') ? wanted : wanted.replace(/^([^.]+)\.(.+)$/, '$2/$1');
  if (isCustom(folder)) return [folder];
  const message = kubernetesMessage('noResource', { name, revision });
  throw failure('NotFound', message, kubernetesMessage('noResourceHint'));
}

function partsOf(store: string, resource: string, revision: number, ranges: KeyRange[]): Part[] {
  return ranges.map((range) => ({ store, resource, revision, range }));
}

function ofRanges(parts: Part[], revision: number, isBeforeDeletion: boolean): Selection {
  const contains = ({ key: first, end }: KeyRange, key: Buffer): boolean =>
    compareBytes(first, key) <= 0 && compareBytes(key, end) < 0;
  const has = (key: Buffer) => parts.some((part) => 'range' in part && contains(part.range, key));
  return { parts, revision, isBeforeDeletion, isListed: false, strangers: [], has };
}
