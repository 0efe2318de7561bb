import { nameOf } from '#base/bytes.ts';
import { numbersOf, versionValue } from '../../storage/schema/current.ts';
import {
  encodePut,
  revisionKey,
  revisionMain,
  revisionUserKey,
} from '../../storage/schema/revisions.ts';
import type { Row } from '../../storage/types.ts';
import type { LogEvent } from '../log/log-events.ts';
import type { LogPage } from '../log/log-pages.ts';
import type { Session } from '../session.ts';
import { ALL_VERSIONS, keyOf, VERSION_COLUMNS } from '../version-rows.ts';

const ROWS = 1_000;
const COLUMNS = VERSION_COLUMNS.join(', ');

/** The history up to one revision. Compaction must not remove any of it meanwhile. */
export interface History {
  session: Session;
  page(from: number): Promise<LogPage | undefined>;
}

/**
 * Yields the history as a member's `revisions` table holds it after compaction: first the versions that were live at
 * the compact revision, then every later change.
 */
export async function* historyRows(
  history: History,
  compacted: number,
): AsyncGenerator<Row, undefined> {
  yield* versions(history.session, compacted - 1, compacted);
  for await (const events of pagesFrom(history, Math.max(compacted, 1))) {
    yield* rowsOf(newestOnly(events, compacted));
  }
  return undefined;
}

/**
 * Yields the rows that etcd hashes for a revision (see bolt/hash.ts): the compacted versions that are still live at
 * that revision, then every later change. If no key is live at that revision, the versions that survive compaction are
 * used instead.
 */
export async function* hashedRows(
  history: History,
  compacted: number,
  revision: number,
): AsyncGenerator<Row, undefined> {
  const there = await history.session.run({
    text: `SELECT 1 FROM ${ALL_VERSIONS} WHERE modified <= ${revision} AND until > ${revision} LIMIT 1`,
  });
  yield* versions(history.session, compacted, there.length > 0 ? revision : compacted);
  for await (const events of pagesFrom(history, Math.max(compacted + 1, 1))) {
    const due = events.filter(({ eventKey }) => revisionMain(eventKey) <= revision);
    yield* rowsOf(due);
    if (due.length < events.length) return undefined;
  }
  return undefined;
}

function rowsOf(events: readonly LogEvent[]): Row[] {
  return events.map(({ eventKey, row }) => ({ key: eventKey, value: row }));
}

async function* pagesFrom(history: History, from: number): AsyncGenerator<LogEvent[], undefined> {
  for (let next = from; ;) {
    const page = await history.page(next);
    if (page === undefined) return undefined;
    yield page.events;
    next = page.last + 1;
  }
}

/** Yields the versions written up to `upTo` that were still live at `at`, in revision order. */
async function* versions(
  session: Session,
  upTo: number,
  at: number,
): AsyncGenerator<Row, undefined> {
  await session.run({
    text:
      `DECLARE versions NO SCROLL CURSOR FOR SELECT ${COLUMNS} FROM ${ALL_VERSIONS} ` +
      `WHERE modified <= ${upTo} AND until > ${at} ORDER BY modified, sub`,
  });
  for (;;) {
    const rows: Row[] = [];
    await session.read({ text: `FETCH ${ROWS} FROM versions` }, (row) => {
      const { key, version } = keyOf(row);
      const numbers = numbersOf(version);
      const eventKey = revisionKey(numbers.modRevision, numbers.sub);
      rows.push({ key: eventKey, value: encodePut(key, versionValue(version), numbers, 0, 0) });
    });
    yield* rows;
    if (rows.length < ROWS) return undefined;
  }
}

/** Keeps only the last change of each key within the compact revision. */
function newestOnly(events: readonly LogEvent[], compacted: number): LogEvent[] {
  const last = new Map<string, LogEvent>();
  for (const event of events) {
    if (revisionMain(event.eventKey) === compacted) {
      last.set(nameOf(revisionUserKey(event.row)), event);
    }
  }
  return events.filter(
    (event) =>
      revisionMain(event.eventKey) > compacted ||
      last.get(nameOf(revisionUserKey(event.row))) === event,
  );
}
