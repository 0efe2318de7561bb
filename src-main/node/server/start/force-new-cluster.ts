/** Implements --force-new-cluster, which recovers a cluster that has permanently lost its quorum. */
import { CodedError } from '#base/errors.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import { InternalRequest, MembershipChange } from '#proto/raftdeck/internal.ts';
import { ConfChange, type ConfState, EntryType } from '#proto/raftdeck/raft.ts';
import type { BatchingStateMachine } from '../../apply/state-machine.ts';
import type { RaftRestore } from '../../raft/types.ts';
import type { StateStore } from '../../storage/types.ts';

/** Throws if the member joined a cluster but never received its data. */
export function checkHasData(state: BatchingStateMachine): void {
  if (state.appliedIndex > 0) return;
  throw new CodedError('StateMissing', "this member has never received the cluster's data", {
    hint: 'Use --force-new-cluster on another member, or restore a snapshot. Nothing was changed.',
  });
}

/**
 * Applies the rest of the log, and then a configuration in which `self` is the only member. Afterwards the state is
 * ahead of the log, as after installing a snapshot.
 *
 * etcd drops the entries that the member does not know to be committed. They are kept here, because a follower learns of
 * a commit only after the client does, so they may be acknowledged writes.
 */
export async function forceNewCluster(
  self: Member,
  { entries, hardState }: RaftRestore,
  state: BatchingStateMachine,
  store: StateStore,
): Promise<void> {
  const alone: ConfState = {
    voters: [self.ID],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  for (const { index, term, type, data } of entries) {
    if (index <= state.appliedIndex) continue;
    if (type === EntryType.CONF_CHANGE) {
      // An added member must be known, so that it is recorded as removed and can never connect again.
      const { member } = MembershipChange.decode(ConfChange.decode(data).context);
      const other = member?.ID === self.ID ? undefined : member;
      const learners = other === undefined ? [] : [other.ID];
      state.applyConfChange(index, term, { ...alone, learners }, other);
    } else if (data.length === 0) {
      state.applyEmpty(index, term);
    } else {
      state.apply(index, term, InternalRequest.decode(data));
    }
    await store.pressure;
  }
  const term = Math.max(hardState.term, state.appliedTerm) + 1;
  state.applyConfChange(state.appliedIndex + 1, term, alone, self);
  await store.flush();
}
