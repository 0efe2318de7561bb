import type { KeyValue } from '../../proto/etcd/kv.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { RemoteError } from '../../remote/errors.ts';
import type { CallOptions } from '../../remote/fail-over.ts';
import { failure } from '../shared/errors.ts';
import { DeletionWatch, type End, type Plan } from './deletion-watch.ts';
import { revisionNow } from './keys.ts';

/** A search of the history for deletions ends after this long, and says so. */
const SEARCH_TIMEOUT_MS = 15_000;
/**
 * So many of the newest revisions are searched: etcd hands a watch 1,000 at a time, and more would take too long.
 * History is told oldest first, so a search that ends early lacks the newest deletions: a shorter one follows it.
 */
const SEARCHED_REVISIONS = [50_000, 2_000];

export interface ReplayRange {
  key: Buffer;
  /** Absent: the one key. One zero byte: to the end of the key space. */
  rangeEnd?: Buffer;
  /** Deletions up to this revision are known; absent: none is. */
  after?: number;
}

export interface Replayed {
  /** What came before this is not known; 0: nothing was compacted. */
  compactedAt: number;
  /** A deletion that was told of an earlier revision may not be the last one of its key. */
  since: number;
  /** False: there is more history than is searched, or it took too long. */
  isComplete: boolean;
}

/**
 * The newest deletions within a range, oldest first, back to the compaction: the history is replayed
 * to a watch that lets deletions through only. The server reads all of the history for it, so this
 * is asked for, not done by itself.
 */
export async function replayDeletions(
  etcd: Pick<EtcdConnection, 'candidates' | 'range' | 'report'>,
  range: ReplayRange,
  onDeletion: (kv: KeyValue) => void,
  options: CallOptions,
): Promise<Replayed> {
  const newest = await revisionNow(etcd, range.key, options);
  const firsts = SEARCHED_REVISIONS.map((n) => Math.max(1, newest - n, (range.after ?? 0) + 1));
  let compactedAt = 0;
  for (const first of new Set(firsts)) {
    const deadline = performance.now() + SEARCH_TIMEOUT_MS;
    const plan = { range, newest, deadline, onDeletion, signal: options.signal };
    const replay = () => replayAnywhere(etcd, { ...plan, from: Math.max(first, compactedAt) });
    let end = await replay();
    for (; end.kind === 'compacted'; end = await replay()) compactedAt = end.revision;
    if (end.kind === 'late') continue;
    const isAll = first === 1 || compactedAt >= first;
    return { compactedAt, since: first, isComplete: end.kind === 'done' && isAll };
  }
  return { compactedAt, since: newest + 1, isComplete: false };
}

async function replayAnywhere(
  etcd: Pick<EtcdConnection, 'candidates' | 'report'>,
  plan: Plan,
): Promise<End> {
  const channels = etcd.candidates();
  for (const [i, channel] of channels.entries()) {
    try {
      return await new DeletionWatch(channel, plan).run();
    } catch (error) {
      const isLast = i === channels.length - 1;
      if (!(error instanceof RemoteError) || !error.elsewhere || isLast) throw error;
      etcd.report(channel, false);
    }
  }
  throw failure('Unavailable', 'no endpoint to ask');
}
