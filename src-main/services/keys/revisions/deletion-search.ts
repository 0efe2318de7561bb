import { successor } from '#base/bytes.ts';
import { type Clock, systemClock } from '#base/clock.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { revisionNow } from '../keys.ts';
import { type ReplayPlan, replay } from './replay.ts';
import { CHEAP_REVISIONS } from './replay-cost.ts';
import {
  type CheapReplay,
  estimateReplay,
  guardReplay,
  planCheapReplay,
  type ReplayOptions,
} from './replay-guard.ts';
import { ANY_RANGE_REVISIONS } from './replay-meter.ts';

/** A search has this much time for each revision, within these bounds. */
const TIMEOUT = { perRevisionMs: 0.45, minMs: 15_000, maxMs: 60_000 };
/**
 * History is replayed oldest first, so a search that ends early lacks the newest deletions, and a shorter one follows.
 * The last attempt covers this many revisions.
 */
const LAST_ATTEMPT_REVISIONS = 2_000;

export interface Replayed {
  /** The history before this revision is lost; 0 if nothing was compacted. */
  compactedAt: number;
  /** A reported deletion before this revision may not be the last deletion of its key. */
  since: number;
  /** False if the history is longer than the searched part, or if the search timed out. */
  isComplete: boolean;
}

interface Searched extends Omit<Replayed, 'isComplete'> {
  /** The server has confirmed that it sent every deletion from `since` on. */
  isProven: boolean;
}

export interface SearchOptions extends ReplayOptions {
  /** Searches only the newest revisions if the complete search would be expensive. */
  mayShorten?: boolean | undefined;
}

/**
 * Reports the newest deletions in a range, oldest first, as far back as a replay of that range is cheap.
 * The server has to read the whole history, so this runs only at the user's request.
 * Throws Expensive.
 */
export async function replayDeletions(
  etcd: EtcdConnection,
  range: ReplayPlan['range'],
  onDeletion: (kv: KeyValue) => void,
  options: SearchOptions,
  clock: Clock = systemClock,
): Promise<Replayed> {
  const newest = await revisionNow(etcd, range.key, options);
  const newestOnly = (n: number): CheapReplay => ({ after: Math.max(0, newest - n) });
  const anyRange = newestOnly(ANY_RANGE_REVISIONS);
  const attempts =
    newest > LAST_ATTEMPT_REVISIONS ? [anyRange, newestOnly(LAST_ATTEMPT_REVISIONS)] : [anyRange];
  const span = { key: range.key, from: anyRange.after + 1, newest };
  const plan: Omit<ReplayPlan, 'from'> = {
    range,
    last: newest,
    only: 'delete',
    accepts: ['quiet', 'late', 'compacted'],
    clock,
    onEvent: onDeletion,
    signal: options.signal,
    policy: options.policy,
  };
  if (options.mayShorten) {
    const isCheap = (await estimateReplay(etcd, span, options)) === null;
    return outcomeOf(await search(etcd, plan, isCheap ? attempts : [newestOnly(CHEAP_REVISIONS)]));
  }
  return guardReplay(etcd, span, options, async (source) => {
    const ranges = [{ key: range.key, end: range.rangeEnd ?? successor(range.key) }] as const;
    const wanted = { ranges, after: 0, upTo: newest, newest, onlyDeletions: true };
    const longest = anyRange.after > 0 ? await planCheapReplay(source, wanted, options) : anyRange;
    // The newest revisions are searched in any case, so only the older ones need the meter, and the puts that it counts.
    const hasOlder = longest.after < anyRange.after;
    const older = hasOlder
      ? await search(source, { ...plan, last: anyRange.after }, [longest])
      : null;
    const recent = await search(source, plan, attempts);
    const isJoined = recent.since === span.from && recent.compactedAt < span.from;
    if (older === null || !isJoined) return outcomeOf(recent);
    return outcomeOf({ ...older, isProven: older.isProven && recent.isProven });
  });
}

function outcomeOf({ compactedAt, since, isProven }: Searched): Replayed {
  return { compactedAt, since, isComplete: isProven && since <= Math.max(1, compactedAt) };
}

/** Makes each attempt in turn, until one reaches the last revision. */
async function search(
  etcd: EtcdConnection,
  plan: Omit<ReplayPlan, 'from'>,
  attempts: readonly CheapReplay[],
): Promise<Searched> {
  let compactedAt = 0;
  for (const { after, meter } of attempts) {
    const first = after + 1;
    const neededMs = Math.max(TIMEOUT.minMs, (plan.last - after) * TIMEOUT.perRevisionMs);
    const deadline = plan.clock.nowMs() + Math.min(TIMEOUT.maxMs, neededMs);
    const run = () => {
      const timeoutMs = deadline - plan.clock.nowMs();
      return replay(etcd, { ...plan, meter, timeoutMs, from: Math.max(first, compactedAt) });
    };
    let end = await run();
    for (; end.kind === 'compacted'; end = await run()) compactedAt = end.revision;
    if (end.kind === 'late') continue;
    return { compactedAt, since: first, isProven: end.kind === 'done' };
  }
  return { compactedAt, since: plan.last + 1, isProven: false };
}
