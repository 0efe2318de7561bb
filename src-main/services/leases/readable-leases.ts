/** Finds the leases of the keys that a restricted user may read, by listing those keys again and again. */
import { type KeyRange, nameOf } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { LeaseScope } from '#contract/leases/lease-scope.ts';
import { ResponseHeader } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { withLeases } from '../keys/key-leases.ts';
import { FIRST_KEY } from '../keys/keys.ts';
import { PAGE_TIMEOUT_MS, scanPages } from '../keys/paged-scan.ts';
import { readStoreSize } from '../keys/revisions/replay-cost.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { inParallel } from '../shared/parallel.ts';
import type { ClusterAccess } from '../users/access.ts';
import { within } from '../users/permitted-ranges.ts';
import type { LeaseObserver } from './lease-observer.ts';
import { isDenied } from './lease-reader.ts';

/** The keys beyond this number in one range are not checked, and the result is marked as partial. */
export const MAX_RANGE_KEYS = 100_000;
const MIN_PAUSE_MS = 2_000;
/** A range is listed again after this multiple of the time that it took, so a large one does not delay a small one. */
const PAUSE_FACTOR = 20;
/** A role with many ranges causes at most ten requests per second. */
const PAUSE_MS_PER_RANGE = 100;
const CONCURRENT_RANGES = 8;
/** A listed lease that has no readable key is queried when it could have expired, and at least this often. */
const KEYLESS_PAUSE_MS = 30_000;
const KEYLESS_PER_LIST = 200;
const CONCURRENT_QUERIES = 32;

const ALL_KEYS: KeyRange = { key: FIRST_KEY, end: FIRST_KEY };

interface RangeResult {
  /** The lease of each key that has one. */
  leases: Map<string, bigint>;
  revision: number;
  isComplete: boolean;
  dueAtMs: number;
}

interface ReadableList {
  ids: bigint[];
  header: ResponseHeader;
  scope: LeaseScope;
}

export class ReadableLeases {
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #observer: LeaseObserver;
  readonly #access: ClusterAccess;
  #ranges = new Map<string, RangeResult>();
  /** The listed leases, each with the time at which it is queried if no readable key has it. */
  #listed = new Map<bigint, number>();
  #generation: number;
  #user: string | null = null;
  #storeBytes: Promise<number | undefined> | undefined;
  #pending: Promise<ReadableList> | null = null;

