/** Lists the keys of a range at one revision without their values, and finds the further keys of an earlier revision. */
import { type KeyRange, keyOf, nameOf, successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import { intersect, type Span, toSpan } from '#common/users/spans.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { mapInParallel } from '../../shared/parallel.ts';
import { FIRST_KEY } from '../keys.ts';
import { PAGE_TIMEOUT_MS, scanPages } from '../paged-scan.ts';
import { readStoreSize } from './replay-cost.ts';

export interface ListingLimits {
  /** etcd delays writes while it counts, so one request covers at most this many known keys. */
  countedKeys: number;
  /** A part with at most this many known keys is listed instead of being split again. */
  listedKeys: number;
}

const LIMITS: ListingLimits = { countedKeys: 25_000, listedKeys: 400 };
const PARTS_PER_SPLIT = 8;
const CONCURRENT_READS = 8;
const CONCURRENT_SMALL_READS = 64;
/** Keys that are at most this many positions apart are read as one range. */
const MAX_GAP = 16;
/** etcd's default quota, for a server that does not report its size. */
const ASSUMED_STORE_BYTES = 2 * 1024 ** 3;

/** One life of a key, from its creation to its deletion. */
export interface ListedKey {
  /** The key with one character per byte, which sorts like the bytes and retains no response. */
  name: string;
  createRevision: number;
  modRevision: number;
  version: number;
}

export interface PlacedKey extends ListedKey {
  /** The key's index in a list of its range, which shows whether two keys are neighbours. */
  position: number;
}

/** A range with the keys that it is known to have, which are those from index `first` up to, but without, `last`. */
interface Part extends KeyRange {
  first: number;
  last: number;
}

export function byName(a: ListedKey, b: ListedKey): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}

/** Reads past revisions of one cluster, as if it had only the keys of some ranges. Every method throws Compacted if the revision is gone. */
export class KeyListing {
  readonly #etcd: EtcdConnection;
  readonly spans: readonly Span[];
  readonly #signal: AbortSignal;
  readonly #limits: ListingLimits;
  #loadedBytes: Promise<number | undefined> | undefined;

  constructor(
    etcd: EtcdConnection,
    ranges: readonly KeyRange[],
    signal: AbortSignal,
    limits: ListingLimits = LIMITS,
  ) {
    this.#etcd = etcd;
    this.spans = ranges.map(({ key, end }) => toSpan(key, end));
    this.#signal = signal;
    this.#limits = limits;
  }

  /** Returns all keys of a range in order. It needs about 120 bytes of memory for each. */
  async list(range: KeyRange, revision: number): Promise<ListedKey[]> {
    const lists = await mapInParallel(this.#clip(range), CONCURRENT_READS, (part) =>
      this.#listPart(part, revision),
    );
    return lists.flat();
  }

  /** Returns the version that this life of a key had at a revision, if the life includes it. */
  async versionAt(
    { name, createRevision }: ListedKey,
    revision: number,
  ): Promise<ListedKey | undefined> {
    const request = { key: keyOf(name), revision, keysOnly: true, serializable: true };
    const [kv] = (await this.#etcd.range(request, this.#callOptions)).kvs;
    if (kv?.createRevision !== createRevision) return undefined;
    return { name, createRevision, modRevision: kv.modRevision, version: kv.version };
  }

  /** Like `versionAt`, for many keys in order. Neighbours share a request. */
  async reread(keys: readonly PlacedKey[], revision: number): Promise<(ListedKey | undefined)[]> {
    const found = await mapInParallel(
      groupNeighbours(keys),
      CONCURRENT_SMALL_READS,
      async (group) => {
        const [first, last] = [group[0], group.at(-1)] as [PlacedKey, PlacedKey];
        if (group.length === 1) return [await this.versionAt(first, revision)];
        const range = { key: keyOf(first.name), end: successor(keyOf(last.name)) };
        const listed = new Map((await this.list(range, revision)).map((key) => [key.name, key]));
        return group.map(({ name, createRevision }) => {
          const key = listed.get(name);
          return key?.createRevision === createRevision ? key : undefined;
        });
      },
    );
    return found.flat();
  }

  async count(range: KeyRange, revision: number): Promise<number> {
    const responses = await mapInParallel(this.#clip(range), CONCURRENT_READS, ({ key, end }) => {
      const request = { key, rangeEnd: end, revision, countOnly: true, serializable: true };
      return this.#etcd.range(request, this.#callOptions);
    });
    return responses.reduce((sum, { count }) => sum + count, 0);
  }

