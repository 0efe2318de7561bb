/** Rules about members that respond, but do not take part in the cluster. */
import type { Message } from '#base/message.ts';
import type { StallCause } from '#contract/diagnosis/facts.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { namesOf } from './availability.ts';
import {
  hasLeader,
  isRunning,
  leaderOf,
  notExamined,
  scrapesOf,
  spanMs,
  trailing,
  withoutMetrics,
} from './members.ts';
import type { MemberObservations, Observations, Scrape } from './observations.ts';
import {
  backlogOf,
  cutFrom,
  hasQuorum,
  isReplicating,
  isWorking,
  linksBetween,
  linksTo,
  silenceOf,
} from './progress.ts';
import {
  failed,
  formatCount,
  PASSED,
  type Rule,
  sampling,
  skipped,
  suspect,
  type Verdict,
} from './verdict.ts';

type Member = MemberObservations;

/** A member that has just started or has just seen an election recovers within this time. */
const RECOVERY_MS = 2_000;
/** etcd's transport sends keepalives on both streams to a peer even while Raft is stuck, and counts them as sent. */
const KEEPALIVE = { everyMs: 5_000 / 3, maxBytes: 64 } as const;

export const memberIsolated: Rule = (seen) => {
  if (seen.isOnDatabase) return [];
  return seen.members.map((member) => {
    const { name } = member;
    const knowsLeader = hasLeader(member);
    if (knowsLeader === null) return notExamined(member);
    if (knowsLeader) return PASSED;
    if (!hasQuorum(seen)) return skipped(name, diagnosisMessage('gap.noQuorum'));
    const probes = trailing(
      member.probes,
      ({ hasResponded, read, position }) =>
        hasResponded && read !== 'served' && !position?.leaderId,
    );
    const forMs = (probes.at(-1)?.endedAtMs ?? 0) - (probes[0]?.endedAtMs ?? 0);
    if (forMs < RECOVERY_MS) return suspect(name);
    return failed('member-isolated', {
      severity: member.isLearner ? 'warning' : 'critical',
      member: name,
      peers: cutFrom(seen, member).map((peer) => peer.name),
      measured: forMs,
      threshold: RECOVERY_MS,
      unit: 'ms',
      summary: diagnosisMessage('evidence.isolated'),
    });
  });
};

export const memberStalled: Rule = (seen) =>
  seen.members.map((member) => {
    const { name } = member;
    if (member.isDefragmenting) return skipped(name, diagnosisMessage('gap.defragmenting'));
    if (member.reach === 'unseen' && !member.isUnstarted) return stalledInLog(seen, member);
    if (!isRunning(member)) return notExamined(member);
    if (hasLeader(member) === false) return skipped(name, diagnosisMessage('gap.noLeader'));
    return member.isLearner ? stalledInLog(seen, member) : stalledInReads(seen, member);
  });

function stalledInReads(seen: Observations, member: Member): Verdict {
  const { name, probes } = member;
  const newest = probes.at(-1);
  if (newest === undefined) return sampling(name);
  if (newest.read === 'served') return PASSED;
  const timeouts = trailing(probes, ({ read }) => read === 'timeout');
  // One timeout can be an election, unless another member served reads throughout it.
  const isAlone = seen.members.some((other) => {
    const during = other.probes.filter(
      ({ startedAtMs, endedAtMs }) =>
        endedAtMs >= newest.startedAtMs && startedAtMs <= newest.endedAtMs,
    );
    const isSameTerm = during.every(({ position }) => position?.term === during[0]?.position?.term);
    return during.length > 0 && isSameTerm && during.every(({ read }) => read === 'served');
  });
  if (timeouts.length < (isAlone ? 1 : 2)) return suspect(name);
  const committed = seen.members.map((one) => one.probes.at(-1)?.position?.commitIndex ?? 0);
  const behind = newest.position ? Math.max(...committed) - newest.position.appliedIndex : 0;
  const seconds = Math.round(newest.readMs / 1_000);
  const evidence = behind > 0 ? 'evidence.stalledBehind' : 'evidence.stalled';
  const summary = newest.hasResponded
    ? diagnosisMessage(evidence, { seconds, entries: formatCount(behind) })
    : diagnosisMessage('evidence.statusHangs', { seconds });
  const forMs = newest.endedAtMs - (timeouts[0]?.startedAtMs ?? 0);
  return stalled(seen, member, forMs, summary);
}

