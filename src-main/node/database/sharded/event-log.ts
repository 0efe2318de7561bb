/* Reads `event_log`, whose rows are spread over the shards by their last revision. */
import { numberOf } from '../columns.ts';
import { BATCH_NAME, type Head, readHead } from '../head.ts';
import { joinRows, type LogPage, PAGE_ROWS, readLogRows } from '../log/log-pages.ts';
import type { Session } from '../session.ts';
import type { Shards } from './shards.ts';

/** Returns a condition for the rows that end in [from, to]. A short list lets the coordinator skip most shards. */
export function endsBetween(from: number, to: number): string {
  if (to - from >= PAGE_ROWS) return `last BETWEEN ${from} AND ${to}`;
  return endsAt(Array.from({ length: to - from + 1 }, (_, i) => from + i));
}

function endsAt(revisions: readonly number[]): string {
  return `last = ANY('{${revisions.join()}}'::int8[])`;
}

/** Like `readPage`. It asks no worker unless there is a new revision. */
export async function readShardedPage(
  session: Session,
  shards: Shards,
  from: number,
): Promise<LogPage | undefined> {
  const head = await readHead(session);
  if (from > head.revision) return undefined;
  await shards.waitFor(session, head);
  return readEvents(session, head, from);
}

/** Returns the changes from a revision on, up to a complete commit at most. */
export async function readEvents(
  session: Session,
  head: Head,
  from: number,
): Promise<LogPage | undefined> {
  if (from > head.revision) return undefined;
  let where = endsBetween(from, head.revision);
  let chosen: number[] = [];
  if (head.revision - from >= PAGE_ROWS) {
    // Otherwise every shard would send the events of a full page.
    const text = `SELECT last FROM event_log WHERE ${where} AND first <= last ORDER BY last LIMIT ${PAGE_ROWS}`;
    chosen = (await session.run({ text })).map(([last]) => numberOf(last));
    where = endsAt(chosen);
  }
  const rows = await readLogRows(session, {
    text:
      `SELECT first, last, events, $1::int8, turn, ${BATCH_NAME} FROM event_log AS log ` +
      `WHERE ${where} AND first <= last ORDER BY last, turn`,
    values: [head.settings],
  });
  // Compaction has deleted the chosen rows. Without a page, a watch would take all later revisions for empty.
  if (rows.length === 0 && chosen.length > 0) return readEvents(session, head, from);
  // Compacted rows do not vanish from all shards at the same moment, and a page must have no gap.
  const gap = rows.findIndex(({ first }, i) => i > 0 && first > (rows[i - 1]?.last ?? 0) + 1);
  return joinRows(gap < 0 ? rows : rows.slice(0, gap), from);
}