  /**
   * Returns, in order, the keys that a range had at a revision besides the `known` ones, which are sorted and all
   * existed then. It lists only the parts of the range whose count is higher than the number of known keys.
   */
  async findOthers(
    range: KeyRange,
    revision: number,
    known: readonly ListedKey[],
  ): Promise<ListedKey[]> {
    const { countedKeys, listedKeys } = this.#limits;
    const whole = { ...range, first: 0, last: known.length };
    const others: ListedKey[][] = [];
    let parts = split(whole, known, Math.max(1, Math.ceil(known.length / countedKeys)));
    while (parts.length > 0) {
      const smaller = await mapInParallel(parts, CONCURRENT_READS, async (part) => {
        const size = part.last - part.first;
        const count = await this.count(part, revision);
        if (count === size) return [];
        const isMostlyKnown = size > listedKeys && count < 2 * size;
        if (crosses('history: few deleted among many keys', isMostlyKnown)) {
          return split(part, known, PARTS_PER_SPLIT);
        }
        const names = new Set(known.slice(part.first, part.last).map(({ name }) => name));
        others.push((await this.list(part, revision)).filter(({ name }) => !names.has(name)));
        return [];
      });
      parts = smaller.flat();
    }
    return others.flat().sort(byName);
  }

  get #callOptions(): { signal: AbortSignal; timeoutMs: number } {
    return { signal: this.#signal, timeoutMs: PAGE_TIMEOUT_MS };
  }

  #clip({ key, end }: KeyRange): KeyRange[] {
    return intersect(this.spans, [toSpan(key, end)]).map((span) => ({
      key: Buffer.from(span.start),
      end: Buffer.from(span.end ?? FIRST_KEY),
    }));
  }

  async #listPart(range: KeyRange, revision: number): Promise<ListedKey[]> {
    this.#loadedBytes ??= this.#readLoadedBytes();
    const storeBytes = await this.#loadedBytes;
    const options = { prefix: range.key, rangeEnd: range.end, revision, storeBytes };
    const pages = scanPages(
      this.#etcd,
      { ...options, keysOnly: true, mayMix: false },
      this.#signal,
    );
    const keys: ListedKey[] = [];
    for await (const { rows } of pages) {
      for (const { key, createRevision, modRevision, version } of rows) {
        keys.push({ name: nameOf(key), createRevision, modRevision, version });
      }
    }
    return keys;
  }

  /** Returns the size of the store if the server loads values for a list of keys. */
  async #readLoadedBytes(): Promise<number | undefined> {
    const [loadsValues, { databaseBytes }] = await Promise.all([
      this.#etcd.mayBe('keysOnlyLoadsValues'),
      readStoreSize(this.#etcd, this.#callOptions),
    ]);
    return loadsValues ? (databaseBytes ?? ASSUMED_STORE_BYTES) : undefined;
  }
}

export function groupNeighbours(keys: readonly PlacedKey[]): PlacedKey[][] {
  const groups: PlacedKey[][] = [];
  let previous = Number.NEGATIVE_INFINITY;
  for (const key of keys) {
    if (key.position - previous > MAX_GAP) groups.push([]);
    groups.at(-1)?.push(key);
    previous = key.position;
  }
  return groups;
}

/** Returns the keys of a list that pass a test, with their positions. */
export function placeKeys(
  keys: readonly ListedKey[],
  passes: (key: ListedKey) => boolean,
): PlacedKey[] {
  const placed: PlacedKey[] = [];
  for (const [position, key] of keys.entries()) if (passes(key)) placed.push({ ...key, position });
  return placed;
}

/** Divides a part at its known keys into at most this many parts, which cover it completely. */
function split(part: Part, known: readonly ListedKey[], count: number): Part[] {
  const size = Math.max(1, Math.ceil((part.last - part.first) / count));
  const parts: Part[] = [];
  let { key, first } = part;
  for (; first + size < part.last; first += size) {
    const end = keyOf((known[first + size] as ListedKey).name);
    parts.push({ key, end, first, last: first + size });
    key = end;
  }
  return [...parts, { ...part, key, first }];
}
