import { type Connections, WRITE_SILENCE_MS } from '../connections.ts';
import { isConflict, isLost } from '../errors.ts';
import { RETAINED_COMMITS } from '../history-cleaner.ts';
import type { PreparedBatch } from './next-batch.ts';

/**
 * Determines the outcome of an ambiguous commit. Advancing the sequence number disables a statement that is still in
 * flight, so a batch that is not in the log by then never will be. The outcome is unknown if compaction may have
 * removed the batch from the log. Rejects if the check should be retried.
 */
export async function commitOutcome(
  { id, state, applied }: PreparedBatch,
  connections: Connections,
): Promise<'written' | 'lost' | 'unknown'> {
  // With shards, `log` keeps only the newest commits, whether or not they are compacted.
  const mayBeTrimmed = state.shards === undefined ? 'compacted > $1' : 'true';
  try {
    const [[isThere, mayBeGone] = []] = await connections.session(async (session) => {
      await session.run({ text: 'UPDATE head SET turn = turn + 1 WHERE one = 1' });
      return session.run({
        text:
          'SELECT EXISTS (SELECT 1 FROM log WHERE last = $1 AND turn = $2 AND batch = $3), ' +
          `${mayBeTrimmed} AND turn - ${RETAINED_COMMITS} > $2 FROM head`,
        values: [applied.revision, state.head.sequence + 1, id],
      });
    }, WRITE_SILENCE_MS);
    if (isThere === 't') return 'written';
    return mayBeGone === 'f' ? 'lost' : 'unknown';
  } catch (error) {
    if (isLost(error) || isConflict(error)) throw error;
    return 'unknown';
  }
}
