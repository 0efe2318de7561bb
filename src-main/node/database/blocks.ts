/*
 * Maintains the table `block`, which stores the number of keys from each `start` up to the next. A count sums the
 * complete blocks in its range, and scans only the keys at both edges.
 */
import type { Connections } from './connections.ts';
import { MAX_KEY_BYTES } from './key-length.ts';
import type { Session, Statement } from './session.ts';

/** The number of keys in a new block. A block is split at twice this size. */
export const BLOCK_KEYS = 1_000;

/** Sorts after every key. */
export const END: Buffer = Buffer.alloc(MAX_KEY_BYTES + 1, 0xff);

const UNEVEN = `keys > ${2 * BLOCK_KEYS} OR (keys = 0 AND start <> '')`;

export const DELETE_EMPTY: Statement = { text: "DELETE FROM block WHERE keys = 0 AND start <> ''" };

/** Splits blocks that have grown, and removes empty ones. */
export async function evenBlocks(connections: Connections, split = splitBlocks): Promise<void> {
  const uneven = await connections.run({
    name: 'uneven',
    text: `SELECT 1 FROM block WHERE ${UNEVEN} LIMIT 1`,
  });
  if (uneven.length === 0) return;
  await connections.session(async (session) => {
    await session.run({ text: 'BEGIN' });
    // Advancing the sequence number makes concurrent lock-free writes retry.
    await session.run({ text: 'UPDATE head SET turn = turn + 1' });
    await split(session);
    await session.run({ text: 'COMMIT' });
  });
}

/** The caller must hold the lock on `head`. */
export async function splitBlocks(session: Session): Promise<void> {
  await session.run({
    text:
      'INSERT INTO block (start, keys) ' +
      `SELECT CASE WHEN k.i = 0 THEN b.start ELSE k.key END, least(${BLOCK_KEYS}, b.keys - k.i) ` +
      'FROM block AS b CROSS JOIN LATERAL (' +
      'SELECT key, row_number() OVER (ORDER BY key) - 1 AS i FROM live ' +
      'WHERE key >= b.start ORDER BY key LIMIT b.keys) AS k ' +
      `WHERE b.keys > ${2 * BLOCK_KEYS} AND k.i % ${BLOCK_KEYS} = 0 ` +
      'ON CONFLICT (start) DO UPDATE SET keys = excluded.keys',
  });
  await session.run(DELETE_EMPTY);
}

/** Returns the FROM expression `e`. Only complete blocks lie between its columns `first` and `last`. */
export function edgesOf(from: string, to: string): string {
  const outermost = (order: string) =>
    `coalesce((SELECT start FROM block WHERE start >= ${from} AND start <= ${to} ORDER BY start ${order} LIMIT 1), ${to})`;
  return `(SELECT ${outermost('ASC')} AS first, ${outermost('DESC')} AS last) AS e`;
}

const isBetween = (key: string) => `${key} >= e.first AND ${key} < e.last`;
export const KEYS_BETWEEN_EDGES: string = `(SELECT coalesce(sum(keys), 0) FROM block WHERE ${isBetween('start')})`;

/**
 * Returns SQL that counts the keys in [from, to). `visited` builds an expression that counts by scanning. For a past
 * revision `at`, the block counts are corrected by the creations and deletions that `log` has recorded since.
 */
export function countIn(
  from: string,
  to: string,
  at: string | undefined,
  visited: (from: string, to: string) => string,
): string {
  const now = `${visited(from, 'e.first')} + ${KEYS_BETWEEN_EDGES} + ${visited('e.last', to)}`;
  const edges = `FROM ${edgesOf(from, to)}`;
  if (at === undefined) return `SELECT (${now})::int8 AS count ${edges}`;
  const since =
    '(SELECT coalesce(sum(CASE WHEN m.at > 0 THEN 1 ELSE -1 END), 0) ' +
    'FROM log CROSS JOIN LATERAL unnest(moved, moved_at) AS m(key, at) ' +
    `WHERE e.first < e.last AND log.last > ${at} AND abs(m.at) > ${at} AND ${isBetween('m.key')})`;
  // Rows of `log` before revision `counted` do not record creations and deletions.
  const isKnown = `${at} >= (SELECT counted FROM head)`;
  const then = `CASE WHEN ${isKnown} THEN ${now} - ${since} ELSE ${visited(from, to)} END`;
  return `SELECT (${then})::int8 AS count ${edges}`;
}
