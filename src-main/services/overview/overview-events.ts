import { describeExit, type NodeSnapshot } from '#supervisor/node-state.ts';
import { DATABASE } from './database-nodes.ts';
import type { NewEvent } from './event-log.ts';
import { isAlive, type Leadership, type MemberFacts, ownWarnings } from './overview-model.ts';

export interface Observation {
  members: MemberFacts[];
  leader: Leadership | null;
}

/**
 * Returns the events between two polls, except for changes of leader, which LeaderHistory reports.
 * `outageMs` is the length of the outage that ends now, if there was one.
 */
export function changesOf(
  before: Observation,
  after: Observation,
  outageMs: number | null,
): NewEvent[] {
  const events: NewEvent[] = [];
  for (const member of after.members) {
    const was = before.members.find((m) => m.name === member.name);
    if (was !== undefined) events.push(...memberChanges(was, member));
  }
  events.push(...membership(before.members, after.members));
  if (after.leader === DATABASE || before.leader === DATABASE) {
    events.push(...databaseChanges(before, after, outageMs));
  }
  return events;
}

/** Reports added and removed members. It requires member IDs, because a member whose name changes would look new. */
function membership(before: readonly MemberFacts[], after: readonly MemberFacts[]): NewEvent[] {
  const isNamed = ({ memberId }: MemberFacts) => memberId !== null;
  if (before.length === 0 || !before.every(isNamed)) return [];
  const isIn = (members: readonly MemberFacts[], { name, memberId }: MemberFacts) =>
    members.some((m) => m.name === name || (memberId !== null && m.memberId === memberId));
  // A local node is known before it has an ID.
  const added = after.filter((m) => !isIn(before, m) && (isNamed(m) || m.process !== null));
  const removed = after.every(isNamed) ? before.filter((m) => !isIn(after, m)) : [];
  return [
    ...added.map(({ name }) => ({ node: name, kind: 'added' as const, text: `${name} was added` })),
    ...removed.map(({ name }) => ({
      node: name,
      kind: 'removed' as const,
      text: `${name} was removed`,
    })),
  ];
}

function databaseChanges(
  before: Observation,
  after: Observation,
  outageMs: number | null,
): NewEvent[] {
  const { leader, members } = after;
  if (leader === before.leader) return [];
  if (leader !== null) {
    const detail: Record<string, number> = {};
    if (outageMs !== null) detail.awayMs = Math.round(outageMs);
    return [{ node: null, kind: 'database', text: 'the database is reachable', detail }];
  }
  const lost = { node: null, kind: 'noDatabase' as const };
  // Only a node that responds can show that the database is at fault.
  if (members.some((member) => isAlive(member) && member.status !== null)) {
    return [{ ...lost, text: 'the database is unreachable' }];
  }
  const isStopped = members.some(({ process }) => process !== null) && !members.some(isAlive);
  if (isStopped) return [];
  return [{ ...lost, text: 'no node is reachable', detail: { silent: 1 } }];
}

function memberChanges(was: MemberFacts, is: MemberFacts): NewEvent[] {
  const events: NewEvent[] = [];
  const [before, after] = [was.process, is.process];
  const hasProcess = before !== null && after !== null;
  // A process that is still running may hang.
  const isSame = before?.state === 'running' && before.pid === after?.pid;
  const event =
    (hasProcess ? processChange(before, after) : null) ??
    (!hasProcess || isSame ? reachabilityChange(was, is) : null);
  if (event !== null) events.push(event);
  const known = ownWarnings(was);
  // An unreachable member's earlier alarms are unknown, so reporting its alarms now could repeat them.
  if (was.status !== null) {
    for (const alarm of ownWarnings(is)) {
      if (known.includes(alarm)) continue;
      events.push({
        node: is.name,
        kind: 'alarm',
        text: `${is.name}: ${alarm}`,
        detail: { alarm },
      });
    }
  }
  return events;
}

function reachabilityChange(was: MemberFacts, is: MemberFacts): NewEvent | null {
  if (!is.hasResponded) return null;
  if (is.status === null && is.error !== null && was.error === null) {
    const text = `${is.name} is unreachable: ${is.error}`;
    const detail: NewEvent['detail'] = { error: is.error };
    if (is.isDefragmenting) detail.defragmenting = 1;
    return { node: is.name, kind: 'unreachable', text, detail };
  }
  if (is.status !== null && was.status === null && was.error !== null && was.hasResponded) {
    return { node: is.name, kind: 'reachable', text: `${is.name} is reachable again` };
  }
  return null;
}

function processChange(was: NodeSnapshot, is: NodeSnapshot): NewEvent | null {
  const { name } = is;
  if (is.state === 'running' && was.state !== 'running') {
    const detail: Record<string, string | number> = is.pid === null ? {} : { pid: is.pid };
    // Uses the start time, because the node may become leader before it is seen to serve.
    const atMs = is.startedAtMs ?? undefined;
    return { node: name, kind: 'started', text: `${name} is running`, detail, atMs };
  }
  if (is.state === was.state) {
    // A process that has exited is no longer paused, but was not resumed. Its state changes a moment later.
    if (is.paused === was.paused || is.pid === null) return null;
    return is.paused
      ? { node: name, kind: 'paused', text: `${name} was paused` }
      : { node: name, kind: 'resumed', text: `${name} was resumed` };
  }
  const exit = is.lastExit === null ? '' : describeExit(is.lastExit);
  // A stopping leader transfers leadership before it exits, so the event is dated at the stop request.
  const atMs = was.state === 'stopping' ? was.sinceMs : is.lastExit?.atMs;
  const ended = { node: name, detail: { exit }, atMs };
  switch (is.state) {
    case 'stopped':
      return is.lastExit?.cause === 'kill'
        ? { ...ended, kind: 'killed', text: `${name} was killed` }
        : { ...ended, kind: 'stopped', text: `${name} stopped` };
    case 'crashed':
      return { ...ended, kind: 'crashed', text: `${name} crashed: ${exit}` };
    case 'backoff':
      return {
        ...ended,
        kind: 'restarting',
        text: `${name} exited (${exit}) and will be restarted`,
      };
    default:
      return null;
  }
}