/** Judges a learner, which serves no linearizable reads, or a member that only the leader reports on. */
function stalledInLog(seen: Observations, member: Member): Verdict {
  const backlog = backlogOf(seen, member);
  if (backlog === null) {
    const progress = isWorking(seen, member);
    if (progress !== null) return progress ? PASSED : notExamined(member);
    return isReplicating(seen, member) === false ? sampling(member.name) : notExamined(member);
  }
  // A member that has lost all its connections is down, and falls behind only as a result.
  const links = linksTo(seen, member);
  if (!isRunning(member) && links.length > 0 && !links.some(({ isUp }) => isUp))
    return notExamined(member);
  if (backlog.forMs < RECOVERY_MS) return suspect(member.name);
  const entries = formatCount(backlog.entries);
  return stalled(seen, member, backlog.forMs, diagnosisMessage('evidence.backlog', { entries }));
}

function stalled(seen: Observations, member: Member, forMs: number, symptom: Message): Verdict {
  const cause = stallCause(seen, member);
  return failed('member-stalled', {
    severity: member.isLearner ? 'warning' : 'critical',
    member: member.name,
    measured: forMs,
    threshold: RECOVERY_MS,
    unit: 'ms',
    ...(cause !== 'unknown' && { title: diagnosisMessage(`title.stall.${cause}`) }),
    summary: diagnosisMessage(`evidence.stall.${cause}`, { symptom }),
    facts: { kind: 'stall', cause },
  });
}

function stallCause(seen: Observations, member: Member): StallCause {
  const scrapes = scrapesOf(member);
  const newest = scrapes.at(-1);
  // A defragmentation cannot close the old file while a download reads from it.
  if (newest?.isDefragmenting) return newest.downloads > 0 ? 'snapshot' : 'defragmentation';
  // A follower whose disk hangs sends only keepalives, whereas this one sends what the leader does not receive.
  const silentMs = silenceOf(seen, member) ?? 0;
  const sentBytes = (scrape: Scrape | undefined) =>
    scrape?.peerSentBytes[leaderOf(seen)?.id ?? ''] ?? 0;
  const lastSpanMs = spanMs(scrapes.slice(-2));
  const keepaliveBytes = KEEPALIVE.maxBytes * (1 + Math.ceil(lastSpanMs / KEEPALIVE.everyMs));
  const isSending = sentBytes(newest) - sentBytes(scrapes.at(-2) ?? newest) > keepaliveBytes;
  // Older scrapes may show what the member sent before it stalled.
  const leader = leaderOf(seen);
  const silentSinceMs = ((leader && scrapesOf(leader).at(-1)?.atMs) ?? 0) - silentMs;
  const isWithinSilence = lastSpanMs <= silentMs && (scrapes.at(-2)?.atMs ?? 0) >= silentSinceMs;
  return silentMs >= RECOVERY_MS && isSending && isWithinSilence ? 'network' : 'unknown';
}

export const peerDisconnected: Rule = (seen) => {
  if (seen.isOnDatabase || (seen.hasMemberList && seen.members.length < 2)) return [];
  if (!seen.hasMemberList) return [skipped(null, diagnosisMessage('gap.memberList'))];
  const cuts = new Map(seen.members.map((member) => [member, confirmedCuts(seen, member)]));
  const reported = new Set<Member>();
  // A link is reported once, for the end that has lost more links or that makes no progress.
  const weight = (member: Member) =>
    (cuts.get(member)?.length ?? 0) + Number(isWorking(seen, member) === false) / 2;
  return seen.members
    .toSorted((a, b) => weight(b) - weight(a))
    .map((member) => {
      reported.add(member);
      const all = cuts.get(member) ?? [];
      const peers = all.filter((peer) => !reported.has(peer));
      if (peers.length > 0) return disconnected(member, peers);
      if (scrapesOf(member).length === 0 || !isRunning(member)) return withoutMetrics(member);
      const isNew = cutFrom(seen, member).length > all.length;
      return isNew ? suspect(member.name) : PASSED;
    });
};

function confirmedCuts(seen: Observations, member: Member): Member[] {
  return cutFrom(seen, member).filter((peer) =>
    linksBetween(seen, member, peer).some(({ isConfirmedDown }) => isConfirmedDown),
  );
}

function disconnected(member: Member, peers: readonly Member[]): Verdict {
  return failed('peer-disconnected', {
    severity: 'warning',
    member: member.name,
    peers: peers.map(({ name }) => name),
    measured: peers.length,
    threshold: 0,
    unit: 'count',
    summary: diagnosisMessage('evidence.disconnected', { names: namesOf(peers) }),
  });
}
