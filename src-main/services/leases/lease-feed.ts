import { isDeepStrictEqual } from 'node:util';
import { type LeaseChange, type LeaseRow, MANY_LEASES } from '#contract/leases/leases.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { ItemSize, StreamSink, StreamSource } from '../session/stream.ts';
import { leaseToHex } from '../shared/ids.ts';
import type { LeaseRegister, RegisterChange } from './lease-register.ts';

/** Rows per stream item. The renderer handles this many in a few milliseconds. */
const ROWS_PER_ITEM = 500;
/** Approximate wire sizes of an id and of a row without its key. */
const ID_BYTES = 18;
const ROW_BYTES = 120;

export type FeedOptions = Omit<StreamParsed<'leases.follow'>, 'clusterId'>;

type Counts = Pick<LeaseChange, 'total' | 'scope' | 'unchecked' | 'unlistedEnded'>;

export function sizeOfLeaseChange(change: LeaseChange): ItemSize {
  const keys = change.rows.reduce(
    (sum, { firstKey, steadyKey }) => sum + (firstKey?.length ?? 0) + (steadyKey?.length ?? 0),
    0,
  );
  return {
    // Rows are expensive for the renderer, so they count extra against the stream's window.
    count: 1 + 4 * change.rows.length,
    bytes:
      change.added.length +
      change.removed.length * ID_BYTES +
      change.rows.length * ROW_BYTES +
      keys,
  };
}

/** Streams the register's changes to one subscriber, merging them while the subscriber is paused. */
export class LeaseFeed implements StreamSource {
  readonly acceptsReadable: boolean;
  readonly #register: LeaseRegister;
  readonly #sink: StreamSink<LeaseChange>;
  readonly #onDispose: () => void;
  readonly #read: FeedOptions['read'];
  readonly #withKeys: boolean;
  /**
   * Whether there were many leases at the start. It is fixed then, so that small changes do not switch the read mode.
   */
  #areMany = false;
  #started = false;
  #paused = false;
  #sentCounts: Counts = { total: -1 };
  #added = new Set<bigint>();
  #removed = new Set<bigint>();
  #rows = new Set<bigint>();

  constructor(
    register: LeaseRegister,
    sink: StreamSink<LeaseChange>,
    { read, withKeys = false, acceptsReadable = false }: FeedOptions,
    onDispose: () => void,
  ) {
    this.acceptsReadable = acceptsReadable;
    this.#register = register;
    this.#sink = sink;
    this.#read = read;
    this.#withKeys = withKeys;
    this.#onDispose = onDispose;
  }

  /** Whether leases that are not visible should be read too. */
  get readsAll(): boolean {
    if (this.#read === 'none') return false;
    return this.#started && (this.#read === 'all' || !this.#areMany);
  }

  /** Whether the keys of those leases should be read too. */
  get readsAllKeys(): boolean {
    return this.readsAll && this.#withKeys;
  }

  /** Receives the changes of one polling round. */
  take(change: RegisterChange): void {
    if (this.#started) {
      for (const id of change.removed) {
        if (!this.#added.delete(id)) this.#removed.add(id);
        this.#rows.delete(id);
      }
      for (const id of change.added) {
        if (!this.#removed.delete(id)) this.#added.add(id);
      }
      for (const id of change.rows) this.#rows.add(id);
    }
    this.#pump();
  }

  end(error: unknown): void {
    this.#sink.end(error);
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#pump();
  }

  dispose(): void {
    this.#onDispose();
  }

  #pump(): void {
    if (this.#register.scope !== undefined && !this.acceptsReadable) return;
    while (!this.#paused && this.#register.isLoaded && this.#hasNews()) {
      const reset = !this.#started;
      if (reset) {
        this.#started = true;
        this.#areMany = this.#register.total > MANY_LEASES;
        this.#added = new Set(this.#register.ids());
        this.#rows = new Set(this.#register.readIds());
      }
      this.#sentCounts = this.#counts();
      const change: LeaseChange = {
        reset,
        added: hexIds(this.#added).join(' '),
        removed: hexIds(this.#removed),
        rows: this.#nextRows(),
        ...this.#sentCounts,
      };
      this.#added.clear();
      this.#removed.clear();
      this.#sink.push(change);
    }
  }

  #counts(): Counts {
    const { total, scope, unchecked, unlistedEnded } = this.#register;
    return {
      total,
      ...(scope && { scope }),
      ...(this.readsAll && unchecked > 0 && { unchecked }),
      ...(unlistedEnded > 0 && { unlistedEnded }),
    };
  }

  #hasNews(): boolean {
    if (!this.#started || !isDeepStrictEqual(this.#sentCounts, this.#counts())) return true;
    return this.#added.size + this.#removed.size + this.#rows.size > 0;
  }

  #nextRows(): LeaseRow[] {
    const rows: LeaseRow[] = [];
    for (const id of this.#rows) {
      if (rows.length >= ROWS_PER_ITEM) break;
      this.#rows.delete(id);
      const row = this.#register.row(id);
      if (row !== null) rows.push(row);
    }
    return rows;
  }
}

function hexIds(ids: Iterable<bigint>): string[] {
  return Array.from(ids, (id) => leaseToHex(id) ?? '0');
}
