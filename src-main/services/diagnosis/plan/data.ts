/** Plans for members whose data differs, and for the CORRUPT alarm. */
import type { Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import {
  type Draft,
  list,
  membersOf,
  namesOf,
  SNAPSHOT_FOLDER,
  snapshotsOf,
  write,
} from './draft.ts';
import { addAgain, moveLeader, retire } from './membership.ts';
import type { Member } from './situation.ts';

/**
 * - sound: nothing suggests a difference.
 * - minority: `wrong` differ from a majority that agrees.
 * - staleAlarm: the alarm outlived its cause, as after its member was removed.
 * - uncompared: more members have to be compared before the wrong one is known.
 * - undecided: all were compared, and no majority agrees.
 */
type DataState = 'sound' | 'minority' | 'staleAlarm' | 'uncompared' | 'undecided';

export interface DataVerdict {
  state: DataState;
  findings: Detection[];
  /** Empty unless the state is `minority`. */
  wrong: Member[];
}

/** An alarm alone never condemns a member, because etcd's leader raises it even if its own data is the wrong one. */
export function judgeData(draft: Draft): DataVerdict {
  const { difference, equalMembers } = draft.situation;
  const findings = draft.find('diverged', 'auth-diverged');
  const verdict = (state: DataState, wrong: Member[] = []) => ({ state, findings, wrong });
  if (findings.length === 0) return verdict('sound');
  const voters = draft.voters.filter(({ isUnstarted }) => !isUnstarted);
  const inRoles = draft.find('auth-diverged');
  const isOpen = difference?.minority.length === 0 || inRoles.some(({ member }) => member === null);
  const names = [...(difference?.minority ?? []), ...membersOf(inRoles)];
  const wrong = draft.members.filter(({ name }) => names.includes(name));
  const foreign = membersOf(draft.find('member-foreign'));
  const agreeing = voters.filter((one) => !wrong.includes(one) && !foreign.includes(one.name));
  if (!isOpen && wrong.length > 0 && 2 * agreeing.length > voters.length) {
    return verdict('minority', wrong);
  }
  if (isOpen || wrong.length > 0) {
    const isMissing = ({ name, reach, isWorking }: Member) =>
      reach !== 'answers' || isWorking === false || difference?.compared.includes(name) === false;
    return verdict(voters.some(isMissing) ? 'uncompared' : 'undecided');
  }
  const [only] = voters;
  if (voters.length === 1 && draft.situation.hasMemberList) {
    return verdict(only?.isAlarmed ? 'undecided' : 'staleAlarm');
  }
  const areEqual = voters.length > 0 && voters.every(({ name }) => equalMembers.includes(name));
  return verdict(areEqual ? 'staleAlarm' : 'uncompared');
}

export function saveEvidence(draft: Draft, { findings, wrong }: DataVerdict): void {
  const reachable = draft.voters.filter(({ reach }) => reach === 'answers' || reach === 'refuses');
  const stalled = membersOf(draft.find('member-stalled'));
  const members = namesOf(reachable).filter((name) => !stalled.includes(name));
  if (members.length > 0) {
    const key = draft.hasQuorum ? 'save-snapshots' : 'save-without-quorum';
    const text = planMessage(key, { names: list(members), folder: SNAPSHOT_FOLDER });
    draft.add(findings, 'save-snapshots', text, { members, command: snapshotsOf(members) });
  }
  const foreign = membersOf(draft.find('member-foreign'));
  const others = namesOf(draft.voters.filter(({ isUnstarted }) => !isUnstarted)).filter(
    (name) => !members.includes(name) && !foreign.includes(name),
  );
  if (others.length > 0) {
    const text = planMessage('save-folders', { names: list(others) });
    draft.add(findings, 'save-folders', text, { members: others });
  }
  // A member that returns would get its snapshot from the leader.
  if (draft.hasQuorum) moveLeader(draft, findings, namesOf(wrong));
}

/** Returns false if the wrong data is not known yet. Nothing may then be compacted or replaced. */
export function repairData(draft: Draft, { state, findings, wrong }: DataVerdict): boolean {
  if (state === 'sound') return true;
  if (state === 'uncompared') return false;
  if (state === 'undecided') {
    const id = draft.voters.length === 1 ? 'restore-backup' : 'choose-data';
    draft.add(findings, id, planMessage(id), { interrupts: 'cluster', loses: 'writes' });
    return false;
  }
  const foreign = membersOf(draft.find('member-foreign'));
  draft.requireWorking(findings, [...namesOf(wrong), ...foreign]);
  for (const member of wrong) retire(draft, findings, member);
  // A member that joined during the alarm could not apply the writes in the log.
  if (draft.situation.hasCorruptAlarm) {
    const text = planMessage(state === 'staleAlarm' ? 'disarm-stale' : 'disarm-corrupt');
    const command = write('storage', 'disarm', 'corrupt');
    draft.add(findings, 'disarm-corrupt', text, { members: [], action: 'openStorage', command });
  }
  for (const member of wrong) addAgain(draft, findings, member);
  return true;
}
