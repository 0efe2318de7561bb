// Runs a batch of requests in memory, with the code of apply/, over the rows loaded from the database.
import type { Principal } from '#proto/raftdeck/internal.ts';
import { applyRequest } from '../../apply/apply-request.ts';
import type { ApplyContext } from '../../apply/context.ts';
import type { ApplyResponses, InternalRequestBody, RequestKind } from '../../apply/types.ts';
import { isNodeError, type NodeError } from '../../errors.ts';
import type { LeaseView } from '../../lease/types.ts';
import { MemberTable } from '../../membership/member-table.ts';
import { compactTo } from '../../mvcc/compaction.ts';
import type { KvState } from '../../mvcc/kv-state.ts';
import type { KvOperations } from '../../mvcc/types.ts';
import { idKey } from '../../storage/schema/numbers.ts';
import {
  decodeLease,
  encodeLease,
  leaseKeyBounds,
  leaseKeyUserKey,
} from '../../storage/schema/small-tables.ts';
import { type LoadedRows, NOT_LOADED } from '../load/loaded-rows.ts';
import { type LoadedState, TOO_NEW } from '../load/loading.ts';
import type { SettingTables } from '../settings.ts';

export interface BatchRequest {
  readonly request: InternalRequestBody;
  readonly principal: Principal | undefined;
}

/** Returns true if the request changes users, roles or alarms. */
export function changesSettings({ request: { $case } }: BatchRequest): boolean {
  if ($case === 'put' || $case === 'txn') return false;
  return $case === 'alarm' || /^(?:auth|user|role)/.test($case);
}

export type RequestResult =
  { response: ApplyResponses[RequestKind]; revision: number } | { refusal: NodeError };

/** The result of a batch. It may cover only the first requests; the rest go into the next batch. */
export interface Applied {
  results: RequestResult[];
  revision: number;
  compacted: number;
  operations: Readonly<KvOperations>;
}

/** Adapts the loaded lease rows to the interface of apply/. Expiry uses the database's clock. */
class LoadedLeases {
  readonly #rows: LoadedRows;

  constructor(rows: LoadedRows) {
    this.#rows = rows;
  }

  has(id: bigint): boolean {
    return this.get(id) !== undefined;
  }

  get(id: bigint): LeaseView | undefined {
    const row = this.#rows.get('leases', idKey(id));
    return row && decodeLease(row);
  }

  put(lease: LeaseView): void {
    this.#rows.put('leases', idKey(lease.id), encodeLease(lease));
  }

  delete(id: bigint): void {
    this.#rows.delete('leases', idKey(id));
  }

  keys(id: bigint): Buffer[] {
    return Array.from(this.#rows.keys('leaseKeys', leaseKeyBounds(id)), leaseKeyUserKey);
  }
}

function contextOf(state: LoadedState, kv: KvState, settings: SettingTables): ApplyContext {
  return {
    ...settings,
    kv,
    leases: new LoadedLeases(state.present),
    members: new MemberTable(state.present),
    compactor: { schedule: (revision) => compactTo(kv, revision) },
    appliedIndex: () => state.head.sequence,
    onCommit: () => {},
  };
}

/**
 * Applies the requests in order to the loaded rows, each in its own revision. Returns undefined if more rows must be
 * loaded. It runs every request even then, so that one round trip can load all missing rows.
 */
export function applyAll(
  state: LoadedState,
  settings: SettingTables,
  requests: readonly BatchRequest[],
): Applied | undefined {
  state.present.rewind();
  const kv = state.keys({ put: 0, delete: 0, range: 0, txn: 0 });
  const context = contextOf(state, kv, settings);
  const results: RequestResult[] = [];
  let isComplete = true;
  for (const { request, principal } of requests) {
    try {
      const response = applyRequest(context, { id: 0n, request, principal });
      results.push({ response, revision: kv.head });
    } catch (error) {
      if (error === NOT_LOADED) isComplete = false;
      else if (error === TOO_NEW) break;
      else if (isNodeError(error)) results.push({ refusal: error });
      // After a missing row the state is incomplete, so errors of later requests are meaningless.
      else if (isComplete) throw error;
    }
    kv.commit();
  }
  if (!isComplete) return undefined;
  const { revision, compactRevision: compacted, operations } = kv;
  return { results, revision, compacted, operations };
}
