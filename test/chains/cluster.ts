/** Serves the calls of the services from the node's real state machine, in memory, and logs every change. */

import { CodedError } from '#base/errors.ts';
import { Machine } from '#node/apply/testing/machine.ts';
import { MemoryStore } from '#node/apply/testing/memory-store.ts';
import { Event_EventType } from '#proto/etcd/kv.ts';
import {
  RangeRequest,
  TxnRequest,
  type TxnResponse,
  type WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isReadOnly } from '#remote/read-txn.ts';
import { FakeWatchCall, fakeWatches } from '#remote/testing/fake-watches.ts';
import { MAX_BULK_BYTES, MAX_BULK_OPS } from '#services/keys/bulk-change.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { reach } from './branches.ts';

/** Null is a key that does not exist. */
export type Row = { value: string; lease: bigint } | null;

export interface Commit {
  revision: number;
  rows: Map<string, Row>;
  isByApp: boolean;
  endedLease?: bigint;
}

export interface Settings {
  maxTxnOps: number;
  /** The size that the cluster reports. A large one makes a long replay expensive. */
  databaseBytes: number;
}

export class Cluster {
  readonly log: Commit[] = [];
  /** Wraps each transaction of the app that writes, to inject a fault. */
  onWrite: (apply: () => TxnResponse) => Promise<TxnResponse> = async (apply) => apply();
  /** The oldest revision that can be read, or 0. */
  compactedAt = 0;
  readonly #machine = new Machine(new MemoryStore());
  readonly #settings: Settings;

  constructor(settings: Settings, leases: readonly bigint[]) {
    this.#settings = settings;
    for (const id of leases) this.#machine.grant(id);
  }

  get revision(): number {
    return this.#machine.state.revision;
  }

  hasLease(id: bigint): boolean {
    return this.#machine.state.lease(id) !== undefined;
  }

  /** Writes as another client. */
  write(key: string, row: Row): void {
    if (row !== null) this.#machine.put(key, row.value, { lease: row.lease });
    else if (this.#machine.delete(key).deleted === 0) return;
    this.#record([key], { isByApp: false });
  }

  /** Deletes the keys of a folder in one revision, as another client. */
  deleteFolder(folder: string): void {
    const { prevKvs } = this.#machine.delete(folder, `${folder}~`, true);
    if (prevKvs.length > 0)
      this.#record(
        prevKvs.map(({ key }) => String(key)),
        { isByApp: false },
      );
  }

  /** Adds revisions that change none of the chain's keys. */
  writeElsewhere(revisions: number): void {
    for (let i = 0; i < revisions; i++) this.#machine.put('z');
    this.#record([], { isByApp: false });
  }

  compact(revision: number): void {
    if (revision <= this.compactedAt) return;
    this.#machine.compact(revision);
    this.#machine.compactAll();
    this.compactedAt = revision;
  }

  endLease(ID: bigint): void {
    if (!this.hasLease(ID)) return;
    const keys = this.#machine.state.leaseKeys(ID).map(String);
    this.#machine.do('leaseRevoke', { ID });
    this.#record(keys, { isByApp: false, endedLease: ID });
  }

