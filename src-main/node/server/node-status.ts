import { AlarmType } from '#proto/etcd/rpc.ts';
import type { NodeStatus } from '../api/backend.ts';
import type { StateMachine } from '../apply/types.ts';
import type { RaftStatus } from '../raft/types.ts';

/** Builds the member's Status response, with etcd's error texts. */
export function nodeStatus(
  { leader, term, commit }: Pick<RaftStatus, 'leader' | 'term' | 'commit'>,
  { appliedIndex, alarms }: { appliedIndex: number; alarms: ReturnType<StateMachine['alarms']> },
  isLearner: boolean,
): NodeStatus {
  const errors = leader === 0n ? ['etcdserver: no leader'] : [];
  for (const { memberID, alarm } of alarms) {
    const type = alarm === AlarmType.NOSPACE ? 'NOSPACE' : 'CORRUPT';
    errors.push(`memberID:${memberID} alarm:${type} `);
  }
  // After a snapshot, the state can be ahead of Raft's commit index until the marker is in the log. Applied entries are
  // always committed.
  const commitIndex = Math.max(commit, appliedIndex);
  return { leader, raftTerm: term, commitIndex, appliedIndex, isLearner, errors };
}
