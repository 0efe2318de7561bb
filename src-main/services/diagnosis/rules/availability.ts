/** Rules about members that are missing, and about nodes that have lost their database. */
import type { Message } from '#base/message.ts';
import type { DownCause } from '#contract/diagnosis/facts.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { stateAt } from './addresses.ts';
import { hasLeader, isRunning, leaderOf, notExamined } from './members.ts';
import type { MemberObservations, Observations } from './observations.ts';
import { backlogOf, hasQuorum, linksTo, MAX_SILENCE_MS, silenceOf } from './progress.ts';
import { failed, PASSED, type Rule, skipped, suspect, type Verdict } from './verdict.ts';

type Member = MemberObservations;

/** Only a process that has exited, or a port that refuses, shows that a member is down. */
const DOWN_TITLES = {
  paused: 'title.member-down',
  stopped: 'title.member-down',
  crashed: 'title.member-down',
  refused: 'title.member-down',
  silent: 'title.downOrCutOff',
  forPeers: 'title.downOrCutOff',
  waiting: 'title.notServing',
  onlyForApp: 'title.notServing',
} as const satisfies Record<DownCause, string>;

export const noDatabase: Rule = (seen) => {
  if (!seen.isOnDatabase) return [];
  const lost = (member: string | null, measured: number): Verdict =>
    failed('no-database', {
      severity: member === null ? 'critical' : 'warning',
      member,
      measured,
      threshold: 1,
      unit: 'count',
      summary: diagnosisMessage(
        member === null ? 'evidence.noDatabase' : 'evidence.nodeNoDatabase',
      ),
    });
  if (seen.availability === 'noDatabase') return [lost(null, 0)];
  if (seen.availability === 'interrupted') return [suspect(null)];
  if (seen.availability !== 'served') return [skipped(null, diagnosisMessage('gap.unreachable'))];
  const cutOff = seen.members.filter((member) => hasLeader(member) === false);
  return cutOff.length === 0 ? [PASSED] : cutOff.map(({ name }) => lost(name, 0));
};

export const memberDown: Rule = (seen) => {
  // Without any response, the route from this machine is as likely at fault as the members.
  if (!seen.isLocal && !seen.members.some(isRunning)) {
    return [skipped(null, diagnosisMessage('gap.unreachable'))];
  }
  const verdicts = seen.members.map((member) => {
    if (isRunning(member)) return PASSED;
    if (member.isUnstarted) return notExamined(member);
    return member.reach === 'unseen' ? downForPeers(seen, member) : downForApp(seen, member);
  });
  return seen.hasMemberList
    ? verdicts
    : [...verdicts, skipped(null, diagnosisMessage('gap.memberList'))];
};

function downForApp(seen: Observations, member: Member): Verdict {
  const { name, process, error } = member;
  if (member.isDefragmenting) return skipped(name, diagnosisMessage('gap.defragmenting'));
  if (process === 'starting' || process === 'stopping') return suspect(name);
  if (process === 'paused' || process === 'stopped') {
    return down(seen, member, process, diagnosisMessage(`evidence.${process}`));
  }
  if (process === 'crashed' || process === 'backoff') {
    return down(seen, member, 'crashed', diagnosisMessage('evidence.crashed'));
  }
  // A probe waits longer than a poll, which distinguishes a slow member from a dead one.
  if (error === null || member.probes.at(-1)?.hasResponded !== false) return suspect(name);
  const links = linksTo(seen, member);
  const isOnlyForApp = !member.isSlow && links.length > 0 && links.every(({ isUp }) => isUp);
  if (isOnlyForApp) {
    return down(seen, member, 'onlyForApp', diagnosisMessage('evidence.silentForApp', { error }));
  }
  const state = stateAt(seen, member);
  if (state === 'waiting') {
    return down(
      seen,
      member,
      'waiting',
      diagnosisMessage('evidence.acceptsOnly', { url: member.url }),
    );
  }
  const isRefused = state === undefined ? !member.isSlow : state === 'refused';
  return down(
    seen,
    member,
    isRefused ? 'refused' : 'silent',
    diagnosisMessage('evidence.silent', { error }),
  );
}

function downForPeers(seen: Observations, member: Member): Verdict {
  const links = linksTo(seen, member);
  if (links.length === 0) return notExamined(member);
  if (links.some(({ isUp }) => isUp)) {
    const silentMs = silenceOf(seen, member) ?? 0;
    const isCut = links.some(({ from, isUp }) => from === leaderOf(seen) && !isUp);
    // A member that is also behind may have a hung disk, which is reported as a stall.
    if (silentMs < MAX_SILENCE_MS || isCut || backlogOf(seen, member) !== null) return PASSED;
    const seconds = Math.round(silentMs / 1_000);
    return down(
      seen,
      member,
      'forPeers',
      diagnosisMessage('evidence.silentForLeader', { seconds }),
    );
  }
  if (!links.every(({ isConfirmedDown }) => isConfirmedDown)) return suspect(member.name);
  // The leader is alive if the members that report it as disconnected still name it.
  if (member === leaderOf(seen)) return suspect(member.name);
  const names = namesOf(links.map(({ from }) => from));
  return down(seen, member, 'forPeers', diagnosisMessage('evidence.downForPeers', { names }));
}

function down(seen: Observations, member: Member, cause: DownCause, summary: Message): Verdict {
  return failed('member-down', {
    severity: 'warning',
    member: member.name,
    measured: 0,
    threshold: 1,
    unit: 'count',
    title: diagnosisMessage(DOWN_TITLES[cause]),
    summary,
    facts: { kind: 'down', cause, url: member.url },
    consequence: consequenceOfDown(seen, member),
  });
}

function consequenceOfDown(seen: Observations, member: Member): Message {
  if (member.isLearner || seen.isOnDatabase) return diagnosisMessage('consequence.nonVoterDown');
  return diagnosisMessage(hasQuorum(seen) ? 'consequence.member-down' : 'consequence.downNoQuorum');
}

export const memberUnstarted: Rule = (seen) => {
  if (seen.isOnDatabase) return [];
  if (!seen.hasMemberList) return [skipped(null, diagnosisMessage('gap.memberList'))];
  const unstarted = seen.members.filter(({ isUnstarted }) => isUnstarted);
  if (unstarted.length === 0) return [PASSED];
  return unstarted.map(({ name, isLearner }) =>
    failed('member-unstarted', {
      severity: 'warning',
      member: name,
      measured: unstarted.length,
      threshold: 0,
      unit: 'count',
      summary: diagnosisMessage('evidence.unstarted'),
      consequence: diagnosisMessage(
        isLearner ? 'consequence.learnerUnstarted' : 'consequence.member-unstarted',
      ),
    }),
  );
};

export function namesOf(members: readonly Member[]): string {
  return members.map(({ name }) => name).join(', ');
}
