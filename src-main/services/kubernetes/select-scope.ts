/** Resolves the scope of an export to keys and revisions, and accounts for the deleted objects in it. */
import type { KeyRange } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import { failure } from '../shared/errors.ts';
import { isFinished } from './clean-object.ts';
import { type ContainerDeletion, containerDeletion, findMarked } from './container-deletion.ts';
import { foreignObjects } from './foreign-objects.ts';
import { hasKnownController, isGenerated } from './generated.ts';
import {
  DEFINITIONS,
  definitionKey,
  folderOfDefinition,
  INTERNAL_RESOURCES,
  isCustom,
  keyOf,
  NAMESPACES,
  namespaceKey,
  pathIn,
  withCompanion,
} from './object-keys.ts';
import { below, intersect, only } from './readable-ranges.ts';
import { resolveResource, type Sample } from './resource-names.ts';
import { selectKeys } from './select-keys.ts';
import { type Folder, Selection } from './selection.ts';
import type { Deletions, StoreReader } from './store-reader.ts';
import { noteTerminating } from './terminating.ts';

interface Request {
  scope: ManifestScope;
  /** 0 if the user gave none. */
  revision: number;
  deleted: boolean;
  /** Exports the current objects even if searching for deleted ones would be expensive. */
  skipsExpensive?: boolean;
  /** Adds a deleted definition to its objects. */
  withContents?: boolean | undefined;
}

interface Filter extends Omit<Request, 'scope'> {
  stores: readonly string[];
  range: KeyRange;
  namespace?: string | undefined;
  resource?: string | undefined;
  name?: string | undefined;
}

/** `known` has the prefixes of all detected stores. Throws NotFound, InvalidArgument and Compacted. */
export async function select(
  reader: StoreReader,
  known: readonly string[],
  { scope, ...request }: Request,
): Promise<Selection> {
  const named = scope.kind === 'objects' ? scope.store?.replace(/\/?$/, '/') : undefined;
  const chosen = named === undefined ? known : [named];
  if (chosen.length === 0) {
    throw failure('NotFound', kubernetesMessage('noStore'), kubernetesMessage('noStoreHint'));
  }
  const stores = [...new Set(chosen.flatMap(withCompanion))];
  if (scope.kind === 'keys') return selectKeys(reader, stores, scope.keys, request.revision);
  if (scope.kind === 'objects' && chosen.length > 1) {
    const message = kubernetesMessage('severalStores', { prefixes: chosen.join(', ') });
    throw failure('InvalidArgument', message, kubernetesMessage('severalStoresHint'));
  }
  const range = below(scope.kind === 'prefix' ? scope.prefix : '');
  if (scope.kind === 'prefix' && scope.rangeEnd) range.end = Buffer.from(scope.rangeEnd);
  const filter: Filter = { ...scope, ...request, stores, range };
  const selection = await new ScopeSelector(reader, filter).select();
  const { namespace, resource } = filter;
  if (resource !== undefined) return selection;
  const all = [...stores, ...known.flatMap(withCompanion)];
  // Without a namespace or a prefix, the scope is the store itself.
  const searched = scope.kind === 'prefix' ? range : below(namespace ? '/' : (stores[0] as string));
  const search = { stores: all, range: searched, namespace, revision: selection.revision };
  for await (const key of foreignObjects(reader, search))
    selection.notes.add('skippedForeign', key.toString());
  return selection;
}

class ScopeSelector {
  readonly #reader: StoreReader;
  readonly #filter: Filter;
  readonly #readable: { store: string; range: KeyRange }[] = [];
  /** The folders that the filter's resource stands for, or null for all. */
  #resources: string[] | null = null;
  /** The error of a replay that was refused as expensive. It is thrown only if the export needs that replay. */
  #refusal: unknown = null;
  /** False if a search without a replay may have missed a deletion that would change the selection. */
  #isExact = true;

  constructor(reader: StoreReader, filter: Filter) {
    this.#reader = reader;
    this.#filter = filter;
  }

