/**
 * Finds slow links between members in two ways. The members' own round trips name the link, but etcd samples them only
 * every 30 seconds and they miss lost packets. Linearizable reads show both, but only on links to the leader.
 */
import type { Message } from '#base/message.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import {
  type AlternativeCauses,
  listAlternatives,
  withUncheckedDisk,
} from './alternative-causes.ts';
import { namesOf } from './availability.ts';
import { covering, isRunning, leaderOf, scrapesOf, spanMs, votersOf } from './members.ts';
import type { Durations, MemberObservations, Observations, Scrape } from './observations.ts';
import { isWorking } from './progress.ts';
import { slowMember } from './slow-member.ts';
import {
  confirming,
  isAppOverloaded,
  MIN_PROBES,
  maxLeaderRoundTripMs,
  reachedBy,
  readDelaysMs,
  statusDelaysMs,
  unusableTimings,
} from './timings.ts';
import {
  failed,
  formatCount,
  PASSED,
  type Rule,
  skipped,
  suspect,
  type Verdict,
} from './verdict.ts';

type Member = MemberObservations;

const LIMIT_MS = 150;
/** The mean covers the first period that has a sample. etcd adds one within the second. */
const PERIODS_MS = [10_000, 40_000] as const;
const SETTLE_MS = 3_000;
/** A Raftdeck node measures its links for every scrape, so one pause of either end, as at its start, proves nothing. */
const MIN_SLOW_SCRAPES = 3;
/** After a slow sample, the rule waits this long for another. A lost request takes two seconds. */
const CONFIRM_WITHIN_MS = 3_000;
const NO_SAMPLES = { count: 0, totalMs: 0 };
/** Lost packets delay only some of the reads. The smaller share counts only if another member has none of them. */
const SHARE = 0.25;
const RARE_SHARE = 0.1;
const MIN_SLOW_READS = 3;
/** If more of the reads than this are slow, a rare slow Status request does not explain them. */
const MOST_SHARE = 2 / 3;
/** Above this rate a read also waits for the writes before it. */
const BUSY_ENTRIES_PER_SECOND = 50;

interface SlowLink {
  from: Member;
  to: Member;
  ms: number;
}

export const slowPeer: Rule = (seen) => {
  if (seen.isOnDatabase || (seen.hasMemberList && seen.members.length < 2)) return [];
  const links = isAppOverloaded(seen) ? [] : slowLinks(seen);
  const pending = links.filter((link) => !isConfirmed(link) && wasJustSlow(link));
  const suspects = new Set(pending.map(({ to }) => to.name));
  return [...verdictsOf(seen, links.filter(isConfirmed)), ...[...suspects].map(suspect)];
};

function verdictsOf(seen: Observations, links: readonly SlowLink[]): Verdict[] {
  if (links.length > 0) return [ofLinks(seen, preferUnexplained(seen, links))];
  const verdicts = new Map(seen.members.map((member) => [member, ofReads(seen, member)]));
  const leader = leaderOf(seen);
  const ofLeader = leader && verdicts.get(leader);
  // Every read passes through the leader, so its slow links explain those of the followers.
  return ofLeader?.finding === undefined ? [...verdicts.values()] : [ofLeader];
}

/** etcd's samples are too rare to wait for more. */
function isConfirmed(link: SlowLink): boolean {
  if (!scrapesOf(link.from).at(-1)?.isRaftdeckNode) return true;
  return slowScrapes(link, PERIODS_MS[1]).length >= MIN_SLOW_SCRAPES;
}

function wasJustSlow(link: SlowLink): boolean {
  return slowScrapes(link, CONFIRM_WITHIN_MS).length > 0;
}

/** Returns the recent scrapes whose new samples of the link were slow. In the first scrape, all samples are new. */
function slowScrapes({ from, to }: SlowLink, periodMs: number): Scrape[] {
  const scrapes = scrapesOf(from);
  const sinceMs = (scrapes.at(-1)?.atMs ?? 0) - periodMs;
  return scrapes.filter((scrape, i) => {
    const [before, after] = [roundTripsTo(to, scrapes[i - 1]), roundTripsTo(to, scrape)];
    const count = after.count - before.count;
    return scrape.atMs >= sinceMs && count > 0 && after.totalMs - before.totalMs > count * LIMIT_MS;
  });
}