  /** With a long round trip, the app sends several transactions together. */
  connect(roundTripMs: number): EtcdConnection {
    const calls = {
      roundTripMs,
      range: async (request: Partial<RangeRequest>) =>
        this.#read(() => this.#machine.state.range({ ...RangeRequest.create(), ...request })),
      txn: (request: Partial<TxnRequest>) => this.#txn({ ...TxnRequest.create(), ...request }),
      leaseTimeToLive: async (id: bigint) => ({
        ...(this.hasLease(id) ? { TTL: 60, grantedTTL: 60 } : { TTL: -1, grantedTTL: 0 }),
        keys: [],
      }),
      mayBe: async (fact: string) =>
        ['replayLoadsAllHistory', 'keysOnlyWithoutLease'].includes(fact),
      memberList: async () => this.#withHeader({ members: [] }),
      read: async () => this.#withHeader({ dbSize: this.#settings.databaseBytes }),
      ...fakeWatches(() => this.#replay()),
    };
    return { ...calls, pinnedTo: () => calls } as unknown as EtcdConnection;
  }

  async #txn(request: TxnRequest): Promise<TxnResponse> {
    if (isReadOnly(request)) return this.#read(() => this.#machine.state.readOnlyTxn(request));
    if (request.compare.length === MAX_BULK_OPS) reach('size: a full transaction');
    if (request.compare.length > this.#settings.maxTxnOps) {
      reach("size: over the server's limit");
      throw remoteError('InvalidArgument', 'too many operations in txn request');
    }
    return this.onWrite(() => {
      const result = this.#machine.apply({ $case: 'txn', value: request });
      if (!result.ok) {
        throw remoteError(result.code === 'LeaseNotFound' ? 'NotFound' : 'Internal', result.code);
      }
      const response = result.response as TxnResponse;
      const keys = request.success.flatMap(({ request: op }) =>
        op && 'key' in op.value ? String(op.value.key) : [],
      );
      const bytes = TxnRequest.encode(request).finish().length;
      if (bytes > MAX_BULK_BYTES / 2) reach('size: a transaction full of bytes');
      if (response.succeeded) this.#record(keys, { isByApp: true });
      return this.#withHeader(response);
    });
  }

  /** Returns a watch stream that replays the history and responds to progress requests. */
  #replay(): FakeWatchCall {
    const stream = new FakeWatchCall((request) => write(request));
    const send = (fields: object): void => stream.respond(this.#withHeader(fields));
    let watches = 0;
    const write = ({ requestUnion: request }: WatchRequest): void => {
      if (request?.$case !== 'createRequest') {
        queueMicrotask(() => send({}));
        return;
      }
      const { startRevision, rangeEnd } = request.value;
      const watchId = watches++;
      send({ created: true, watchId });
      if (startRevision <= 0) return;
      if (startRevision < this.compactedAt) {
        reach('history: a compacted replay');
        send({ watchId, canceled: true, compactRevision: this.compactedAt });
        return;
      }
      reach(
        rangeEnd.length === 0 ? 'history: the replay of a key' : 'history: the replay of a range',
      );
      const events = this.#eventsOf(request.value);
      if (events.length > 0) send({ watchId, events });
    };
    return stream;
  }

  #eventsOf({ key: from, rangeEnd, startRevision, filters }: WatchCreateRequest): object[] {
    const [first, end] = [String(from), String(rangeEnd)];
    const isWatched = (key: string): boolean =>
      end === '' ? key === first : key >= first && (end === '\0' || key < end);
    const hasPuts = !filters.includes(WatchCreateRequest_FilterType.NOPUT);
    return this.log
      .filter(({ revision }) => revision >= startRevision)
      .flatMap(({ rows, revision }) =>
        [...rows]
          .filter(([key, row]) => isWatched(key) && (row === null || hasPuts))
          .map(([key, row]) =>
            row === null
              ? {
                  type: Event_EventType.DELETE,
                  kv: { key: Buffer.from(key), modRevision: revision },
                }
              : {
                  type: Event_EventType.PUT,
                  kv: this.#machine.range(key, '', { revision }).kvs[0],
                },
          ),
      );
  }

  #read<T extends object>(read: () => T): T {
    try {
      return this.#withHeader(read());
    } catch (error) {
      if (!(error instanceof CodedError) || error.code !== 'Compacted') throw error;
      reach('history: a compacted read');
      throw remoteError('Compacted');
    }
  }

  #withHeader<T extends object>(response: T): T {
    return { ...response, header: { clusterId: 1n, revision: this.#machine.state.revision } };
  }

  #record(keys: readonly string[], cause: Pick<Commit, 'isByApp' | 'endedLease'>): void {
    const rowOf = (key: string): [string, Row] => {
      const [kv] = this.#machine.range(key).kvs;
      return [key, kv === undefined ? null : { value: String(kv.value), lease: kv.lease }];
    };
    const { revision } = this.#machine.state;
    this.log.push({ revision, rows: new Map(keys.map(rowOf)), ...cause });
  }
}
