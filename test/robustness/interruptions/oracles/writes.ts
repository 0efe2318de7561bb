/** Oracles for writes: the invariants True reports and Exact undo. */
import type { Change, State } from './history.ts';
import { doubt, fail, findWorst, type Verdict, YES } from './verdict.ts';

/** Keys that must change atomically, with their new states. `reads` are further keys on which the step depends. */
export interface Step {
  writes: ReadonlyMap<string, State>;
  reads?: readonly string[];
  /** The key that a copy, move or import writes. The app reads it just before, and creates it if it is gone by then. */
  destination?: string;
}

/** What happened to the keys of one change and its undo. */
export interface Trace {
  steps: readonly Step[];
  before: ReadonlyMap<string, State>;
  /** All changes since `before`, by either client. The second client writes only after the app has read the keys. */
  changes: readonly Change[];
  /** The index in `changes` at which the undo started, or Infinity. */
  undoAt: number;
  wasCompacted: boolean;
  /** The undo of an edit may use several transactions if the server rejects its size. */
  maySplitUndo: boolean;
}

/** The app claims to have written `changed` keys, and at most `uncertain` more. That may be wrong by `unverified`. */
export interface Claim {
  changed: number;
  uncertain: number;
  unverified?: number;
  /** It comes from a command that lost its app, which may have continued with any of the remaining writes. */
  isCutOff?: boolean;
}

/** What limits the writes whose outcome the app may not know. */
export interface Flight {
  /** The writes of all steps. */
  planned: number;
  /** The number of different write transactions that have reached the relay. */
  transactions: number;
  faults: number;
  isDone: boolean;
}

/** What may justify that a resume or an undo keeps failing. */
export interface Obstacles {
  isUndo: boolean;
  isBulk: boolean;
  wasCompacted: boolean;
  wasRestored: boolean;
  hasNewClusterId: boolean;
  hasRivalWritten: boolean;
}

/** etcd's default for --max-txn-ops. */
const MAX_TXN_WRITES = 128;

export const selectWrites = (changes: readonly Change[]): Change[] =>
  changes.filter(({ by }) => by === 'app');

/** A write that a restore has discarded may or may not be counted. */
export function judgeCount(claim: Claim, changes: readonly Change[]): Verdict {
  const { changed, uncertain, unverified = 0 } = claim;
  const [least, most] = [changed - unverified, changed + uncertain + unverified];
  const writes = selectWrites(changes);
  const kept = writes.filter(({ isRolledBack }) => !isRolledBack);
  if (least <= writes.length && kept.length <= most) return YES;
  return fail(`reported ${least} to ${most} writes, but made ${writes.length}`);
}

/**
 * Checks that only writes in flight are called uncertain. The relay cannot count them, because a broken link hides
 * requests from it. But the app has one round in flight, of at most as many transactions as it has completed, or of one.
 */
export function judgeUncertainty(claim: Claim, flight: Flight): Verdict {
  const { changed, uncertain, unverified = 0, isCutOff = false } = claim;
  const remaining = flight.isDone ? 0 : Math.max(0, flight.planned - changed);
  const round = Math.min(flight.planned, MAX_TXN_WRITES * Math.max(1, flight.transactions));
  const inFlight = isCutOff ? remaining : Math.min(remaining, round);
  if (uncertain > inFlight) {
    return fail(`reported ${uncertain} uncertain writes, but at most ${inFlight} were in flight`);
  }
  // Each fault can lose one round, and so can a timeout on a slow machine.
  const lost = round * Math.max(1, flight.faults);
  if (unverified <= lost) return YES;
  return fail(`reported ${unverified} unverified writes, but at most ${lost} were lost`);
}

/** Judges the error of a resume or an undo that keeps failing although no fault is active. */
export function judgeLastingError(error: string, obstacles: Obstacles): Verdict {
  return isJustified(error, obstacles) ? YES : fail(`it keeps failing: ${error}`);
}

function isJustified(error: string, obstacles: Obstacles): boolean {
  const { isUndo, isBulk, wasCompacted, wasRestored, hasRivalWritten } = obstacles;
  if (/different cluster/.test(error)) return obstacles.hasNewClusterId;
  if (wasRestored && /restored|replaced|another cluster|future revision/.test(error)) return true;
  // A resume may need the revision of its preview, whereas an undo has all old values in its journal.
  if (/compacted/.test(error)) return wasCompacted && !isUndo;
  // An edit is undone entirely or not at all. After a compaction, a restore can look like another client's change.
  return (
    !isBulk &&
    (hasRivalWritten || (wasRestored && wasCompacted)) &&
    /changed|modified|deleted|written again/.test(error)
  );
}

