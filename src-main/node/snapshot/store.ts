import { fstatSync, readSync } from 'node:fs';
import { firstIndex } from '#base/first-index.ts';
import { isOpenEnd } from '../mvcc/key-range.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { getRevisions, type Scanned } from './scan.ts';
import type { Versions } from './versions.ts';

/** A range of more keys is counted with a table of running totals. */
const DIRECT_COUNT_KEYS = 2_048;
/** The number of revisions whose running totals are kept. */
const MAX_TOTALS = 3;
export const NO_ROW = -1;

/** The keys with ranks from `low` up to, but not including, `high`. */
export interface Ranks {
  low: number;
  high: number;
}

/** A snapshot's keys at every retained revision. A key's rank is its position among all keys, deleted ones included. */
export class SnapshotStore {
  readonly versions: Versions;
  readonly revision: number;
  readonly compactRevision: number;
  readonly #fd: number;
  readonly #stamp: string;
  readonly #idByRank: Uint32Array;
  readonly #rankById: Uint32Array;
  /** The rows of rank r, oldest first, are `#rows[#first[r]]` up to `#rows[#first[r + 1]]`. */
  readonly #first: Uint32Array;
  readonly #rows: Uint32Array;
  /** By revision: for each rank, the number of existing keys before it. */
  readonly #totals = new Map<number, Uint32Array>();
  #rowsByLease: Map<bigint, number[]> | undefined;

  /** `fd` is the file to which the positions of the versions refer. */
  constructor(scanned: Scanned, fd: number) {
    const { versions } = scanned;
    const { count, keyId, keys } = versions;
    this.versions = versions;
    const { revision, compactRevision } = getRevisions(scanned);
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.#fd = fd;
    this.#stamp = stampOf(fd);
    const idByRank = keys.sort();
    const rankById = new Uint32Array(keys.count);
    for (let rank = 0; rank < keys.count; rank++) rankById[idByRank[rank] as number] = rank;
    this.#idByRank = idByRank;
    this.#rankById = rankById;
    // A counting sort: `first` holds the end of each rank's rows, until they are filled in from the back.
    const first = new Uint32Array(keys.count + 1);
    const rows = new Uint32Array(count);
    for (let row = 0; row < count; row++) (first[rankById[keyId.get(row)] as number] as number)++;
    for (let rank = 1; rank <= keys.count; rank++) (first[rank] as number) += first[rank - 1] ?? 0;
    for (let row = count - 1; row >= 0; row--) {
      rows[--(first[rankById[keyId.get(row)] as number] as number)] = row;
    }
    this.#first = first;
    this.#rows = rows;
  }

  get all(): Ranks {
    return { low: 0, high: this.#idByRank.length };
  }

  /** Interprets `key` and `rangeEnd` as etcd does. */
  ranks(key: Buffer, rangeEnd: Buffer): Ranks {
    const { high: total } = this.all;
    const compare = (rank: number, other: Buffer) =>
      this.versions.keys.key(this.#idByRank[rank] as number).compare(other);
    const low = firstIndex(0, total, (rank) => compare(rank, key) >= 0);
    if (isOpenEnd(rangeEnd)) return { low, high: total };
    if (rangeEnd.length > 0) {
      return { low, high: firstIndex(low, total, (rank) => compare(rank, rangeEnd) >= 0) };
    }
    return { low, high: low < total && compare(low, key) === 0 ? low + 1 : low };
  }

  rankOf(row: number): number {
    return this.#rankById[this.versions.keyId.get(row)] as number;
  }

  /** Returns the put that is current at the revision, or NO_ROW if the key does not exist then. */
  rowAt(rank: number, revision: number): number {
    const { mod } = this.versions;
    const rows = this.#rows;
    const low = this.#first[rank] as number;
    let end = this.#first[rank + 1] as number;
    if (end > low && mod.get(rows[end - 1] as number) > revision) {
      end = firstIndex(low, end, (at) => mod.get(rows[at] as number) > revision);
    }
    if (end === low) return NO_ROW;
    const row = rows[end - 1] as number;
    return this.versions.isPut(row) ? row : NO_ROW;
  }

  count({ low, high }: Ranks, revision: number): number {
    if (high - low > DIRECT_COUNT_KEYS) {
      const totals = this.#totalsAt(revision);
      return (totals[high] as number) - (totals[low] as number);
    }
    let count = 0;
    for (let rank = low; rank < high; rank++) if (this.rowAt(rank, revision) !== NO_ROW) count++;
    return count;
  }

  leaseKeys(lease: bigint): Buffer[] {
    this.#rowsByLease ??= this.#groupByLease();
    return (this.#rowsByLease.get(lease) ?? []).map((row) => this.versions.key(row));
  }

  /** Copies a row's encoded KeyValue from the file. Call `checkUnchanged` before sending it. */
  read(row: number, target: Buffer, at: number): void {
    const length = this.versions.length.get(row);
    if (readSync(this.#fd, target, at, length, this.versions.position.get(row)) < length) {
      throw fileChanged();
    }
  }

  /** Throws DATA_LOSS if the file was overwritten, because the positions then refer to other data. */
  checkUnchanged(): void {
    if (stampOf(this.#fd) !== this.#stamp) throw fileChanged();
  }

  #totalsAt(revision: number): Uint32Array {
    let totals = this.#totals.get(revision);
    if (totals === undefined) {
      const { high } = this.all;
      totals = new Uint32Array(high + 1);
      for (let rank = 0, sum = 0; rank < high; rank++) {
        if (this.rowAt(rank, revision) !== NO_ROW) sum++;
        totals[rank + 1] = sum;
      }
    }
    // Inserted again, so that the least recently used revision is first.
    this.#totals.delete(revision);
    this.#totals.set(revision, totals);
    const [oldest = revision] = this.#totals.keys();
    if (this.#totals.size > MAX_TOTALS) this.#totals.delete(oldest);
    return totals;
  }

  #groupByLease(): Map<bigint, number[]> {
    const groups = new Map<bigint, number[]>();
    for (let rank = 0, { high } = this.all; rank < high; rank++) {
      const row = this.rowAt(rank, this.revision);
      const lease = row === NO_ROW ? 0n : this.versions.lease(row);
      if (lease !== 0n) groups.getOrInsert(lease, []).push(row);
    }
    return groups;
  }
}

function stampOf(fd: number): string {
  const { size, mtimeMs } = fstatSync(fd);
  return `${size} ${mtimeMs}`;
}

function fileChanged(): RpcError {
  return new RpcError(
    RpcStatus.DATA_LOSS,
    'the snapshot file was overwritten after it was opened; open it again',
  );
}
