/** Decides whether the cluster has lost its quorum, also when no member can report it. */
import type { Message } from '#base/message.ts';
import type { Facts } from '#contract/diagnosis/facts.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { usedAddresses } from './addresses.ts';
import { namesOf } from './availability.ts';
import { hasLeader, isRunning, quorumSize, votersOf } from './members.ts';
import type { Observations } from './observations.ts';
import { hasQuorum, isWorking } from './progress.ts';
import { failed, listOf, PASSED, type Rule, skipped, suspect, type Verdict } from './verdict.ts';

type AddressStates = Extract<Facts, { kind: 'quorum' }>['addresses'];

export const noQuorum: Rule = (seen) => {
  if (seen.isOnDatabase) return [];
  if (hasQuorum(seen)) return [PASSED];
  if (seen.availability === 'interrupted') return [suspect(null)];
  const voters = votersOf(seen);
  const running = voters.filter(isRunning);
  const threshold = quorumSize(seen);
  const isLeaderless = running.some((member) => hasLeader(member) === false);
  if (seen.availability === 'unreachable' && !isLeaderless) return [withoutResponse(seen)];
  // The members that are visible from here may have stalled while the others serve.
  const possible = voters.filter((member) => isWorking(seen, member) !== false);
  // The only voter needs no other member, so its stall is the entire cause.
  const isAlone = voters.length === 1 && running.length === 1;
  if (!isLeaderless && (possible.length >= threshold || !seen.hasMemberList || isAlone)) {
    return [skipped(null, diagnosisMessage('gap.quorum'))];
  }
  const counts = { running: running.length, voters: voters.length, quorum: threshold };
  const hidden = voters.filter(({ reach, isUnstarted }) => reach === 'unseen' && !isUnstarted);
  const isPartlySeen = !seen.hasMemberList || hidden.length > 0;
  const summary = isPartlySeen
    ? diagnosisMessage('evidence.leaderlessHere', { names: namesOf(running) })
    : diagnosisMessage(
        running.length < threshold ? 'evidence.tooFew' : 'evidence.noMajority',
        counts,
      );
  const isConfirmed = seen.hasMemberList ? hidden.length < threshold : doMostRefuse(statesOf(seen));
  const measured = running.length < threshold ? running.length : possible.length;
  return [lost(seen, measured, summary, isConfirmed ? null : 'title.noQuorumHere')];
};

/**
 * After its start, etcd accepts connections but serves none until it has joined a quorum. A frozen member, and one that
 * is out of file descriptors, look the same.
 */
function withoutResponse(seen: Observations): Verdict {
  const unreachable = skipped(null, diagnosisMessage('gap.unreachable'));
  const ports = seen.metricsPorts.map(({ scrape }) => scrape);
  const isLeaderKnown = seen.members.some(isRunning) || ports.some((scrape) => scrape.hasLeader);
  if (isLeaderKnown || !seen.members.some(({ isSlow }) => isSlow)) return unreachable;
  const states = statesOf(seen);
  if (states.length < usedAddresses(seen).length) return suspect(null);
  const has = (wanted: string) => states.some(({ state }) => state === wanted);
  // A tunnel does not report that a connection was accepted, but a refusal shows that it works.
  const isWaiting = has('waiting') || (has('silent') && (has('refused') || ports.length > 0));
  if (!isWaiting || has('responds')) return unreachable;
  const addresses = listOf(
    states.map(({ url, state }) => diagnosisMessage(`state.${state}`, { url })),
  );
  if (ports.length > 0) {
    const summary = diagnosisMessage('evidence.waitingLeaderless', { addresses });
    const isConfirmed =
      doMostRefuse(states) || (ports.length > 1 && 2 * ports.length > states.length);
    return lost(seen, 0, summary, isConfirmed ? null : 'title.noQuorumHere');
  }
  if (doMostRefuse(states))
    return lost(seen, 0, diagnosisMessage('evidence.waiting', { addresses }), null);
  return lost(
    seen,
    0,
    diagnosisMessage('evidence.mayBeWaiting', { addresses }),
    'title.noneServes',
  );
}

/** Returns the state of each address that has been visited. */
function statesOf(seen: Observations): AddressStates {
  return usedAddresses(seen).flatMap(({ url, visits }) => {
    const member = seen.members.find((one) => one.url === url && one.id !== null)?.name ?? null;
    return visits.slice(-1).map(({ state }) => ({ url, member, state }));
  });
}

function doMostRefuse(states: AddressStates): boolean {
  return 2 * states.filter(({ state }) => state === 'refused').length > states.length;
}

/** `doubt` is the title of a finding whose rival causes were not ruled out. */
function lost(
  seen: Observations,
  measured: number,
  summary: Message,
  doubt: 'title.noQuorumHere' | 'title.noneServes' | null,
): Verdict {
  return failed('no-quorum', {
    severity: 'critical',
    member: null,
    measured,
    threshold: quorumSize(seen),
    unit: 'count',
    summary,
    ...(doubt !== null && {
      title: diagnosisMessage(doubt),
      consequence: diagnosisMessage('consequence.noneServes'),
    }),
    facts: { kind: 'quorum', addresses: statesOf(seen), isConfirmed: doubt === null },
  });
}
