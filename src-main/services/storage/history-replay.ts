/**
 * Replays a span of revisions through watches. etcd serves a watch that is catching up 1,000 revisions per round, and
 * reads all newer history in every round. A long span is therefore divided among several watches, which share rounds.
 */
import { setMaxListeners } from 'node:events';
import type { EtcdConnection } from '#remote/connection.ts';
import { type ReplayPlan, replay } from '../keys/revisions/replay.ts';

const MIN_REVISIONS_PER_WATCH = 4_000;
const MAX_WATCHES = 16;
const STALL_TIMEOUT_MS = 60_000;

/**
 * The range must have an event at the plan's last revision. Events arrive in no particular order. `pace` is called after
 * each response, and returns how many milliseconds to pause. Throws like `replay`.
 */
export async function replayHistory(
  etcd: EtcdConnection,
  plan: Omit<ReplayPlan, 'accepts' | 'pace'> & { signal: AbortSignal },
  pace: (revisionsDone: number) => number,
): Promise<void> {
  const revisions = plan.last - plan.from + 1;
  const size = Math.max(MIN_REVISIONS_PER_WATCH, Math.ceil(revisions / MAX_WATCHES));
  const ended = new AbortController();
  const signal = AbortSignal.any([plan.signal, ended.signal]);
  // Each watch listens, and so may one of its reads.
  setMaxListeners(2 * MAX_WATCHES, signal);
  let revisionsDone = 0;
  const segments = Array.from({ length: Math.ceil(revisions / size) }, (_, i) => {
    const from = plan.from + i * size;
    let reached = from - 1;
    return replay(etcd, {
      ...plan,
      from,
      last: Math.min(plan.last, from + size - 1),
      signal,
      timeoutMs: STALL_TIMEOUT_MS,
      pace: (position) => {
        revisionsDone += position - reached;
        reached = position;
        return pace(revisionsDone);
      },
    });
  });
  await Promise.all(segments).finally(() => ended.abort());
}
