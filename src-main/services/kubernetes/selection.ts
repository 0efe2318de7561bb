import { type KeyRange, nameOf } from '#base/bytes.ts';
import { ManifestNotes } from './manifest-notes.ts';
import { DEFINITIONS } from './object-keys.ts';
import { intersect, only } from './readable-ranges.ts';

/** One resource of a store at one revision. */
export interface Folder {
  store: string;
  resource: string;
  revision: number;
}

export type Part = Folder & ({ range: KeyRange } | { keys: Buffer[] });

/** The keys and revisions that an export reads. */
export class Selection {
  /** The newest revision that is read. */
  revision: number;
  isBeforeDeletion = false;
  /** See ManifestReport. */
  earlierRevision: number | undefined;
  /** The names of the namespaces and definitions whose contents were added to listed keys. */
  readonly containers: string[] = [];
  readonly notes: ManifestNotes;
  readonly #ranges: (Folder & { range: KeyRange })[] = [];
  readonly #lists = new Map<string, Folder & { keys: Buffer[] }>();
  readonly #revisions = new Map<string, number>();

  constructor(revision: number, notes = new ManifestNotes()) {
    this.notes = notes;
    this.revision = revision;
  }

  get parts(): Part[] {
    return [...this.#ranges, ...this.#lists.values()];
  }

  /** The keys that were added individually, such as deleted ones. */
  get listedKeys(): (Folder & { key: Buffer })[] {
    return [...this.#lists.values()].flatMap(({ keys, ...folder }) =>
      keys.map((key) => ({ ...folder, key })),
    );
  }

  addRange(folder: Folder, range: KeyRange): void {
    this.#ranges.push({ ...folder, range });
  }

  addKey({ store, resource, revision }: Folder, key: Buffer): void {
    const id = `${revision} ${store}${resource}`;
    const part = this.#lists.getOrInsertComputed(id, () => ({
      store,
      resource,
      revision,
      keys: [],
    }));
    part.keys.push(key);
    this.#revisions.set(nameOf(key), revision);
    this.revision = Math.max(this.revision, revision);
  }

  addDefinition({ store, revision }: Omit<Folder, 'resource'>, key: Buffer): void {
    this.addKey({ store, revision, resource: DEFINITIONS }, key);
    this.notes.add('addedDefinition', key.toString().split('/').at(-1));
  }

  /** Adds the ranges and the notes of another selection. */
  addAll(other: Selection): void {
    this.#ranges.push(...other.#ranges);
    this.revision = Math.max(this.revision, other.revision);
    for (const { id, objects } of other.notes.report()) {
      if (objects.length === 0) this.notes.add(id);
      for (const label of objects) this.notes.add(id, label);
    }
  }

  /** Marks the export as incomplete, because it is read amid the deletion of a container. */
  noteTerminating(key: Buffer, before: number | null): void {
    this.notes.add(
      'skippedTerminating',
      key.toString(),
      before === null ? '' : `intact at revision ${before}`,
    );
    if (before !== null) this.earlierRevision = Math.min(before, this.earlierRevision ?? before);
  }

  /** Returns whether a key was added individually, such as a deleted one. */
  lists(key: Buffer): boolean {
    return this.#revisions.has(nameOf(key));
  }

  /** Returns the revision at which a key is read, or undefined if the key is not selected. */
  revisionOf(key: Buffer): number | undefined {
    return (
      this.#revisions.get(nameOf(key)) ??
      this.#ranges.find(({ range }) => intersect(range, only(key)).length > 0)?.revision
    );
  }
}
