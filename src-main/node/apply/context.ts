import type { AlarmTable } from '../alarm/alarm-table.ts';
import type { Access } from '../auth/access.ts';
import type { AccessTable } from '../auth/access-table.ts';
import type { LeaseTable } from '../lease/lease-table.ts';
import type { LeaseEvents } from '../lease/types.ts';
import type { MemberTable } from '../membership/member-table.ts';
import type { Compactor } from '../mvcc/compaction.ts';
import type { KvState } from '../mvcc/kv-state.ts';

/**
 * The parts of the replicated state that a request handler may read and change. A handler runs all checks before its
 * first write, so it either succeeds or throws a NodeError without changing anything. It must not depend on anything
 * that can differ between members: clocks, file sizes, flags or compaction progress.
 */
export interface ApplyContext {
  readonly kv: KvState;
  readonly leases: Pick<LeaseTable, 'has' | 'get' | 'put' | 'delete' | 'keys'>;
  readonly alarms: AlarmTable;
  readonly members: MemberTable;
  readonly compactor: Pick<Compactor, 'schedule'>;
  readonly users: AccessTable;
  readonly access: Access;
  /** Returns the index of the entry being applied. */
  appliedIndex(): number;
  /** Queues a notification for the leader's lease clock, which runs after the request commits. */
  onCommit(notify: (events: LeaseEvents) => void): void;
}