function roundTripsTo({ id }: Member, scrape: Scrape | undefined): Durations {
  return scrape?.roundTrips[id ?? ''] ?? NO_SAMPLES;
}

function slowLinks(seen: Observations): SlowLink[] {
  const mayWork = (member: Member) => isWorking(seen, member) !== false;
  const links = seen.members.flatMap((from) =>
    seen.members.flatMap((to) => {
      const isMeasured = isRunning(from) && mayWork(from) && mayWork(to);
      const ms = isMeasured ? roundTripMs(from, to) : null;
      return ms !== null && ms > LIMIT_MS ? [{ from, to, ms }] : [];
    }),
  );
  // A pause or an earlier fault stays in the mean. A fast read through a link shows that this is the case.
  const leader = leaderOf(seen);
  const outdated = new Set(
    links.flatMap(({ from, to }) => {
      const follower = from === leader ? to : to === leader ? from : undefined;
      return follower && maxLeaderRoundTripMs(follower) < LIMIT_MS ? [follower] : [];
    }),
  );
  return links.filter(({ from, to }) => !outdated.has(from) && !outdated.has(to));
}

/**
 * Drops the links to members that are slow themselves, unless there are no others. A finding that included such a link
 * would count as that member's symptom, which would hide the remaining links.
 */
function preferUnexplained(seen: Observations, links: readonly SlowLink[]): readonly SlowLink[] {
  const slowNames = slowMember(seen).flatMap(({ finding }) => finding?.member ?? []);
  const unexplained = links.filter(
    ({ from, to }) => !slowNames.includes(from.name) && !slowNames.includes(to.name),
  );
  return unexplained.length > 0 ? unexplained : links;
}

/** Returns the mean of the recent samples or, if the app has seen none arrive yet, of all samples. */
function roundTripMs(from: Member, to: Member): number | null {
  // Round trips that began while either end was frozen do not measure the link.
  const changedAtMs = Math.max(from.reachSinceMs, to.reachSinceMs);
  const scrapes = scrapesOf(from).filter(
    ({ atMs }) => changedAtMs === 0 || atMs > changedAtMs + SETTLE_MS,
  );
  const newest = roundTripsTo(to, scrapes.at(-1));
  const starts = PERIODS_MS.map((periodMs) => roundTripsTo(to, covering(scrapes, periodMs)[0]));
  if (changedAtMs === 0 && spanMs(scrapes) < PERIODS_MS[1]) starts.push(NO_SAMPLES);
  const start = starts.find(({ count }) => count < newest.count);
  return start ? (newest.totalMs - start.totalMs) / (newest.count - start.count) : null;
}

/** Blames the member that is at one end of every slow link, or the cluster if there is none. */
function ofLinks(seen: Observations, links: readonly SlowLink[]): Verdict {
  const ends = [...new Set([...links.map(({ to }) => to), ...links.map(({ from }) => from)])];
  const common = ends.filter((end) => links.every(({ from, to }) => from === end || to === end));
  const followers = common.filter((end) => end !== leaderOf(seen));
  // A single slow link has two ends. Slow reads show whose link to the leader is slow too, even if no round trip does.
  const [slowest] = followers
    .filter((end) => slowReadsMs(end).length >= MIN_SLOW_READS)
    .toSorted((a, b) => slowReadsMs(b).length - slowReadsMs(a).length);
  const member = slowest ?? followers[0] ?? common[0];
  const peers = ends.filter((end) => end !== member);
  const measured = Math.max(...links.map(({ ms }) => ms));
  const params = { names: namesOf(peers), ms: formatCount(measured), threshold: LIMIT_MS };
  const summary = diagnosisMessage(member ? 'evidence.roundTrip' : 'evidence.roundTrips', params);
  // A round trip involves no disk, but includes the time for which the other end does not run.
  const rivals = listAlternatives([], ends.every(isRunning) ? [] : ['cpu']);
  return slow(member?.name ?? null, peers, measured, summary, rivals);
}

