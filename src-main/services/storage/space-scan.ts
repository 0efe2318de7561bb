import type { SpaceGroup, SpaceReport } from '#contract/storage/storage.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { type RangeReader, scanPages } from '../keys/paged-scan.ts';

/** The maximum number of groups in a report. */
export const MAX_GROUPS = 200;
/** At this many groups, the smallest are merged into `others`. */
const FOLD_ABOVE = 2 * MAX_GROUPS;
const SLASH = 0x2f;

/** Reports the space used below a prefix, by folder. etcd has no size query, so all values are read. */
export async function* scanSpace(
  etcd: RangeReader,
  prefix: Uint8Array,
  signal: AbortSignal,
): AsyncGenerator<SpaceReport, undefined> {
  const tally = new SpaceTally(prefix);
  const options = { prefix, keysOnly: false, revision: 0, mayMix: true };
  for await (const page of scanPages(etcd, options, signal)) {
    tally.isMixed = page.isMixed;
    tally.startPage(page.remaining, page.revision);
    for (const row of page.rows) tally.add(row);
    yield tally.report(page.isLast);
  }
}

/** Sums key sizes by folder. Keys arrive in order, so a group is complete when the next one starts. */
export class SpaceTally {
  isMixed = false;
  readonly #prefix: Uint8Array;
  #groups: SpaceGroup[] = [];
  #open: SpaceGroup | null = null;
  #others = { groups: 0, keys: 0, bytes: 0, writes: 0 };
  #keys = 0;
  #bytes = 0;
  #writes = 0;
  #totalKeys = 0;
  #revision = 0;

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix;
  }

  /** Starts a page. `count` is the number of keys left, including this page. */
  startPage(count: number, revision: number): void {
    this.#totalKeys = this.#keys + count;
    this.#revision = revision;
  }

  add(row: KeyValue): void {
    const { key, value, version } = row;
    const bytes = key.length + value.length;
    const open = this.#open;
    const isSame = open?.isFolder && key.subarray(0, open.key.length).equals(open.key);
    const group = isSame ? (open as SpaceGroup) : this.#begin(key);
    group.keys += 1;
    group.bytes += bytes;
    group.writes += version;
    this.#keys += 1;
    this.#bytes += bytes;
    this.#writes += version;
  }

  report(isDone: boolean): SpaceReport {
    const sorted = [...this.#groups].sort((a, b) => b.bytes - a.bytes);
    const others = { ...this.#others };
    for (const group of sorted.slice(MAX_GROUPS)) fold(others, group);
    return {
      groups: sorted.slice(0, MAX_GROUPS).map((group) => ({ ...group })),
      others,
      keys: this.#keys,
      bytes: this.#bytes,
      writes: this.#writes,
      totalKeys: Math.max(this.#totalKeys, this.#keys),
      revision: this.#revision,
      isMixed: this.isMixed,
      isDone,
    };
  }

  #begin(key: Buffer): SpaceGroup {
    if (this.#groups.length >= FOLD_ABOVE) {
      this.#groups.sort((a, b) => b.bytes - a.bytes);
      for (const group of this.#groups.splice(MAX_GROUPS)) fold(this.#others, group);
    }
    // A slash directly after the prefix is part of the next name: "/registry/", not "/".
    const slash = key.indexOf(SLASH, this.#prefix.length + 1);
    const isFolder = slash !== -1;
    // Copy the key, because a slice would keep the whole response in memory.
    const own = new Uint8Array(isFolder ? key.subarray(0, slash + 1) : key);
    const group = { key: own, isFolder, keys: 0, bytes: 0, writes: 0 };
    this.#groups.push(group);
    this.#open = group;
    return group;
  }
}

function fold(others: SpaceReport['others'], group: SpaceGroup): void {
  others.groups += 1;
  others.keys += group.keys;
  others.bytes += group.bytes;
  others.writes += group.writes;
}
