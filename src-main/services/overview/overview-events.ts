import { describeExit, type NodeSnapshot } from '../../supervisor/node-state.ts';
import { DATABASE } from './database-nodes.ts';
import type { NewEvent } from './event-log.ts';
import { isAlive, type Leadership, type MemberFacts, ownWarnings } from './overview-model.ts';

export interface Seen {
  members: MemberFacts[];
  leader: Leadership | null;
}

/**
 * Returns the events between two polls, except for changes of leader, which LeaderHistory reports.
 * `outageMs` is the length of the outage that ends now, if there was one.
 */
export function changesOf(before: Seen, after: Seen, outageMs: number | null): NewEvent[] {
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

/** Only of members that are known by their ids: by its name alone one may seem new. */
function membership(before: readonly MemberFacts[], after: readonly MemberFacts[]): NewEvent[] {
  const isNamed = ({ memberId }: MemberFacts) => memberId !== null;
  if (before.length === 0 || !before.every(isNamed)) return [];
  const isIn = (members: readonly MemberFacts[], { name, memberId }: MemberFacts) =>
    members.some((m) => m.name === name || (memberId !== null && m.memberId === memberId));
  // A node of ours is known before it has an id.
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

function databaseChanges(before: Seen, after: Seen, outageMs: number | null): NewEvent[] {
  const { leader, members } = after;
  if (leader === before.leader) return [];
  if (leader !== null) {
    const detail: Record<string, number> = {};
    if (outageMs !== null) detail.awayMs = Math.round(outageMs);
    return [{ node: null, kind: 'database', text: 'the database answers', detail }];
  }
  const lost = { node: null, kind: 'noDatabase' as const };
  // Only a node that responds can show that the database is at fault.
  if (members.some((member) => isAlive(member) && member.status !== null)) {
    return [{ ...lost, text: 'the database does not answer' }];
  }
  const isStopped = members.some(({ process }) => process !== null) && !members.some(isAlive);
  if (isStopped) return [];
  return [{ ...lost, text: 'no node answers from here', detail: { silent: 1 } }];
}

function memberChanges(was: MemberFacts, is: MemberFacts): NewEvent[] {
  const events: NewEvent[] = [];
  const [before, after] = [was.process, is.process];
  const hasProcess = before !== null && after !== null;
  // One that goes on running may hang all the same.
  const isSame = before?.state === 'running' && before.pid === after?.pid;
  const event =
    (hasProcess ? processChange(before, after) : null) ??
    (!hasProcess || isSame ? reachChange(was, is) : null);
  if (event !== null) events.push(event);
  const known = ownWarnings(was);
  // What an unreachable member said before is unknown: no alarm is announced twice for that.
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

function reachChange(was: MemberFacts, is: MemberFacts): NewEvent | null {
  if (!is.wasHeard) return null;
  if (is.status === null && is.error !== null && was.error === null) {
    const text = `${is.name} does not answer: ${is.error}`;
    const detail: NewEvent['detail'] = { error: is.error };
    if (is.isDefragmenting) detail.defragmenting = 1;
    return { node: is.name, kind: 'unreachable', text, detail };
  }
  if (is.status !== null && was.status === null && was.error !== null && was.wasHeard) {
    return { node: is.name, kind: 'reachable', text: `${is.name} answers again` };
  }
  return null;
}

function processChange(was: NodeSnapshot, is: NodeSnapshot): NewEvent | null {
  const { name } = is;
  if (is.state === 'running' && was.state !== 'running') {
    const detail: Record<string, string | number> = is.pid === null ? {} : { pid: is.pid };
    // It may lead before it is seen to serve.
    const atMs = is.startedAtMs ?? undefined;
    return { node: name, kind: 'started', text: `${name} is running`, detail, atMs };
  }
  if (is.state === was.state) {
    if (is.paused === was.paused) return null;
    return is.paused
      ? { node: name, kind: 'paused', text: `${name} was paused` }
      : { node: name, kind: 'resumed', text: `${name} goes on` };
  }
  const exit = is.lastExit === null ? '' : describeExit(is.lastExit);
  // A leader that is asked to end hands over first: what it was asked is the cause.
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
        text: `${name} ended (${exit}) and will be restarted`,
      };
    default:
      return null;
  }
}