function ofReads(seen: Observations, member: Member): Verdict {
  const { name } = member;
  if (member.isLearner) return skipped(name, diagnosisMessage('gap.learner'));
  const delaysMs = readDelaysMs(member);
  const unusable = unusableTimings(seen, member);
  if (unusable?.waits !== undefined && delaysMs.some((ms) => ms > LIMIT_MS)) {
    return { ...unusable, waits: 'suspect' };
  }
  if (unusable !== undefined) return unusable;
  if (delaysMs.length < MIN_PROBES) return skipped(name, diagnosisMessage('gap.noReads'));
  const slowMs = slowReadsMs(member);
  const share = isBusy(member) || !hasSteadyPeer(seen) ? SHARE : RARE_SHARE;
  if (slowMs.length < Math.max(MIN_SLOW_READS, share * delaysMs.length)) {
    const hasSlowRead = delaysMs.slice(-MIN_PROBES).some((ms) => ms > LIMIT_MS);
    return hasSlowRead ? { waits: 'suspect' } : PASSED;
  }
  const statusShare = slowMs.length > MOST_SHARE * delaysMs.length ? SHARE : share;
  if (reachedBy(statusShare, statusDelaysMs(member)) > LIMIT_MS / 2) {
    return skipped(name, diagnosisMessage('gap.unevenStatus'));
  }
  if (isBusy(member) && !isSlowerThanOthers(seen, member)) {
    return skipped(name, diagnosisMessage('gap.busy'));
  }
  const measured = reachedBy(0.5, slowMs);
  const counts = { n: slowMs.length, total: delaysMs.length };
  const params = { ...counts, ms: formatCount(measured), threshold: LIMIT_MS };
  const summary = diagnosisMessage('evidence.slowReads', params);
  const involved = involvedInReads(seen, member);
  const blind = withUncheckedDisk(involved);
  const rivals = listAlternatives(blind, involved.every(isRunning) ? [] : ['cpu']);
  const hedged = diagnosisMessage('evidence.disksUnchecked', {
    symptom: summary,
    names: namesOf(blind),
  });
  const verdict = slow(name, [], measured, blind.length > 0 ? hedged : summary, rivals);
  return confirming(verdict, delaysMs, LIMIT_MS);
}

/** A read waits for the leader, and the leader for a quorum. Each of them responds only after its current sync. */
function involvedInReads(seen: Observations, member: Member): Member[] {
  const leader = leaderOf(seen);
  const isLeaderFast = leader !== undefined && leader !== member && isRunning(leader);
  if (isLeaderFast) return [member, leader];
  return votersOf(seen).filter((voter) => voter === member || isWorking(seen, voter) !== false);
}

function slowReadsMs(member: Member): number[] {
  return readDelaysMs(member).filter((ms) => ms > LIMIT_MS);
}

/** Returns whether some member's reads are all fast, which rules out a cause that the members share. */
function hasSteadyPeer({ members }: Observations): boolean {
  return members
    .map(readDelaysMs)
    .some((delaysMs) => delaysMs.length >= MIN_PROBES && Math.max(...delaysMs) < LIMIT_MS / 2);
}

function isBusy({ probes }: Member): boolean {
  const known = probes.filter(({ position }) => position !== null);
  const [first, last] = [known[0], known.at(-1)];
  if (!first?.position || !last?.position) return true;
  const entries = last.position.commitIndex - first.position.commitIndex;
  return 1_000 * entries > BUSY_ENTRIES_PER_SECOND * (last.endedAtMs - first.endedAtMs);
}

/** Under load, a link is slow only if the member's typical read is far slower than the slow reads of another member. */
function isSlowerThanOthers({ members }: Observations, member: Member): boolean {
  const typicalMs = reachedBy(0.5, readDelaysMs(member));
  return members.some((other) => {
    const delaysMs = readDelaysMs(other);
    return delaysMs.length >= MIN_PROBES && typicalMs > LIMIT_MS + 2 * reachedBy(SHARE, delaysMs);
  });
}

function slow(
  member: string | null,
  peers: readonly Member[],
  measured: number,
  summary: Message,
  facts: AlternativeCauses | undefined,
): Verdict {
  const [rival] = facts?.unchecked ?? [];
  return failed('slow-peer', {
    severity: 'warning',
    member,
    peers: peers.map(({ name }) => name),
    measured,
    threshold: LIMIT_MS,
    unit: 'ms',
    ...(rival && {
      title: diagnosisMessage(rival === 'disk' ? 'title.diskOrNetwork' : 'title.memberOrNetwork'),
    }),
    summary,
    facts,
  });
}