  constructor(etcd: EtcdConnection, clock: Clock, observer: LeaseObserver, access: ClusterAccess) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#observer = observer;
    this.#access = access;
    this.#generation = access.generation;
  }

  /** A lease stays in the list until it has ended, even if it loses its keys. Concurrent callers share one reading. */
  list(): Promise<ReadableList> {
    this.#pending ??= this.#read().finally(() => {
      this.#pending = null;
    });
    return this.#pending;
  }

  /** Replaces the listed leases with the last complete list. */
  startWith(ids: readonly bigint[]): void {
    this.#forgetOtherUser();
    this.#ranges.clear();
    this.#listed = new Map(ids.map((id) => [id, 0]));
  }

  include(id: bigint): void {
    this.#forgetOtherUser();
    if (!this.#listed.has(id)) this.#listed.set(id, 0);
  }

  exclude(id: bigint): void {
    this.#listed.delete(id);
  }

  async #read(): Promise<ReadableList> {
    const principal = await this.#access.current();
    // Without a known role, etcd denies the range, and the list is marked as partial.
    const ranges =
      principal.kind === 'unknown' ? [ALL_KEYS] : within(ALL_KEYS, principal.keys.readSpans);
    this.#forgetOtherUser();
    const nowMs = this.#clock.nowMs();
    const due = ranges.filter((range) => (this.#ranges.get(idOf(range))?.dueAtMs ?? 0) <= nowMs);
    const minPauseMs = Math.max(MIN_PAUSE_MS, ranges.length * PAUSE_MS_PER_RANGE);
    await inParallel(due, CONCURRENT_RANGES, async (range) => {
      const result = await this.#readRange(range, minPauseMs);
      this.#ranges.set(idOf(range), result);
      for (const id of result.leases.values()) this.#listed.set(id, 0);
    });
    const results = ranges.flatMap((range) => this.#ranges.get(idOf(range)) ?? []);
    await this.#dropEnded(new Set(results.flatMap(({ leases }) => [...leases.values()])));
    const revision = Math.max(0, ...results.map((one) => one.revision));
    const isComplete = results.length === ranges.length && results.every((one) => one.isComplete);
    return {
      ids: [...this.#listed.keys()],
      header: ResponseHeader.create({ revision }),
      scope: isComplete ? 'readable' : 'someReadable',
    };
  }

  #forgetOtherUser(): void {
    const { name, generation } = this.#access;
    if (name !== this.#user) this.#listed.clear();
    if (generation !== this.#generation) {
      this.#ranges = new Map();
      this.#storeBytes = undefined;
    }
    this.#user = name;
    this.#generation = generation;
  }

  async #readRange(range: KeyRange, minPauseMs: number): Promise<RangeResult> {
    const startedMs = this.#clock.nowMs();
    try {
      const result = await this.#listKeys(range, this.#ranges.get(idOf(range)));
      const nowMs = this.#clock.nowMs();
      return {
        ...result,
        dueAtMs: nowMs + Math.max(minPauseMs, (nowMs - startedMs) * PAUSE_FACTOR),
      };
    } catch (error) {
      if (!isDenied(error)) throw error;
      // The permissions are unknown or outdated. The range is read again once they have changed.
      const dueAtMs = Number.POSITIVE_INFINITY;
      return { leases: new Map(), revision: 0, isComplete: false, dueAtMs };
    }
  }

  /** etcd loads a value to report its lease, so only the leases of keys that were written since `before` are read. */
  async #listKeys(range: KeyRange, before?: RangeResult): Promise<Omit<RangeResult, 'dueAtMs'>> {
    const limits = { signal: new AbortController().signal, timeoutMs: PAGE_TIMEOUT_MS };
    this.#storeBytes ??= readStoreSize(this.#etcd, limits).then(
      ({ databaseBytes }) => databaseBytes ?? undefined,
    );
    const scan = {
      prefix: range.key,
      rangeEnd: range.end,
      keysOnly: true,
      revision: 0,
      mayMix: true,
      limit: MAX_RANGE_KEYS,
      storeBytes: await this.#storeBytes,
    };
    const result = { leases: new Map<string, bigint>(), revision: 0, isComplete: false };
    for await (const { rows, revision, isLast } of scanPages(this.#etcd, scan, limits.signal)) {
      result.revision ||= revision;
      result.isComplete = isLast;
      // After a restore, or beyond the limit, the previous result does not cover an unchanged key.
      const knownUpTo = before?.isComplete && before.revision <= revision ? before.revision : 0;
      const written = rows.filter(({ modRevision }) => modRevision > knownUpTo);
      for (const { key } of rows.filter(({ modRevision }) => modRevision <= knownUpTo)) {
        const lease = before?.leases.get(nameOf(key));
        if (lease !== undefined) result.leases.set(nameOf(key), lease);
      }
      const at = { revision, serializable: true };
      for (const { key, lease } of await withLeases(this.#etcd, written, at, limits)) {
        if (lease !== 0n) result.leases.set(nameOf(key), lease);
      }
    }
    return result;
  }

  /** A lease that has lost its keys has not necessarily ended, so it is queried. */
  async #dropEnded(attached: ReadonlySet<bigint>): Promise<void> {
    const sentAtMs = this.#clock.nowMs();
    const due = [...this.#listed]
      .filter(([id, dueAtMs]) => dueAtMs <= sentAtMs && !attached.has(id))
      .slice(0, KEYLESS_PER_LIST);
    await inParallel(due, CONCURRENT_QUERIES, async ([id]) => {
      try {
        const response = await this.#etcd.leaseTimeToLive(id, false);
        this.#observer.record(id, response, sentAtMs);
        const leftMs = Math.max(MIN_PAUSE_MS, response.TTL * 1_000);
        if (leaseTimeOf(response) === null) this.#listed.delete(id);
        else this.#listed.set(id, sentAtMs + Math.min(leftMs, KEYLESS_PAUSE_MS));
      } catch (error) {
        if (!isDenied(error)) throw error;
        this.#listed.delete(id);
      }
    });
  }
}

function idOf({ key, end }: KeyRange): string {
  return `${key.toString('hex')}-${end.toString('hex')}`;
}
