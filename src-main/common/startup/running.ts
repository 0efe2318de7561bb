/** Finds what is wrong with a member that has not exited, among errors that sound members also log now and then. */

import type { Outcome } from '#contract/startup/verdict.ts';
import { type Entry, ERROR_WORD, timeOf } from './entry.ts';
import {
  after,
  FROM_PEER,
  findSymptom,
  isReadyLine,
  type Match,
  ruleOf,
  spellOutFields,
} from './match.ts';
import { RULES } from './rules/index.ts';
import { PROGRESS, type Rule } from './rules/rule.ts';
import type { Start } from './starts.ts';

/** An error of a running member counts only this close to the end of the log. */
const RECENT_MS = 5 * 60_000;
export const RECENT_ENTRIES = 60;
/** A port scanner or one misconfigured client causes single rejections, which explain nothing. */
const MIN_REPEATS = 5;
/** The prober logs all its results for one peer within this time. */
const PROBE_REPORT_MS = 1_000;
/** A sound disk has a slow sync now and then. */
const MIN_SLOW_SYNCS = 3;

const LEADER_FOUND = /elected leader|changed leader from|became leader at term/;
const LEADER_MISSING =
  /lost leader|is starting a new election|failed to publish local|\bpublish error/;
const PEER_CONNECTED = /became active|established (?:a )?TCP streaming connection/;
/** Any delay makes clients give up, leases expire, and connections end. */
const FOLLOWS_DELAY =
  /became inactive|context (?:canceled|deadline exceeded)|(?:from|to) gRPC stream|transport is closing|lease not found|leader changed|^rejected connection.{0,200}(?:EOF|reset|i\/o timeout)/;
