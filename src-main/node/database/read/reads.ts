import type {
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { CurrentPrincipal, FoundKeys, StateReads } from '../../api/backend.ts';
import { HeaderWriter } from '../../api/header-writer.ts';
import { type EncodedRange, RangeWriter } from '../../api/kv/range-writer.ts';
import { withOpHeaders } from '../../api/kv/txn-headers.ts';
import { ReadScheduler } from '../../api/read-scheduler.ts';
import { passFindings } from '../../apply/findings.ts';
import { checkPermissions } from '../../apply/permissions.ts';
import { readTxn } from '../../apply/txn.ts';
import type { LeaseView } from '../../lease/types.ts';
import { keyRangeOf } from '../../mvcc/key-range.ts';
import type { KvState } from '../../mvcc/kv-state.ts';
import { checkReadRevision, hasRevisionFilter, rangeKeys, walkKeys } from '../../mvcc/range.ts';
import type { KvOperations } from '../../mvcc/types.ts';
import type { CallContext } from '../../rpc/service.ts';
import { CURRENT_BYTES } from '../../storage/schema/current.ts';
import { leaseKeyBounds, leaseKeyUserKey } from '../../storage/schema/small-tables.ts';
import { bytesOf, idOf, numberOf } from '../columns.ts';
import { hintRange, hintRequest } from '../load/hints.ts';
import type { LoadedState } from '../load/loading.ts';
import type { SqlRow, Statement } from '../session.ts';
import { DirectList, isPlainList, type ListResult } from './direct-list.ts';
import type { Reader, ReaderDeps } from './reader.ts';
import { RecentCounts } from './recent-counts.ts';

export interface ReadsDeps extends Omit<ReaderDeps, 'tracker' | 'deadlines'> {
  reader: Reader;
  operations: KvOperations;
  header(revision: number): ResponseHeader;
  compacted(revision: number): Promise<void>;
}

/** Reads keys and leases from the database. */
export class DatabaseReads implements StateReads {
  readonly #deps: ReadsDeps;
  readonly #scheduler: ReadScheduler;
  readonly #writer = new RangeWriter(new HeaderWriter());
  readonly #counts = new RecentCounts();
  /** Requests that share a statement also share a KvState. */
  readonly #keys = new WeakMap<LoadedState, KvState>();

  constructor(deps: ReadsDeps) {
    this.#deps = deps;
    this.#scheduler = new ReadScheduler(deps.clock);
  }

  async range(
    request: RangeRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<RangeResponse | EncodedRange> {
    // Backpressure: a client that is not reading its responses must wait.
    if (caller.isCongested === true) await this.#scheduler.take(caller, nothing, nothing);
    const { reader, cache } = this.#deps;
    if (isPlainGet(request)) {
      const { key } = request;
      if (cache.has(key) && (await reader.head()).revision <= cache.revision) {
        // The key may have been evicted during the wait.
        const version = cache.find(key);
        if (version !== undefined)
          return this.#respondToGet(version, cache.revision, request, principal);
      }
      const { get, head } = reader.get(key);
      const { revision } = await head;
      return this.#respondToGet(get.version, revision, request, principal);
    }
    // Only the first attempt streams into the response. A retry goes through LoadedRows.
    let isDirect = isPlainList(request);
    let list: DirectList | undefined;
    return reader.read(
      (state) => {
        list = isDirect ? new DirectList(request, state, this.#deps.header) : undefined;
        isDirect = false;
        hintRange(state, request, this.#counts, list);
      },
      (state) => {
        const kv = this.#keysAt(state, request, principal);
        const { more, count, response } = list?.finish(kv) ?? this.#list(state, kv, request);
        const revision = request.revision || state.head.revision;
        if (more) this.#counts.note(revision, rangeOf(request), count);
        return response;
      },
    );
  }

  #respondToGet(
    version: Buffer | null,
    revision: number,
    { key, rangeEnd }: RangeRequest,
    principal: CurrentPrincipal,
  ): EncodedRange {
    const { settings, operations } = this.#deps;
    if (settings.users.enabled) settings.access.requireRead(principal(), key, rangeEnd);
    operations.range++;
    this.#writer.begin(this.#deps.header(revision), key.length + (version?.length ?? 0));
    if (version !== null) this.#writer.add(key, version, version, CURRENT_BYTES);
    return this.#writer.finish({ more: false, count: version === null ? 0 : 1 });
  }

  #list(state: LoadedState, kv: KvState, request: RangeRequest): ListResult {
    const header = this.#deps.header(state.head.revision);
    const present = { ...request, revision: 0 };
    this.#writer.begin(header);
    const walked = walkKeys(kv, present, this.#writer);
    if (walked !== undefined) return { ...walked, response: this.#writer.finish(walked) };
    const response = { ...rangeKeys(kv, present), header };
    return { ...response, response };
  }

  txn(request: TxnRequest, caller: CallContext, principal: CurrentPrincipal): Promise<TxnResponse> {
    const value = { $case: 'txn', value: request } as const;
    return this.#deps.reader.read(
      (state) => hintRequest(state, value),
      (state) => {
        const { users, access } = this.#deps.settings;
        // A read-only transaction touches no leases.
        const leases = { keys: () => [] };
        if (users.enabled) checkPermissions({ access, leases }, principal(), value);
        const response = readTxn(this.#kvOf(state), request);
        passFindings(response, caller);
        const { revision } = state.head;
        return { ...withOpHeaders(response, revision), header: this.#deps.header(revision) };
      },
    );
  }

  keys(request: RangeRequest, principal: CurrentPrincipal): Promise<FoundKeys> {
    return this.#deps.reader.read(
      (state) => hintRange(state, request),
      (state) => {
        const kv = this.#keysAt(state, request, principal);
        const { kvs } = rangeKeys(kv, { ...request, revision: 0 });
        return { kvs, revision: state.head.revision };
      },
    );
  }

  async leases(): Promise<LeaseView[]> {
    const rows = await this.#ask({ text: 'SELECT id, ttl FROM lease ORDER BY id' });
    return rows.map(([id, ttl]) => ({ id: idOf(id), ttl: numberOf(ttl), remainingTtl: 0 }));
  }

  async leaseKeys(id: bigint): Promise<Buffer[]> {
    if (this.#deps.shards !== undefined) {
      return this.#deps.reader.read(
        ({ present }) => present.missing.leaseKeys.add(id),
        ({ present }) => Array.from(present.keys('leaseKeys', leaseKeyBounds(id)), leaseKeyUserKey),
      );
    }
    const rows = await this.#ask({
      text: 'SELECT key FROM live WHERE lease = $1 AND lease <> 0 ORDER BY key',
      values: [id],
    });
    return rows.map(([key]) => bytesOf(key));
  }

  compacted(revision: number): Promise<void> {
    return this.#deps.compacted(revision);
  }

  #ask(statement: Statement): Promise<SqlRow[]> {
    const { connections, clock } = this.#deps;
    return connections.runWithRetry(statement, clock);
  }

  #kvOf(state: LoadedState): KvState {
    return this.#keys.getOrInsertComputed(state, () => state.keys(this.#deps.operations));
  }

  /**
   * Returns the keys at the requested revision. Throws if the principal lacks permission or the revision is
   * unavailable.
   */
  #keysAt(state: LoadedState, request: RangeRequest, principal: CurrentPrincipal): KvState {
    const { users, access } = this.#deps.settings;
    if (users.enabled) access.requireRead(principal(), request.key, request.rangeEnd);
    const kv = this.#kvOf(state);
    checkReadRevision(kv, request.revision);
    return request.revision > 0 && kv.past !== undefined ? kv.past(request.revision) : kv;
  }
}

/** Returns true if the request reads one key at the current revision. */
function isPlainGet(request: RangeRequest): boolean {
  const { rangeEnd, revision, keysOnly, countOnly } = request;
  return (
    rangeEnd.length === 0 &&
    revision === 0 &&
    !keysOnly &&
    !countOnly &&
    !hasRevisionFilter(request)
  );
}

const rangeOf = ({ key, rangeEnd }: RangeRequest) => keyRangeOf(key, rangeEnd);

function nothing(): number {
  return 0;
}
