import type { Json, JsonObject } from '../kubernetes-codec/json.ts';
import { groupOf, objectAt, objectsAt } from './clean-object.ts';
import { isRecreatedBy } from './generated.ts';
import { BUILT_IN_KINDS, keyOf, pluralOf } from './object-keys.ts';
import type { Part, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

const MAX_CACHED = 2_000;
const FOLDERS = new Map([...BUILT_IN_KINDS].map(([folder, kind]) => [kind, folder]));

/**
 * An object: the owner is part of the export, and gets a new UID when it is applied.
 * alive: the owner is not exported, and the live cluster still has it with the same UID.
 * dead: anything else.
 */
type OwnerState = JsonObject | 'alive' | 'dead';

/** Looks up the owners of exported objects. */
export class Owners {
  readonly #reader: StoreReader;
  readonly #selection: Selection;
  readonly #isLive: boolean;
  readonly #resources: readonly string[];
  readonly #states = new Map<Json, OwnerState>();

  constructor(reader: StoreReader, selection: Selection, isLive: boolean) {
    this.#reader = reader;
    this.#selection = selection;
    this.#isLive = isLive;
    this.#resources = [...new Set(selection.parts.map(({ resource }) => resource))];
  }

  async of(object: JsonObject, part: Part): Promise<{ alive: Set<Json>; isRecreated: boolean }> {
    const metadata = objectAt(object, 'metadata');
    const result = { alive: new Set<Json>(), isRecreated: false };
    for (const reference of objectsAt(metadata, 'ownerReferences')) {
      const uid = reference.uid ?? null;
      const state =
        this.#states.get(uid) ??
        (await this.#find(reference, String(metadata.namespace ?? ''), part));
      if (this.#states.size >= MAX_CACHED) this.#states.clear();
      this.#states.set(uid, state);
      if (state === 'alive') result.alive.add(uid);
      if (typeof state === 'object' && reference.controller === true)
        result.isRecreated = isRecreatedBy(object, state);
    }
    return result;
  }

  async #find(reference: JsonObject, namespace: string, part: Part): Promise<OwnerState> {
    const name = String(reference.name);
    const keys = this.#resourcesOf(reference).flatMap((resource) =>
      [...new Set([namespace, ''])].map((one) =>
        keyOf(part.store, { resource, namespace: one, name }),
      ),
    );
    const hasUid = (owner: JsonObject | null | undefined): boolean =>
      objectAt(owner ?? {}, 'metadata').uid === reference.uid;
    for (const key of keys) {
      const revision = this.#selection.revisionOf(key);
      // An owner that is only partly decoded is not exported.
      const owner = revision === undefined ? null : await this.#reader.intact(key, revision);
      // A listed key has its own revision, so its owner may have been replaced by one of the same name.
      if (owner !== null && (hasUid(owner) || ('keys' in part && owner.kind === reference.kind)))
        return owner;
      if (this.#isLive && hasUid((await this.#reader.get(key, 0))?.object)) return 'alive';
    }
    return 'dead';
  }

  /** A reference names a kind, and only its definition knows the plural. So this returns all likely resources. */
  #resourcesOf(reference: JsonObject): string[] {
    const { kind } = reference;
    const group = groupOf(reference);
    const builtIn = FOLDERS.get(String(kind));
    const isReserved = !group.includes('.') || group.endsWith('.k8s.io');
    if (builtIn !== undefined && isReserved) return [builtIn];
    const exported = this.#resources.filter((resource) => resource.startsWith(`${group}/`));
    return [...new Set([`${group}/${pluralOf(String(kind))}`, ...exported])];
  }
}
