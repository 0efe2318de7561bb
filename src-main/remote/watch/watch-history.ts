/**
 * Detects that a watch has reconnected to another history. A wiped or restored cluster can have the same ID and a high
 * enough revision, but then its keys at the watch's position differ from what the watch has seen.
 */
import type { LogLead, RangeState, WatchCheckpoint, Witness } from '#contract/watch/watch.ts';
import { type Event, Event_EventType } from '#proto/etcd/kv.ts';
import { RemoteError } from '../errors.ts';
import { classifyError } from '../retry-policy.ts';
import { readNewestPut } from './newest-put.ts';
import {
  type Reader,
  readState,
  valueHash,
  type WatchedRange,
  type WitnessQuery,
} from './watch-evidence.ts';
import type { WatchStream } from './watch-stream.ts';

/** These errors show that the server cannot provide the evidence, so another attempt would fail too. */
const NO_EVIDENCE = ['Compacted', 'Unsupported', 'InvalidArgument'];

export const NO_WITNESS: Witness = { count: null, last: null };

interface WatchedKeys extends WatchedRange {
  /** With a filter, the events do not show every change. */
  only?: 'put' | 'delete' | undefined;
}

/** `unknown` if there was too little to compare, or if that revision has been compacted. */
type Comparison = 'same' | 'replaced' | 'unknown';

export interface HistoryVerdict {
  history: Comparison;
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
  async readBaseline(revision: number, { channel, signal }: WatchStream): Promise<void> {
    if (this.#baseline?.witness) return;
    const baseline = { revision, witness: null };
    this.#baseline = baseline;
    this.#growth = 0;
    try {
      const { state, header } = await readState(this.#etcd, this.#keys, { revision, signal });
      // After the stream has closed, the response may be from another history.
      if (signal.aborted) return;
      const witness = witnessOf(state);
      this.#baseline = { revision, witness };
      this.#term = Math.max(this.#term, header?.raftTerm ?? 0);
      if (!header?.revision || hasKeyEvidence(witness)) return;
      const put = await readNewestPut(channel, header.revision, signal);
      witness.marker = (put && changeOf(put)) ?? undefined;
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
      return { revision: position, witness: { ...witness, count, last: last ?? witness.last } };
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
    const seen = [position, checkpoint?.revision ?? 0, checkpoint?.witness.marker?.revision ?? 0];
    if (revision < Math.max(...seen) || term < this.#term) {
      return { history: 'replaced', revision };
    }
    this.#term = term;
    return { history: checkpoint ? await this.#compare(checkpoint, signal) : 'unknown', revision };
  }

  async #compare({ revision, witness }: WatchCheckpoint, signal: AbortSignal): Promise<Comparison> {
    const { count, last } = witness;
    if (count === null && last === null) return 'unknown';
    try {
      const query = { revision, signal, ...toWitnessQuery(witness) };
      const { state } = await readState(this.#etcd, this.#keys, query);
      const history = compareHistory(witness, state);
      if (history === 'replaced' || last !== null) return history;
      const marked = await this.#compareMarker(witness, signal);
      // A heartbeat can repeat the same put at the same revision, so an equal marker does not outweigh a doubtful log.
      const isLogDoubtful =
        (state.logLead?.max ?? Number.POSITIVE_INFINITY) <
        (witness.minLogLead ?? Number.NEGATIVE_INFINITY);
      return marked === 'same' && isLogDoubtful ? 'unknown' : (marked ?? history);
    } catch (error) {
      if (error instanceof RemoteError && NO_EVIDENCE.includes(error.code)) return 'unknown';
      throw error;
    }
  }

  /** Unlike the log, the marker also reveals a copied data folder, and a second restore of the same snapshot. */
  async #compareMarker({ marker }: Witness, signal: AbortSignal): Promise<Comparison | undefined> {
    if (marker === undefined) return undefined;
    const request = { key: Buffer.from(marker.key, 'base64'), revision: marker.revision };
    try {
      const [row] = (await this.#etcd.range(request, { signal })).kvs;
      const isSame =
        row?.modRevision === marker.revision && valueHash(row.value) === marker.valueHash;
      return isSame ? 'same' : 'replaced';
    } catch (error) {
      if (error instanceof RemoteError && classifyError(error) === 'rejected') return undefined;
      throw error;
    }
  }
}

/** An equal number of keys proves nothing, because a restore may have rolled back only updates. */
function hasKeyEvidence({ count, last }: Witness): boolean {
  return last !== null || count === 0;
}

/** `state` is what the server has at the witness's revision, with the key of its last change. */
export function compareHistory(witness: Witness, state: RangeState): Comparison {
  if (contradicts(witness, state)) return 'replaced';
  const log = compareLog(witness.minLogLead, state.logLead);
  return log === 'unknown' && hasKeyEvidence(witness) ? 'same' : log;
}

/**
 * Each revision needs an entry in the Raft log, so the lead of the index over the revision never shrinks. A snapshot's
 * restore starts a new log at the snapshot's revision: index 5,200 at revision 5,000 (a lead of 200) becomes index 4 at
 * revision 4,990 (a lead of -4,986), and later writes raise both.
 */
function compareLog(minBefore: number | undefined, now: LogLead | undefined): Comparison {
  if (minBefore === undefined || now === undefined) return 'unknown';
  if (now.max >= minBefore) return 'same';
  return now.isCurrent ? 'replaced' : 'unknown';
}

function contradicts({ count, last }: Witness, state: RangeState): boolean {
  if (count !== null && state.count !== null && count !== state.count) return true;
  if (last === null) return false;
  if (state.newest !== null && state.newest.modRevision > last.revision) return true;
  if (last.valueHash === null) return state.witness !== null || state.isNeverDeleted === true;
  return state.witness?.modRevision !== last.revision || state.witness.valueHash !== last.valueHash;
}

export function witnessOf({ count, newest, logLead }: RangeState): Witness {
  if (newest === null) return { count, last: null, minLogLead: logLead?.min };
  const { key, modRevision: revision, valueHash } = newest;
  return { count, last: { key: Buffer.from(key).toString('base64'), revision, valueHash } };
}

/** Returns what must be read to check a witness's last change. */
export function toWitnessQuery({ last }: Witness): WitnessQuery {
  if (last === null) return {};
  const witness = Buffer.from(last.key, 'base64');
  return last.valueHash === null ? { witness, deletedAt: last.revision } : { witness };
}

function changeOf({ type, kv }: Event): Witness['last'] {
  if (kv === undefined) return null;
  const hash = type === Event_EventType.PUT ? valueHash(kv.value) : null;
  return { key: kv.key.toString('base64'), revision: kv.modRevision, valueHash: hash };
}
