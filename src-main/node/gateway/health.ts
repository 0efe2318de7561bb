import { errorMessage } from '#base/errors.ts';
import { AlarmType } from '#proto/etcd/rpc.ts';
import type { Backend } from '../api/backend.ts';
import { readWithQuorum } from './checks.ts';

export interface HealthQuery {
  /** The names of alarms to ignore. */
  excludedAlarms: ReadonlySet<string>;
  /** Checks only this member, without requiring a leader or a quorum. */
  serializable: boolean;
}

const ALARM_NAMES = new Map<number, string>(
  Object.entries(AlarmType).map(([name, number]) => [number, name]),
);

/**
 * Returns why the member is unhealthy, in the wording of etcd's /health, or an empty string. A healthy member has no
 * alarm, has a leader, and can complete a linearizable read.
 */
export async function unhealthyReason(backend: Backend, query: HealthQuery): Promise<string> {
  for (const { alarm } of backend.state.alarms()) {
    const name = ALARM_NAMES.get(alarm) ?? 'UNKNOWN';
    if (!query.excludedAlarms.has(name)) return `ALARM ${name}`;
  }
  if (query.serializable) return '';
  if (backend.status().leader === 0n) return 'RAFT NO LEADER';
  try {
    await readWithQuorum(backend);
  } catch (error) {
    return `RANGE ERROR:${errorMessage(error)}`;
  }
  return '';
}
