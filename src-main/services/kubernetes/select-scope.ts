/** Resolves the scope of an export to keys and revisions, and accounts for the deleted objects in it. */
import type { KeyRange } from '#base/bytes.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import { failure } from '../shared/errors.ts';
import { isFinished } from './clean-object.ts';
import { type ContainerDeletion, containerDeletion } from './container-deletion.ts';
import { foreignObjects } from './foreign-objects.ts';
import { hasKnownController, isGenerated } from './generated.ts';
import {
  definitionKey,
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

interface Request {
  scope: ManifestScope;
  /** 0 if the user gave none. */
  revision: number;
  deleted: boolean;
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
  { scope, revision, deleted }: Request,
): Promise<Selection> {
  const named = scope.kind === 'objects' ? scope.store?.replace(/\/?$/, '/') : undefined;
  const chosen = named === undefined ? known : [named];
  if (chosen.length === 0) {
    throw failure('NotFound', kubernetesMessage('noStore'), kubernetesMessage('noStoreHint'));
  }
  const stores = [...new Set(chosen.flatMap(withCompanion))];
  if (scope.kind === 'keys') return selectKeys(reader, stores, scope.keys, revision);
  if (scope.kind === 'objects' && chosen.length > 1) {
    const message = kubernetesMessage('severalStores', { prefixes: chosen.join(', ') });
    throw failure('InvalidArgument', message, kubernetesMessage('severalStoresHint'));
  }
  const range = below(scope.kind === 'prefix' ? scope.prefix : '');
  if (scope.kind === 'prefix' && scope.rangeEnd) range.end = Buffer.from(scope.rangeEnd);
  const filter: Filter = { ...scope, stores, range, revision, deleted };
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

  constructor(reader: StoreReader, filter: Filter) {
    this.#reader = reader;
    this.#filter = filter;
  }

  async select(): Promise<Selection> {
    const { revision, deleted } = this.#filter;
    const ranges = await this.#findReadable();
    if (ranges[0] === undefined) return new Selection(revision);
    const now = revision || (await this.#reader.currentRevision(ranges[0].key));
    const deletions = await this.#reader.deletions(revision === 0 || deleted ? ranges : [], now);
    const past = this.#lastVersions(deletions);
    const current = await this.#samples(now);
    await this.#resolve([...past, ...current], now);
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
    const missing = await this.#missingAt(at, past);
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
      const found = await resolveResource(this.#reader, name, onePerResource(samples));
      if (found.length === 0) {
        const message = kubernetesMessage('noResource', { name, revision });
        throw failure('NotFound', message, kubernetesMessage('noResourceHint'));
      }
      this.#resources = [...(this.#resources ?? []), ...found];
    }
  }

  /** Returns the deletions of the selected namespace, and of the definition of the only selected resource. */
  async #containers(deletions: Deletions, now: number): Promise<ContainerDeletion[]> {
    const {
      stores: [store = ''],
      namespace: name,
    } = this.#filter;
    const find = (key: Buffer) => containerDeletion(this.#reader, key, deletions, now);
    const namespace = name === undefined ? null : await find(namespaceKey(store, name));
    if (name !== undefined && namespace?.before === null && !namespace.isRecreated) {
      const message = kubernetesMessage('deletionCompacted', { name });
      throw failure('Compacted', message, kubernetesMessage('deletionCompactedHint'));
    }
    const [resource = '', ...others] = this.#resources ?? [];
    const definition =
      isCustom(resource) && others.length === 0 ? await find(definitionKey(store, resource)) : null;
    return [namespace, definition].filter((one) => one !== null);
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
    // These expire all the time.
    const isRoutine = ({ resource }: Sample): boolean =>
      this.#resources === null && (resource === 'events' || INTERNAL_RESOURCES.has(resource));
    const selected = past.filter(
      (one) => one.revision < revision && !isRoutine(one) && isSelected(one),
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