  async select(): Promise<Selection> {
    const { revision, deleted } = this.#filter;
    const ranges = await this.#findReadable();
    if (ranges[0] === undefined) return new Selection(revision);
    const now = revision || (await this.#reader.currentRevision(ranges[0].key));
    const deletions = await this.#findDeletions(revision === 0 || deleted ? ranges : [], now);
    const past = this.#lastVersions(deletions);
    const current = await this.#samples(now);
    await this.#resolve(
      [...past, ...current, ...(await this.#samplesBeforeDeletion(deletions, now))],
      now,
    );
    const containers = revision === 0 ? await this.#containers(deletions, now) : [];
    const at = Math.min(
      now,
      ...containers.map((one) => (one.isRecreated ? now : (one.before ?? now))),
    );

    const selection = new Selection(at);
    selection.isBeforeDeletion = at < now;
    for (const folder of at === now ? current : await this.#samples(at)) {
      for (const range of this.#rangesOf(folder)) selection.addRange(folder, range);
    }
    this.#isExact &&= containers.every(({ isLast, isRecreated }) => isLast || isRecreated);
    if (this.#refusal !== null) await this.#continueWithoutReplay(selection, containers, now);
    if (!this.#isExact) selection.notes.add('skippedLaterDeletion');
    if (this.#filter.withContents) this.#addDeletedDefinition(selection, containers);
    const missing = await this.#missingAt(at, past);
    const result = await this.#accountFor(missing, selection, containers);
    if (this.#filter.name === undefined) await this.#noteTerminating(result, at);
    return result;
  }

  /** Adds the missing objects to a selection, or notes that they are skipped. */
  async #accountFor(
    missing: readonly Sample[],
    selection: Selection,
    containers: readonly ContainerDeletion[],
  ): Promise<Selection> {
    const { deleted } = this.#filter;
    if (missing.length > 0 && (await this.#isEmpty(selection))) {
      const onlyDeleted = new Selection(0);
      onlyDeleted.isBeforeDeletion = true;
      return this.#addDeleted(onlyDeleted, missing);
    }
    for (const one of containers.filter(({ isRecreated }) => isRecreated)) {
      const id = !deleted && (await this.#hasLost(one, missing)) ? 'skippedRecreated' : 'recreated';
      selection.notes.add(id, one.key.toString(), `deleted at revision ${one.end}`);
      selection.earlierRevision ??= one.before ?? undefined;
    }
    if (deleted) return this.#addDeleted(selection, missing);
    for (const one of missing) {
      selection.notes.add('skippedDeleted', one.key.toString(), `last at revision ${one.revision}`);
    }
    return selection;
  }

  async #findDeletions(ranges: readonly KeyRange[], now: number): Promise<Deletions> {
    try {
      return await this.#reader.deletions(ranges, now);
    } catch (error) {
      if (!hasCode(error, 'Expensive') || this.#filter.deleted) throw error;
      this.#refusal = error;
      this.#reader.isHistoryPartial = true;
      return new Map();
    }
  }

  /** The state before a container's deletion is complete without a replay. Any other may lack deleted objects. */
  async #continueWithoutReplay(
    selection: Selection,
    containers: readonly ContainerDeletion[],
    now: number,
  ): Promise<void> {
    const isComplete = selection.isBeforeDeletion && this.#isExact;
    const { skipsExpensive } = this.#filter;
    if (!isComplete && !skipsExpensive) throw this.#refusal;
    if ((await this.#isEmpty(selection)) && !(await this.#isUnknownNamespace(now)))
      throw this.#refusal;
    this.#reader.isHistoryPartial = !selection.isBeforeDeletion;
    if (containers.some(({ isRecreated }) => isRecreated)) selection.notes.add('skippedUnsearched');
  }

  /** Returns whether the selected namespace exists at no retained revision, as after a typing error. */
  async #isUnknownNamespace(now: number): Promise<boolean> {
    const { namespace: key } = this.#containerKeys();
    if (key === null || (await this.#reader.get(key, now)) !== null) return false;
    const { revision, isExact } = await this.#reader.findLastDeletion(key, new Map(), now);
    return revision === null && isExact;
  }

  /** Without a replay, a kind whose objects are all gone is known only from before the deletion of their container. */
  async #samplesBeforeDeletion(deletions: Deletions, now: number): Promise<Sample[]> {
    const { resource } = this.#filter;
    if (this.#refusal === null || resource === undefined) return [];
    for (const key of Object.values(this.#containerKeys([folderOfDefinition(resource)]))) {
      const deletion = key && (await containerDeletion(this.#reader, key, deletions, now));
      if (deletion?.before) return this.#samples(deletion.before);
    }
    return [];
  }

  /** Returns the kinds whose definition is being deleted or is gone. A short name does not reveal that key. */
  async #samplesOfDeletedDefinitions(now: number): Promise<Sample[]> {
    const [store = ''] = this.#filter.stores;
    const definitions: { key: Buffer; revision: number }[] = [];
    for (const range of await this.#reader.readableOutside(below(`${store}${DEFINITIONS}/`))) {
      for (const key of await findMarked(this.#reader, range, now))
        definitions.push({ key, revision: now });
      if (this.#refusal === null) continue;
      const { found, isExact } = await this.#reader.findDeleted(range, now);
      definitions.push(...found);
      this.#isExact &&= isExact;
    }
    return definitions.map(({ key, revision }) => {
      const resource = folderOfDefinition(pathIn(store, key)?.name ?? '');
      return { store, resource, revision, key: Buffer.from(`${store}${resource}/`) };
    });
  }

  #addDeletedDefinition(selection: Selection, containers: readonly ContainerDeletion[]): void {
    const { definition } = this.#containerKeys();
    const deletion = containers.find(({ key }) => definition?.equals(key));
    if (!deletion?.before || deletion.isRecreated) return;
    selection.addDefinition(
      { store: this.#filter.stores[0] ?? '', revision: deletion.before },
      deletion.key,
    );
  }

  #noteTerminating(selection: Selection, at: number): Promise<void> {
    const { stores, range, namespace, revision } = this.#filter;
    const [store = ''] = stores;
    // A prefix names the resource and the namespace that all its keys share.
    const isPrefix = below(range.key).end.equals(range.end);
    const shared = isPrefix ? pathIn(store, Buffer.from(`${range.key}*`)) : null;
    const scope = {
      store,
      namespace: namespace ?? (shared?.namespace || undefined),
      resources: this.#resources ?? (shared && [shared.resource]),
      // Otherwise the deleted objects are listed from the history.
      checksAll: revision > 0,
      rangesAt: async (before: number) =>
        (await this.#samples(before))
          .filter((folder) => shared !== null || !this.#isRoutine(folder))
          .flatMap((folder) => this.#rangesOf(folder).map((one) => ({ ...folder, range: one }))),
    };
    return noteTerminating(this.#reader, selection, scope, at);
  }

  /** Returns whether the objects of a resource expire all the time, and were not requested. */
  #isRoutine({ resource }: Folder): boolean {
    return this.#resources === null && (resource === 'events' || INTERNAL_RESOURCES.has(resource));
  }

  #addDeleted(selection: Selection, versions: readonly Sample[]): Selection {
    for (const one of versions) selection.addKey(one, one.key);
    if (this.#reader.isHistoryPartial) selection.notes.add('skippedUnsearched');
    return selection;
  }

  async #findReadable(): Promise<KeyRange[]> {
    for (const store of this.#filter.stores) {
      for (const inStore of intersect(below(store), this.#filter.range)) {
        for (const range of await this.#reader.readable(inStore))
          this.#readable.push({ store, range });
      }
    }
    return this.#readable.map(({ range }) => range);
  }

  /** Returns each resource that has objects at a revision. */
  async #samples(revision: number): Promise<Sample[]> {
    const samples: Sample[] = [];
    for (const { store, range } of this.#readable) {
      for (const [resource, key] of await this.#reader.resources(store, range, revision)) {
        samples.push({ store, resource, revision, key });
      }
    }
    return onePerResource(samples);
  }

  #lastVersions(deletions: Deletions): Sample[] {
    return [...deletions.values()].flatMap(({ key, revision }) =>
      this.#filter.stores.flatMap((store) => {
        const path = pathIn(store, key);
        return path === null
          ? []
          : [{ store, resource: path.resource, revision: revision - 1, key }];
      }),
    );
  }

  async #resolve(samples: readonly Sample[], revision: number): Promise<void> {
    for (const name of this.#filter.resource?.split(',') ?? []) {
      const resolve = (among: readonly Sample[]) => resolveResource(this.#reader, name, among);
      let found = await resolve(onePerResource(samples));
      if (found.length === 0)
        found = await resolve(await this.#samplesOfDeletedDefinitions(revision));
      if (found.length === 0) {
        const message = kubernetesMessage('noResource', { name, revision });
        throw this.#refusal ?? failure('NotFound', message, kubernetesMessage('noResourceHint'));
      }
      this.#resources = [...(this.#resources ?? []), ...found];
    }
  }

  /** Returns the keys of the selected namespace, and of the definition of the only selected resource. */
  #containerKeys(resources = this.#resources): Record<'namespace' | 'definition', Buffer | null> {
    const {
      stores: [store = ''],
      namespace,
    } = this.#filter;
    const [resource = '', ...others] = resources ?? [];
    return {
      namespace: namespace === undefined ? null : namespaceKey(store, namespace),
      definition: isCustom(resource) && others.length === 0 ? definitionKey(store, resource) : null,
    };
  }

  async #containers(deletions: Deletions, now: number): Promise<ContainerDeletion[]> {
    const { namespace: name } = this.#filter;
    const keys = this.#containerKeys();
    const find = (key: Buffer | null) =>
      key && containerDeletion(this.#reader, key, deletions, now);
    const namespace = await find(keys.namespace);
    if (name !== undefined && namespace?.before === null && !namespace.isRecreated) {
      const message = kubernetesMessage('deletionCompacted', { name });
      throw failure('Compacted', message, kubernetesMessage('deletionCompactedHint'));
    }
    return [namespace, await find(keys.definition)].filter((one) => one !== null);
  }

  /** Returns the readable ranges of a resource that the filter selects. */
  #rangesOf({ store, resource }: Folder): KeyRange[] {
    if (this.#resources?.includes(resource) === false) return [];
    const { namespace = '', name } = this.#filter;
    let wanted = below(keyOf(store, { resource, namespace, name: '' }));
    if (resource === NAMESPACES && namespace !== '')
      wanted = only(namespaceKey(store, name ?? namespace));
    else if (name !== undefined) wanted = only(keyOf(store, { resource, namespace, name }));
    return this.#readable.flatMap(({ range }) => intersect(range, wanted));
  }

  /** Returns the selected objects that were deleted before a revision, and not created again. */
  async #missingAt(revision: number, past: readonly Sample[]): Promise<Sample[]> {
    const isSelected = (one: Sample): boolean =>
      this.#rangesOf(one).some((range) => intersect(range, only(one.key)).length > 0);
    const selected = past.filter(
      (one) => one.revision < revision && !this.#isRoutine(one) && isSelected(one),
    );
    const rows = await this.#reader.find(
      selected.map(({ key }) => key),
      revision,
      true,
    );
    return selected.filter((_, i) => rows[i] === null);
  }

  async #isEmpty({ parts }: Selection): Promise<boolean> {
    for (const part of parts.filter((one) => 'range' in one)) {
      if ((await this.#reader.resources(part.store, part.range, part.revision)).size > 0)
        return false;
    }
    return true;
  }

  /** Returns whether an object that may have disappeared with its container is still missing. */
  async #hasLost({ before }: ContainerDeletion, missing: readonly Sample[]): Promise<boolean> {
    if (before === null) return true;
    for (const { key, revision } of missing) {
      const object = await this.#reader.intact(key, revision);
      if (
        object === null ||
        !(hasKnownController(object) || isGenerated(object) || isFinished(object))
      )
        return true;
    }
    return false;
  }
}

function onePerResource(samples: readonly Sample[]): Sample[] {
  return [...new Map(samples.map((one) => [one.store + one.resource, one])).values()];
}
