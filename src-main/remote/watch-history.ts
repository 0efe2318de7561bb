/**
 * Detects that a watch has reconnected to another history. A wiped or restored cluster can have the same ID and a high
 * enough revision, but then its keys at the watch's position differ from what the watch has seen.
 */
import { createHash } from 'node:crypto';
import type { KeyVersion, RangeState, WatchCheckpoint, Witness } from '#contract/watch/watch.ts';
import { type Event, Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import {
  MaintenanceService,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type ResponseHeader,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from './connection.ts';
import { RemoteError } from './errors.ts';
import type { CallOptions } from './fail-over.ts';
import { classifyError } from './retry-policy.ts';

/** To find the newest key, the server loads every value of the range. Any watch may cause that for this many keys. */
const MAX_SORTED_KEYS = 1_000;
/** Their values must also be certain to fit into this size. */
const MAX_SORTED_BYTES = 32 * 1024 * 1024;
/** etcd's default request limit. */
const MAX_VALUE_BYTES = 1.5 * 1024 * 1024;
/** These errors show that the server cannot provide the evidence, so another attempt would fail too. */
const NO_EVIDENCE = ['Compacted', 'Unsupported', 'InvalidArgument'];

export const NO_WITNESS: Witness = { count: null, last: null };

type Reader = Pick<EtcdConnection, 'range' | 'read' | 'isKine'>;

interface WatchedKeys {
  key: Buffer;
  rangeEnd: Buffer;
  /** With a filter, the events do not show every change. */
  only?: 'put' | 'delete' | undefined;
}

export interface HistoryVerdict {
  /** `unknown` if there was nothing to compare, or if that revision has been compacted. */
  history: 'same' | 'replaced' | 'unknown';
  /** The cluster's current revision. */
  revision: number;
}

/** What one watch has seen of one history. After a gap, the watch needs a new instance. */
export class WatchHistory {
  readonly #etcd: Reader;
  readonly #keys: WatchedKeys;
  /** The checkpoint of an earlier watch, which counts until this one has evidence of its own. */
  readonly #inherited: WatchCheckpoint | undefined;
  /** The keys at the revision at which the watch opened. `witness` is null until they have been read. */
  #baseline: { revision: number; witness: Witness | null } | null = null;
  /** The keys that were created after the baseline's revision, minus those that were deleted. */
  #growth = 0;
  #lastEvent: Event | null = null;
  /** The highest Raft term of a linearizable read. Within one history it never decreases. */
  #term = 0;

  constructor(etcd: Reader, keys: WatchedKeys, inherited?: WatchCheckpoint) {
    this.#etcd = etcd;
    this.#keys = keys;
    this.#inherited = inherited;
  }

  /** Reads the keys at a revision that the watch has not passed, unless it has a baseline. Never rejects. */
  async readBaseline(revision: number, signal: AbortSignal): Promise<void> {
    if (this.#baseline?.witness) return;
    const baseline = { revision, witness: null };
    this.#baseline = baseline;
    this.#growth = 0;
    try {
      const { state, header } = await readState(this.#etcd, this.#keys, { revision, signal });
      // After the stream has closed, the response may be from another history.
      if (signal.aborted) return;
      this.#baseline = { revision, witness: witnessOf(state) };
      this.#term = Math.max(this.#term, header?.raftTerm ?? 0);
    } catch {
      // The last event is evidence too, and the next stream reads the baseline again.
    }
  }

  /** Receives every event that the watch reports. */
  record(event: Event): void {
    this.#lastEvent = event;
    const { type, kv } = event;
    if (kv === undefined || kv.modRevision <= (this.#baseline?.revision ?? 0)) return;
    if (type === Event_EventType.DELETE) this.#growth -= 1;
    else if (kv.createRevision === kv.modRevision) this.#growth += 1;
  }

  /** Returns the strongest evidence of a watch that has reported all events up to `position`, if it has any. */
  checkpointAt(position: number): WatchCheckpoint | undefined {
    const last = this.#lastEvent && changeOf(this.#lastEvent);
    const { revision = 0, witness = null } = this.#baseline ?? {};
    const hasSeenAll =
      this.#keys.only === undefined && position >= Math.max(revision, last?.revision ?? 0);
    if (witness !== null && hasSeenAll) {
      const count = witness.count === null ? null : witness.count + this.#growth;
      return { revision: position, witness: { count, last: last ?? witness.last } };
    }
    if (last !== null) return { revision: last.revision, witness: { count: null, last } };
    return witness === null ? this.#inherited : { revision, witness };
  }

  /**
   * Compares the cluster with what the watch has seen up to `position`. `opened` is the revision of the member that
   * serves the new stream, which may lag. Throws RemoteError if the cluster cannot be read.
   */
  async check(position: number, opened: number, signal: AbortSignal): Promise<HistoryVerdict> {
    const request = { key: this.#keys.key, limit: 1, countOnly: true };
    const { header } = await this.#etcd.range(request, { signal });
    const revision = Math.max(opened, header?.revision ?? 0);
    const term = header?.raftTerm || this.#term;
    const checkpoint = this.checkpointAt(position);
    if (revision < Math.max(position, checkpoint?.revision ?? 0) || term < this.#term) {
      return { history: 'replaced', revision };
    }
    this.#term = term;
    return { history: checkpoint ? await this.#compare(checkpoint, signal) : 'unknown', revision };
  }

  async #compare(
    { revision, witness }: WatchCheckpoint,
    signal: AbortSignal,
  ): Promise<HistoryVerdict['history']> {
    const { count, last } = witness;
    if (count === null && last === null) return 'unknown';
    try {
      const query = { revision, signal, ...toWitnessQuery(witness) };
      const { state } = await readState(this.#etcd, this.#keys, query);
      return contradicts(witness, state) ? 'replaced' : 'same';
    } catch (error) {
      if (error instanceof RemoteError && NO_EVIDENCE.includes(error.code)) return 'unknown';
      throw error;
    }
  }
}

export interface WitnessQuery {
  /** A key of the range, whose version is read too. */
  witness?: Uint8Array | undefined;
  /** The revision that deleted this key, which must therefore have existed just before. */
  deletedAt?: number | undefined;
}

interface StateQuery extends WitnessQuery {
  revision: number;
  maxSortedKeys?: number;
  signal?: AbortSignal;
}

/** Reads what identifies the history of a range up to a revision. Throws Compacted. */
export async function readState(
  etcd: Reader,
  { key, rangeEnd }: WatchedKeys,
  { revision, witness: named, deletedAt, maxSortedKeys = MAX_SORTED_KEYS, ...options }: StateQuery,
): Promise<{ state: RangeState; header?: ResponseHeader | undefined }> {
  const found = named && (await etcd.range({ key: Buffer.from(named), revision }, options));
  const witness = versionOf(found?.kvs[0]);
  // kine cannot sort, and not all of its versions count at an old revision.
  if (etcd.isKine) return { state: { count: null, newest: null, witness } };
  const range = { key, rangeEnd, revision };
  const [{ count, header }, countBefore] = await Promise.all([
    etcd.range({ ...range, countOnly: true }, options),
    named && deletedAt ? countAt(etcd, named, deletedAt - 1, options) : null,
  ]);
  const isNeverDeleted = countBefore === 0;
  const state = { count, newest: null, witness, ...(isNeverDeleted && { isNeverDeleted }) };
  if (count === 0 || count > maxSortedKeys) return { state, header };
  if (!(await areValuesSmall(etcd, count, options))) return { state, header };
  const order = {
    sortTarget: RangeRequest_SortTarget.MOD,
    sortOrder: RangeRequest_SortOrder.DESCEND,
  };
  const { kvs } = await etcd.range({ ...range, ...order, limit: 1 }, options);
  return { state: { ...state, newest: versionOf(kvs[0]) }, header };
}

/** etcd does not report the size of a range, so only the number of its keys or the size of the database can bound it. */
async function areValuesSmall(etcd: Reader, count: number, options: CallOptions): Promise<boolean> {
  if (count * MAX_VALUE_BYTES <= MAX_SORTED_BYTES) return true;
  try {
    const { dbSizeInUse, dbSize } = await etcd.read(MaintenanceService.status, {}, options);
    return (dbSizeInUse || dbSize || Number.POSITIVE_INFINITY) <= MAX_SORTED_BYTES;
  } catch (error) {
    // Some versions report their status only to root.
    if (error instanceof RemoteError && classifyError(error) === 'rejected') return false;
    throw error;
  }
}

/** Returns whether the history was compacted at exactly this revision. Throws RemoteError if the key cannot be read. */
export async function isCompactedAt(
  etcd: Reader,
  key: Uint8Array,
  revision: number,
  options: CallOptions = {},
): Promise<boolean> {
  const isGone = async (at: number) => (await countAt(etcd, key, at, options)) === null;
  // Not all versions of kine count at an old revision.
  return !etcd.isKine && (await isGone(revision - 1)) && !(await isGone(revision));
}

/** Returns 1 if the key existed at that revision, 0 if it did not, and null if the revision has been compacted. */
async function countAt(
  etcd: Reader,
  key: Uint8Array,
  revision: number,
  options: CallOptions,
): Promise<number | null> {
  try {
    const request = { key: Buffer.from(key), revision, countOnly: true };
    return (await etcd.range(request, options)).count;
  } catch (error) {
    if (error instanceof RemoteError && error.code === 'Compacted') return null;
    throw error;
  }
}

/** `state` is what the server has at the witness's revision, with the key of its last change. */
export function contradicts({ count, last }: Witness, state: RangeState): boolean {
  if (count !== null && state.count !== null && count !== state.count) return true;
  if (last === null) return false;
  if (state.newest !== null && state.newest.modRevision > last.revision) return true;
  if (last.valueHash === null) return state.witness !== null || state.isNeverDeleted === true;
  return state.witness?.modRevision !== last.revision || state.witness.valueHash !== last.valueHash;
}

export function witnessOf({ count, newest }: RangeState): Witness {
  if (newest === null) return { count, last: null };
  const { key, modRevision: revision, valueHash } = newest;
  return { count, last: { key: Buffer.from(key).toString('base64'), revision, valueHash } };
}

/** Returns what must be read to check a witness's last change. */
export function toWitnessQuery({ last }: Witness): WitnessQuery {
  if (last === null) return {};
  const witness = Buffer.from(last.key, 'base64');
  return last.valueHash === null ? { witness, deletedAt: last.revision } : { witness };
}

/** The hash is short, because it is saved to a file and the value may be a secret. */
export function valueHash(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('hex').slice(0, 8);
}

function changeOf({ type, kv }: Event): Witness['last'] {
  if (kv === undefined) return null;
  const hash = type === Event_EventType.PUT ? valueHash(kv.value) : null;
  return { key: kv.key.toString('base64'), revision: kv.modRevision, valueHash: hash };
}

function versionOf(row: KeyValue | undefined): KeyVersion | null {
  if (row === undefined) return null;
  return { key: row.key, modRevision: row.modRevision, valueHash: valueHash(row.value) };
}
