import { assert } from '#base/assert.ts';
import { compareBytes, nameOf } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import type { MvccRange } from '../../mvcc/types.ts';
import { Overlay } from '../../storage/overlay.ts';
import { TOMBSTONE } from '../../storage/row-memory.ts';
import { CURRENT_BYTES, currentMod, currentSub, numbersOf } from '../../storage/schema/current.ts';
import { idKey } from '../../storage/schema/numbers.ts';
import { encodePut, revisionKey } from '../../storage/schema/revisions.ts';
import { leaseKeyKey, PRESENT } from '../../storage/schema/small-tables.ts';
import {
  type RangeBounds,
  type Row,
  type StateStore,
  type StoreSize,
  TABLES,
  type TableName,
} from '../../storage/types.ts';
import type { LoadedKey } from '../version-rows.ts';
import { MissingRows, nameOfRange, type Span } from './missing-rows.ts';

/**
 * Thrown on a read of a row that is not loaded, after recording the row as missing. It is frequent, so one instance is
 * shared.
 */
export const NOT_LOADED = new CodedError('NotLoaded', 'the row must be loaded from the database');

/** The number of rows that is first loaded for a span. Each further load is GROWTH times larger. */
const FIRST_ROWS = 1_000;
const GROWTH = 4;

const EMPTY: Buffer = Buffer.alloc(0);

interface Fact {
  table: TableName;
  key: Uint8Array;
  value: Uint8Array | typeof TOMBSTONE;
}

/**
 * Rows from one database snapshot, presented as the store that apply/ and mvcc/ use. It also buffers their writes.
 * Reading a row that is not loaded records it as missing and throws NOT_LOADED; the caller then loads the row and runs
 * the same code again.
 */
export class LoadedRows implements StateStore {
  missing = new MissingRows();
  /** Key changes since the last `rewind`, each as a key and value of the table `revisions`. */
  events: { eventKey: Buffer; row: Buffer }[] = [];
  /** Rows written to other tables since the last `rewind`, except those derived from key changes. */
  written: Fact[] = [];
  /** Whether missing keys are loaded with their values. */
  wantsValues = true;
  readonly #covered: Span[] = [];
  readonly #asked: MissingRows['keys'][] = [];
  readonly #counts = new Map<string, number>();
  readonly #ends = new Map<string, { whole: number; before: MvccRange }>();
  readonly #leaseKeys = new Set<bigint>();
  #tables = emptyTables();
  /** A copy of the loaded rows, taken before the first write. */
  #loaded: Fact[] | undefined;
  #rowCount = 0;
  #spanRows = FIRST_ROWS;

