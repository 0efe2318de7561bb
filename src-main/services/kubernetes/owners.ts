import type { Json, JsonObject } from '../kubernetes-codec/json.ts';
import { objectAt, objectsAt } from './clean-object.ts';
import { BUILT_IN_KINDS, keyOf, pluralOf } from './object-keys.ts';
import type { Part, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

const MAX_CACHED = 20_000;
const FOLDERS = new Map([...BUILT_IN_KINDS].map(([folder, kind]) => [kind, folder]));

/**
 * exported: the owner is part of the export, and gets a new UID when it is applied.
 * alive: the owner is not exported, and the live cluster still has it with the same UID.
 * dead: anything else.
 */
type OwnerState = 'exported' | 'alive' | 'dead';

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

  async of(
    object: JsonObject,
    part: Part,
  ): Promise<{ alive: Set<Json>; hasExportedController: boolean }> {
    const metadata = objectAt(object, 'metadata');
    const result = { alive: new Set<Json>(), hasExportedController: false };
    for (const reference of objectsAt(metadata, 'ownerReferences')) {
      const uid = reference.uid ?? null;
      const state =
        this.#states.get(uid) ??
        (await this.#find(reference, String(metadata.namespace ?? ''), part));
      if (this.#states.size >= MAX_CACHED) this.#states.clear();
      this.#states.set(uid, state);
      if (state === 'alive') result.alive.add(uid);
      if (state === 'exported' && reference.controller === true)
        result.hasExportedController = true;
    }
    return result;
  }

  async #find(
    reference: JsonObject,
    namespace: string,
    { store, revision }: Part,
  ): Promise<OwnerState> {
    const name = String(reference.name);
    const keys = this.#resourcesOf(reference).flatMap((resource) =>
      [...new Set([namespace, ''])].map((one) => keyOf(store, { resource, namespace: one, name })),
    );
    const existsAt = async (key: Buffer, at: number): Promise<boolean> => {
      const owner = (await this.#reader.get(key, at))?.object ?? {};
      return objectAt(owner, 'metadata').uid === reference.uid;
    };
    for (const key of keys) {
      if (this.#selection.has(key)) {
        // A listed owner has its own revision, which may be before the last version of this object.
        if (this.#selection.isListed || (await existsAt(key, revision))) return 'exported';
      } else if (this.#isLive && (await existsAt(key, 0))) return 'alive';
    }
    return 'dead';
  }

  /** A reference names a kind, and only its definition knows the plural. So this returns all likely resources. */
  #resourcesOf({ apiVersion, kind }: JsonObject): string[] {
    const group = String(apiVersion).replace(/\/?[^/]*$/, '');
    const builtIn = FOLDERS.get(String(kind));
    const isReserved = !group.includes('.') || group.endsWith('.k8s.io');
    if (builtIn !== undefined && isReserved) return [builtIn];
    const exported = this.#resources.filter((resource) => resource.startsWith(`${group}/`));
    return [...new Set([`${group}/${pluralOf(String(kind))}`, ...exported])];
  }
}