/** Checks that each write was planned, atomic and made once, and that it replaced nothing of another client. */
export function judgeWrites(trace: Trace): Verdict {
  const planned = new Map(trace.steps.flatMap(({ writes }) => [...writes]));
  const undoing = new Set(trace.changes.slice(trace.undoAt));
  const earlier = new Map<string, Change[]>();
  const verdicts: Verdict[] = [];
  for (const change of trace.changes.filter(({ isRolledBack }) => !isRolledBack)) {
    const past = earlier.get(change.key) ?? [];
    earlier.set(change.key, [...past, change]);
    if (change.by !== 'app') continue;
    verdicts.push(
      undoing.has(change)
        ? judgeUndoWrite(change, past, trace)
        : judgeForwardWrite(change, past, planned.get(change.key), trace),
    );
  }
  for (const { writes } of trace.steps) {
    const keys = [...writes.keys()];
    const revisions = keys.map((key) =>
      selectWrites(earlier.get(key) ?? [])
        .filter((one) => !(trace.maySplitUndo && undoing.has(one)))
        .map(({ revision }) => revision),
    );
    if (new Set(revisions.map(String)).size > 1) verdicts.push(fail(`${keys} changed separately`));
  }
  return findWorst(verdicts);
}

function judgeForwardWrite(
  { key, state, revision }: Change,
  past: readonly Change[],
  planned: State | undefined,
  { steps, before, wasCompacted }: Trace,
): Verdict {
  const where = `${key} at revision ${revision}`;
  if (state !== planned) return fail(`${where} became ${state}, not ${planned}`);
  if (selectWrites(past).length > 0) return fail(`${where} was written twice`);
  const replaced = past.at(-1);
  if (replaced === undefined) return YES;
  if (replaced.state !== null) return fail(`${where} replaced the value of another client`);
  if (!before.has(key) || steps.some(({ destination }) => destination === key)) return YES;
  // A compaction leaves no trace of a deleted key.
  return (wasCompacted ? doubt : fail)(`${where} replaced the deletion of another client`);
}

function judgeUndoWrite(
  { key, state, revision }: Change,
  past: readonly Change[],
  { before }: Trace,
): Verdict {
  const where = `the undo of ${key} at revision ${revision}`;
  const [forward, second] = selectWrites(past);
  if (forward === undefined) return fail(`${where} had nothing to undo`);
  if (second !== undefined) return fail(`${where} was written twice`);
  const previous = past[past.indexOf(forward) - 1];
  const old = previous === undefined ? (before.get(key) ?? null) : previous.state;
  if (state !== old) return fail(`${where} wrote ${state}, not ${old}`);
  const last = past.at(-1);
  // No condition can distinguish a key that was deleted again from one that stayed deleted.
  const isIntact = last === forward || (last?.state === null && forward.state === null);
  return isIntact ? YES : fail(`${where} replaced the write of another client`);
}

/** Checks a change that is reported as finished. With `maySkip`, it need not have made the steps that met a conflict. */
export function judgeFinished(trace: Trace, maySkip: boolean): Verdict {
  const { steps, changes, undoAt, wasCompacted } = trace;
  const deleted = collectKeys(
    changes.filter(({ state }) => state === null),
    'other',
  );
  let verdict = YES;
  const written = collectKeys(changes.slice(0, undoAt), 'app');
  const contested = collectKeys(changes, 'other');
  for (const { writes, reads = [] } of steps) {
    const keys = [...writes.keys()];
    if (keys.every((key) => written.has(key))) continue;
    if (maySkip && [...keys, ...reads].some((key) => contested.has(key))) continue;
    const problem = `the change is reported as finished, but ${keys} was not written`;
    // A compaction leaves no trace of a deleted key, so the app cannot report that it skipped one.
    if (!wasCompacted || ![...keys, ...reads].some((key) => deleted.has(key))) return fail(problem);
    verdict = doubt(problem);
  }
  return verdict;
}

/** Checks an undo that is reported as finished. With `maySkip`, it need not have restored keys that others changed. */
export function judgeUndone({ steps, changes, undoAt }: Trace, maySkip: boolean): Verdict {
  const kept = changes.slice(0, undoAt).filter(({ isRolledBack }) => !isRolledBack);
  const written = collectKeys(kept, 'app');
  const restored = collectKeys(changes.slice(undoAt), 'app');
  const contested = collectKeys(changes, 'other');
  for (const { writes } of steps) {
    const keys = [...writes.keys()];
    if (keys.every((key) => !written.has(key) || restored.has(key))) continue;
    if (maySkip && keys.some((key) => contested.has(key))) continue;
    return fail(`the undo is reported as finished, but ${keys} was not restored`);
  }
  return YES;
}

function collectKeys(changes: readonly Change[], author: Change['by']): Set<string> {
  return new Set(changes.filter(({ by }) => by === author).map(({ key }) => key));
}