  /** Discards all writes. */
  rewind(): void {
    if (this.#loaded === undefined) return;
    const loaded = this.#loaded;
    this.#loaded = undefined;
    this.events = [];
    this.written = [];
    this.#tables = emptyTables();
    for (const { table, key, value } of loaded) this.#tables[table].set(key, value);
  }

  /** The number of loaded rows. */
  get rowCount(): number {
    return this.#rowCount;
  }

  /** Discards all rows. */
  clear(): void {
    this.#loaded = [];
    this.#rowCount = 0;
    this.rewind();
  }

  /** Adds a loaded row. The key and the value are copied. */
  learn(table: TableName, key: Uint8Array, value: Uint8Array | typeof TOMBSTONE): void {
    this.rewind();
    this.#rowCount++;
    this.#tables[table].set(key, value);
  }

  learnKey({ key, version, hasValue }: LoadedKey): void {
    this.learn('current', key, version);
    // An empty value looks like one that is stored in `revisions`, so that row is added too.
    if (!hasValue || version.length > CURRENT_BYTES) return;
    const eventKey = revisionKey(currentMod(version), currentSub(version));
    this.learn('revisions', eventKey, encodePut(key, EMPTY, numbersOf(version), 0, 0));
  }

  learnNoLease(id: bigint): void {
    this.learn('leases', idKey(id), TOMBSTONE);
  }

  clearMissing(): void {
    this.missing = new MissingRows();
  }

  /** Records that these keys were queried, so a key without a row does not exist. */
  learnAsked(keys: MissingRows['keys']): void {
    this.#asked.push(keys);
  }

  learnSpan(span: Span): void {
    this.#covered.push(span);
  }

  learnCount(range: MvccRange, count: number): void {
    this.#counts.set(nameOfRange(range), count);
  }

  learnLeaseKeys(lease: bigint, keys: readonly Uint8Array[]): void {
    this.#leaseKeys.add(lease);
    for (const key of keys) this.learn('leaseKeys', leaseKeyKey(lease, key), PRESENT);
  }

  /** Records that `range` is the tail of a larger range with `whole` keys, whose first part is `before`. */
  learnEnd(range: MvccRange, whole: number, before: MvccRange): void {
    this.#ends.set(nameOfRange(range), { whole, before });
  }

  /** Returns the number of keys in the range at load time. */
  countOf(range: MvccRange): number {
    const name = nameOfRange(range);
    const count = this.#counts.get(name);
    if (count !== undefined) return count;
    const end = this.#ends.get(name);
    if (end !== undefined) return end.whole - this.countOf(end.before);
    this.missing.count(range);
    throw NOT_LOADED;
  }

  /**
   * Looks up a row without throwing. Returns null if the row is known not to exist, and undefined if it is not loaded.
   */
  find(table: TableName, key: Uint8Array): Buffer | typeof TOMBSTONE | undefined {
    return this.#tables[table].get(key);
  }

  get(table: TableName, key: Uint8Array): Buffer | undefined {
    const found = this.find(table, key);
    if (found !== undefined) return found ?? undefined;
    switch (table) {
      case 'current':
        if (this.#covers(key) || this.#wasAsked(key)) return undefined;
        this.missing.key(key, this.wantsValues);
        throw NOT_LOADED;
      case 'revisions':
        return this.#missingValue(key);
      case 'leases':
        this.missing.leases.add(Buffer.from(key).readBigInt64BE());
        throw NOT_LOADED;
      default:
        return undefined;
    }
  }

  peek(table: TableName, key: Uint8Array): Buffer | undefined {
    return this.get(table, key);
  }

  put(table: TableName, key: Uint8Array, value: Uint8Array): void {
    this.#keepLoaded();
    this.#tables[table].set(key, value);
    if (table === 'revisions') {
      this.events.push({ eventKey: key as Buffer, row: value as Buffer });
    } else this.#note(table, key, value);
  }

  delete(table: TableName, key: Uint8Array): void {
    this.#keepLoaded();
    this.#tables[table].set(key, TOMBSTONE);
    this.#note(table, key, TOMBSTONE);
  }

  *range(table: TableName, bounds: RangeBounds): Iterable<Row> {
    if (table !== 'current') {
      if (table === 'leaseKeys') this.#requireLeaseKeys(bounds);
      yield* this.#scan(table, bounds);
      return;
    }
    const { gte = EMPTY, lte, lt, reverse = false } = bounds;
    assert(bounds.gt === undefined, 'an exclusive lower bound is not supported');
    if (lte !== undefined) {
      const value = this.get(table, lte);
      if (value !== undefined) yield { key: Buffer.from(lte), value };
      return;
    }
    const pieces = reverse ? this.#backwards({ from: gte, to: lt }) : this.#onwards(gte, lt);
    for (const { from, to } of pieces) {
      yield* this.#scan(table, { gte: from, ...(to === undefined ? {} : { lt: to }), reverse });
    }
  }

  lend(table: TableName, bounds: RangeBounds): Iterable<Row> {
    return this.range(table, bounds);
  }

  *keys(table: TableName, bounds: RangeBounds): Iterable<Buffer> {
    for (const { key } of this.range(table, bounds)) yield key;
  }

  endBatch(): void {}
  async flush(): Promise<void> {}
  async close(): Promise<void> {}
  readonly size = notHere<StoreSize>;
  readonly defragment = notHere<Promise<void>>;
  readonly exportSnapshot = notHere<AsyncIterable<Buffer>>;
  readonly openView = notHere<Promise<never>>;
  readonly importSnapshot = notHere<Promise<void>>;

  #keepLoaded(): void {
    this.#loaded ??= this.#rows();
  }

  /** Returns all current rows. */
  #rows(): Fact[] {
    const rows: Fact[] = [];
    for (const table of TABLES) {
      this.#tables[table].forEach((key, value) => {
        rows.push({ table, key, value });
      });
    }
    return rows;
  }

  #note(table: TableName, key: Uint8Array, value: Fact['value']): void {
    if (table === 'current' || table === 'history' || table === 'leaseKeys') return;
    this.written.push({ table, key, value });
  }

  *#scan(table: TableName, bounds: RangeBounds): Iterable<Row> {
    const cursor = this.#tables[table].scan(bounds);
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) {
      if (entry.value !== TOMBSTONE) yield { key: entry.key, value: entry.value };
    }
  }

  #wasAsked(key: Uint8Array): boolean {
    const name = nameOf(key);
    return this.#asked.some((keys) => keys.has(name));
  }

  #covers(key: Uint8Array): boolean {
    return this.#covered.some(
      ({ from, to }) =>
        compareBytes(from, key) <= 0 && (to === undefined || compareBytes(key, to) < 0),
    );
  }

  /** Yields the loaded pieces of a span in order. Throws NOT_LOADED at the first gap. */
  *#onwards(start: Uint8Array, to: Uint8Array | undefined): Iterable<Span> {
    let from = start;
    while (to === undefined || compareBytes(from, to) < 0) {
      const at = from;
      const piece = this.#covered.find(
        (one) =>
          compareBytes(one.from, at) <= 0 && (one.to === undefined || compareBytes(at, one.to) < 0),
      );
      if (piece === undefined) this.#wantSpan({ from, to }, false);
      const end = firstOf(piece.to, to);
      yield { from, to: end };
      if (end === undefined) return;
      from = end;
    }
  }

  *#backwards({ from, to: end }: Span): Iterable<Span> {
    let to = end;
    while (to === undefined || compareBytes(from, to) < 0) {
      const at = to;
      const piece = this.#covered.find(
        (one) =>
          (one.to === undefined || (at !== undefined && compareBytes(at, one.to) <= 0)) &&
          (at === undefined || compareBytes(one.from, at) < 0),
      );
      if (piece === undefined) this.#wantSpan({ from, to }, true);
      const start = compareBytes(piece.from, from) > 0 ? piece.from : from;
      yield { from: start, to };
      to = start;
    }
  }

  #wantSpan(span: Span, reverse: boolean): never {
    this.missing.span({ ...span, reverse, limit: this.#spanRows, values: this.wantsValues });
    this.#spanRows *= GROWTH;
    throw NOT_LOADED;
  }

  /** The bounds cover one lease and start with its ID. */
  #requireLeaseKeys({ gte = EMPTY }: RangeBounds): void {
    const lease = Buffer.from(gte).readBigInt64BE();
    if (this.#leaseKeys.has(lease)) return;
    this.missing.leaseKeys.add(lease);
    throw NOT_LOADED;
  }

  /** Requests the value of a key that was loaded without it. */
  #missingValue(eventKey: Uint8Array): never {
    const wanted = nameOf(eventKey);
    for (const { table, key, value } of this.#loaded ?? this.#rows()) {
      if (table !== 'current' || value === TOMBSTONE) continue;
      const row = value as Buffer;
      if (nameOf(revisionKey(currentMod(row), currentSub(row))) === wanted) {
        this.missing.key(key, true);
      }
    }
    assert(!this.missing.isEmpty, 'the requested version belongs to no loaded key');
    throw NOT_LOADED;
  }
}

function emptyTables(): Record<TableName, Overlay> {
  return Object.fromEntries(TABLES.map((name) => [name, new Overlay()])) as Record<
    TableName,
    Overlay
  >;
}

function firstOf(a: Uint8Array | undefined, b: Uint8Array | undefined): Uint8Array | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareBytes(a, b) < 0 ? a : b;
}

/** Stands in for StateStore methods that are never called on loaded rows. */
function notHere<T>(): T {
  throw new Error('not supported by LoadedRows');
}
