import { type Clock, systemClock } from '#base/clock.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { revisionNow } from '../keys.ts';
import { type ReplayPlan, replay } from './replay.ts';
import { CHEAP_REVISIONS } from './replay-cost.ts';
import { estimateReplay, guardReplay, type ReplayOptions } from './replay-guard.ts';

/** A search for deletions stops after this time and is reported as incomplete. */
const SEARCH_TIMEOUT_MS = 15_000;
/**
 * How many of the newest revisions are searched. etcd sends a watch 1,000 revisions at a time, so more would take too
 * long. History is replayed oldest first, so a search that times out lacks the newest deletions, and a shorter one
 * follows.
 */
const SEARCHED_REVISIONS = [50_000, 2_000];

export interface Replayed {
  /** The history before this revision is lost; 0 if nothing was compacted. */
  compactedAt: number;
  /** A reported deletion before this revision may not be the last deletion of its key. */
  since: number;
  /** False if the history is longer than the searched part, or if the search timed out. */
  isComplete: boolean;
}

export interface SearchOptions extends ReplayOptions {
  /** Searches only the newest revisions if the complete search would be expensive. */
  mayShorten?: boolean | undefined;
}

/**
 * Reports the newest deletions in a range, oldest first, back to the compact revision. It replays the history to a
 * watch that filters out puts. The server has to read the whole history, so this runs only at the user's request.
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
  const firsts = SEARCHED_REVISIONS.map((n) => Math.max(1, newest - n));
  const span = { key: range.key, from: Math.min(...firsts), newest };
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
  if (!options.mayShorten) {
    return guardReplay(etcd, span, options, (source) => search(source, plan, firsts));
  }
  const isCheap = (await estimateReplay(etcd, span, options)) === null;
  return search(etcd, plan, isCheap ? firsts : [newest - CHEAP_REVISIONS + 1]);
}

/** Searches from each of these revisions in turn, until a search ends in time. */
async function search(
  etcd: EtcdConnection,
  plan: Omit<ReplayPlan, 'from'>,
  firsts: readonly number[],
): Promise<Replayed> {
  let compactedAt = 0;
  for (const first of new Set(firsts)) {
    const deadline = plan.clock.nowMs() + SEARCH_TIMEOUT_MS;
    const run = () => {
      const timeoutMs = deadline - plan.clock.nowMs();
      return replay(etcd, { ...plan, timeoutMs, from: Math.max(first, compactedAt) });
    };
    let end = await run();
    for (; end.kind === 'compacted'; end = await run()) compactedAt = end.revision;
    if (end.kind === 'late') continue;
    const isAll = first === 1 || compactedAt >= first;
    return { compactedAt, since: first, isComplete: end.kind === 'done' && isAll };
  }
  return { compactedAt, since: plan.last + 1, isComplete: false };
}