const OWN_DIAL = /(?:Failed to dial|createTransport failed).{0,400}(?:tls|x509): /;
const PEER_ID = /(?:peer |"remote-peer-id\\?": ?\\?")([\da-f]{12,16})/;
const VOTE_REQUEST = /sent (?:Msg(?:Pre)?Vote|vote request)\b/;
const ELECTION = /is starting a new election/;
const CANDIDATE = /became (?:pre-)?candidate at term/;
const PUBLISH_FAILED = /failed to publish local|\bpublish error/;
/** A leader adds an entry in its term, so the terms since the last entry were elections without a winner. */
const TERMS = /\[logterm: (\d+), index: \d+\] sent \w+ request to \w+ at term (\d+)/;
const MIN_FAILED_TERMS = 5;
const QUORUM_LOST = /since quorum is not active/;
/** A member also logs the vote that it gives itself. */
const VOTE_RESPONSE =
  /\b(\w+) received (?:Msg(?:Pre)?VoteResp|vote) (?:rejection )?from (?!\1)\w{12}|Msg(?:Pre)?VoteResp message/;

/** Returns whether the user selected a few lines from the middle of a start, so that each of them matters. */
export function isExcerpt(start: Start, entries: Entry[]): boolean {
  return !start.hasBeginning && entries.length <= RECENT_ENTRIES;
}

export function runningOutcome(start: Start, entries: Entry[]): Outcome {
  const isSound = (entry: Entry) => isReadyLine(entry) || LEADER_FOUND.test(entry.message);
  if (after(entries, isSound).some(({ message }) => LEADER_MISSING.test(message))) return 'waiting';
  if (start.isReady) return 'serving';
  // With --log-level=warn, a member never reports that it is ready.
  const logsInfo = entries.some(({ level }) => level === 'info');
  return start.stage !== -1 && logsInfo ? 'waiting' : 'unknown';
}

function listCurrent(start: Start, entries: Entry[]): Entry[] {
  const sinceReady = withoutOutdatedProbes(after(entries, isReadyLine));
  return isExcerpt(start, entries) ? sinceReady : sinceReady.filter(recency(entries));
}

/** The prober repeats its error in every report, so a later report with only the peer's clock shows that the peer is back. */
function withoutOutdatedProbes(entries: Entry[]): Entry[] {
  const peerOf = ({ text }: Entry): string | undefined => PEER_ID.exec(text)?.[1];
  const clockLines = entries.filter((entry) => ruleOf(entry)?.id === 'clock-skew' && peerOf(entry));
  const lastReportMs = new Map(clockLines.map((entry) => [peerOf(entry), timeOf(entry)]));
  return entries.filter((entry) => {
    if (ruleOf(entry)?.id !== 'peers-unreachable') return true;
    const [errorMs, reportMs] = [timeOf(entry), lastReportMs.get(peerOf(entry))];
    return errorMs === undefined || reportMs === undefined || reportMs - errorMs <= PROBE_REPORT_MS;
  });
}

/** Returns the causes, beginning with the one that matters most. */
export function findCausesWhileRunning(start: Start, entries: Entry[], outcome: Outcome): Match[] {
  const isSelected = isExcerpt(start, entries);
  const current = listCurrent(start, entries);
  const found = groupByRule(entries, current, outcome);
  const warnings = current.filter(
    (entry) => /warn|error/.test(entry.level) || findSymptom([entry]),
  );
  const candidates = RULES.flatMap((rule) => {
    const matches = found.get(rule) ?? [];
    const entry = chooseEvidence(matches);
    if (entry === undefined || hasEnded(rule, entry, entries)) return [];
    // etcd also measures a difference between the clocks if a member responds slowly.
    const isMinor =
      rule.id === 'clock-skew' && (outcome === 'waiting' || matches.length * 2 <= warnings.length);
    // Raft does not depend on the clocks, so any other cause matters more.
    const isEffect = rule.kind === 'effect' || rule.id === 'clock-skew';
    return [
      {
        id: rule.id,
        entry,
        isEffect,
        isMinor,
        isStrong: isStrong(rule, entry, matches.length, outcome),
      },
    ];
  });
  const acceptsOneLine = isSelected || (outcome !== 'serving' && entries.length <= RECENT_ENTRIES);
  // A member that rejects its own gateway's certificate logs that only once for each side, just after it is ready.
  const isOwnRejected =
    current.length <= RECENT_ENTRIES && current.some(({ message }) => OWN_DIAL.test(message));
  const isAccepted = (match: Match): boolean =>
    (isOwnRejected && match.id.startsWith('certificate-')) ||
    (isSelected && outcome === 'serving') ||
    (acceptsOneLine && isRelevant(match, outcome));
  const counting = candidates.filter((match) => match.isStrong || isAccepted(match));
  const causes = counting.filter(({ isEffect }) => !isEffect);
  const strong = causes.find((match) => match.isStrong);
  const weak = causes.find(isAccepted);
  // A member whose certificate is rejected often exits, and is then unreachable too.
  const isRejected = strong?.id === 'peers-unreachable' && weak?.id.startsWith('certificate-');
  const first =
    (isRejected ? weak : strong) ??
    weak ??
    findMissingQuorum(current) ??
    counting.find(({ isMinor }) => !isMinor);
  return first === undefined ? [] : [first, ...counting];
}

/** Returns the last line, preferring one about a peer, and skipping one that is a truncated repetition. */
function chooseEvidence(matches: Entry[]): Entry | undefined {
  const last = matches.at(-1)?.message ?? '';
  const isCut = matches.some(({ message }) => message !== last && message.startsWith(last));
  const complete = isCut ? matches.slice(0, -1) : matches;
  return complete.findLast(({ message }) => FROM_PEER.test(message)) ?? complete.at(-1);
}

/** Returns a match if most of the current errors are about delays. The member's own work comes before its connections. */
export function findDelay(start: Start, entries: Entry[]): Match | undefined {
  const current = listCurrent(start, entries);
  const late = current.filter((entry) => ruleOf(entry)?.kind === 'load');
  if (late.length <= current.filter(isOtherThanDelay).length) return undefined;
  // The messages for a member that is down also fill the buffer.
  const isPeerDown = current.some((entry) => ruleOf(entry)?.id === 'peers-unreachable');
  const needed = isExcerpt(start, entries) ? 1 : MIN_REPEATS;
  for (const rule of RULES) {
    const lines = late.filter((entry) => ruleOf(entry) === rule);
    const entry = chooseEvidence(lines);
    if (entry === undefined || lines.length < needed) continue;
    return isPeerDown && rule.id === 'peer-link-poor' ? undefined : { id: rule.id, entry };
  }
  return undefined;
}

function isOtherThanDelay(entry: Entry): boolean {
  const { level, message } = entry;
  if (level === 'info' || !ERROR_WORD.test(message) || FOLLOWS_DELAY.test(message)) return false;
  return ruleOf(entry)?.kind !== 'load' && findSymptom([entry]) !== 'slow';
}

/** Groups the current entries by their rule, without those that the member has since overcome. */
function groupByRule(entries: Entry[], current: Entry[], outcome: Outcome): Map<Rule, Entry[]> {
  const sinceProgress = new Set(after(entries, ({ message }) => PROGRESS.test(message)));
  const sinceConnected = new Set(after(entries, ({ message }) => PEER_CONNECTED.test(message)));
  const found = new Map<Rule, Entry[]>();
  for (const entry of current) {
    const rule = ruleOf(entry);
    if (rule === undefined || rule.kind === 'fatal' || rule.kind === 'load') continue;
    const isRoutine = entry.level === 'info' && !ERROR_WORD.test(entry.message);
    const isOvercome =
      (rule.kind === 'resource' && (isRoutine || !sinceProgress.has(entry))) ||
      (rule.kind === 'connection' && outcome === 'serving' && !sinceConnected.has(entry));
    if (isOvercome) continue;
    found.getOrInsert(rule, []).push(entry);
  }
  return found;
}

/** Returns a match if a leader has lost its majority, or an election has expired without a response from any member. */
function findMissingQuorum(entries: Entry[]): Match | undefined {
  const hasContact = ({ message }: Entry): boolean =>
    LEADER_FOUND.test(message) || VOTE_RESPONSE.test(message) || PEER_CONNECTED.test(message);
  const alone = after(entries, hasContact);
  const firstRequest = alone.find(
    ({ message }) => VOTE_REQUEST.test(message) || CANDIDATE.test(message),
  );
  const entry = alone.findLast(({ message, position }) => {
    const hasExpired = ELECTION.test(message) || PUBLISH_FAILED.test(message);
    const isRetry = hasExpired && position > (firstRequest?.position ?? position);
    const [, logTerm, term] = TERMS.exec(message) ?? [];
    return (
      isRetry || QUORUM_LOST.test(message) || Number(term) - Number(logTerm) >= MIN_FAILED_TERMS
    );
  });
  return entry && { id: 'quorum-missing', entry };
}

/** Returns whether the error can explain the outcome at all. */
function isRelevant({ id, entry }: Match, outcome: Outcome): boolean {
  // A member that serves is not at fault if another one is down, although an excerpt may be about that.
  if (outcome === 'serving') return id !== 'peers-unreachable' && id !== 'name-unresolved';
  // Neither a client nor a full database keeps a member from becoming ready.
  const isAboutClients =
    id === 'quota-exceeded' ||
    id.startsWith('client-') ||
    entry.message.includes('on client endpoint');
  return outcome !== 'waiting' || !isAboutClients;
}

function hasEnded({ until }: Rule, last: Entry, entries: Entry[]): boolean {
  return entries.some(
    (entry) => entry.position > last.position && until?.test(spellOutFields(entry)),
  );
}

function isStrong({ id, kind }: Rule, entry: Entry, count: number, outcome: Outcome): boolean {
  if (kind === 'resource' || id === 'address-changed' || id === 'cluster-id-mismatch') return true;
  if (!isRelevant({ id, entry }, outcome)) return false;
  if (kind === 'state' || id === 'start-timed-out') return true;
  if (id === 'slow-disk') return count >= MIN_SLOW_SYNCS;
  // A member that may be serving has lost a connection for many harmless reasons.
  const isCommon =
    outcome === 'serving' ||
    kind === 'effect' ||
    id === 'peer-unknown' ||
    id === 'peer-removed' ||
    entry.message.startsWith('rejected connection') ||
    (outcome === 'unknown' && id === 'peers-unreachable');
  return count >= MIN_REPEATS || !isCommon;
}

function recency(entries: Entry[]): (entry: Entry) => boolean {
  const lastTimed = entries.findLast((entry) => entry.isLogged && timeOf(entry) !== undefined);
  const endMs = lastTimed && timeOf(lastTimed);
  const firstRecent = entries.at(-RECENT_ENTRIES)?.position ?? 0;
  return (entry) => {
    const ms = entry.isLogged ? timeOf(entry) : undefined;
    if (endMs === undefined || ms === undefined) return entry.position >= firstRecent;
    return endMs - ms <= RECENT_MS;
  };
}
