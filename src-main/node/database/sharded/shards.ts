/*
 * Decides when the shards can be read at a commit. A coordinator commits its own tables first and the workers afterwards, so
 * `head` can name a commit that some workers do not show yet: for a millisecond, or much longer if one missed the second phase.
 */
import { assert } from '#base/assert.ts';
import { arrayOf, elementsOf } from '../binary.ts';
import { numberOf } from '../columns.ts';
import { RefusedConnection } from '../errors.ts';
import { BATCH_NAME, decodeBatchName, HEAD_MISSING, type Head, readHead } from '../head.ts';
import type { Session, Statement } from '../session.ts';
import { ALL_VERSIONS } from '../version-rows.ts';
import { keyGroups } from './key-groups.ts';
import { mayHavePrepared } from './workers.ts';

/** The pauses between checks. After the last, the caller releases its locks and tries again. */
const PAUSES_MS = [1, 2, 5, 10, 20, 50, 100, 200, 400];
/** From this pause on, the second phase has probably failed. */
const STUCK_MS = 50;

const NEWEST = {
  name: 'newest',
  text:
    `SELECT ${BATCH_NAME}, first, last, written_rows, written_keys FROM head ` +
    'CROSS JOIN (SELECT * FROM log ORDER BY last DESC, turn DESC LIMIT 1) AS log',
};

/** Counts a commit's versions. Later commits move them from `live` to `past`, which does not change the count. */
const WRITTEN =
  `SELECT count(*) FROM ${ALL_VERSIONS} WHERE key = ANY($1::bytea[]) AND until >= $2::int8 ` +
  'AND (modified BETWEEN $2 AND $3::int8 OR until <= $3)';
const LOGGED = 'SELECT count(*) FROM event_log WHERE last = $1';

/** The number of all rows, which stands in for the two above after a restore. */
const ALL_ROWS = `SELECT (SELECT count(*) FROM ${ALL_VERSIONS}) + (SELECT count(*) FROM event_log)`;

const MAY_RECOVER =
  "SELECT 1 WHERE has_function_privilege(to_regproc('pg_catalog.recover_prepared_transactions'), 'EXECUTE')";

interface Commit {
  name: string;
  rows: number;
  /** Together these count the rows that are visible. */
  checks: Statement[];
}

/** Rows of the newest commit are missing, and no prepared transaction can supply them. */
class LostCommit extends RefusedConnection {
  constructor() {
    super(
      'a worker has lost committed changes',
      'see "Recover from lost commits" in docs/database.md',
    );
  }
}

/** One per node. It remembers the newest commit that is complete on all workers. */
export class Shards {
  /** The sequence number of a head whose commits are all complete. */
  #sequence = -1;
  #lastBatch = '';
  #loss: Error | undefined;

  /** Set from the `verify` that finds a lost commit until one succeeds. */
  get loss(): Error | undefined {
    return this.#loss;
  }

  /** Makes the next read or write check the newest commit again, because a worker may have failed over. */
  forget(): void {
    this.#sequence = -1;
    this.#lastBatch = '';
  }

  /** Checks that the workers still have the newest commit. A restore is not checked repeatedly, because that counts all rows. */
  async verify(session: Session): Promise<void> {
    const named = await session.run({ text: 'SELECT 1 FROM head WHERE written_keys IS NOT NULL' });
    if (named.length > 0) this.forget();
    try {
      await this.waitFor(session, await readHead(session));
      this.#loss = undefined;
    } catch (error) {
      if (error instanceof LostCommit) this.#loss = error;
      throw error;
    }
  }

  /**
   * Resolves once every worker shows all commits up to `head`, and throws an error that callers retry if that takes long. Every writer calls this
   * before it commits, so only the newest commit can be incomplete.
   */
  async waitFor(session: Session, head: Pick<Head, 'sequence' | 'lastBatch'>): Promise<void> {
    if (head.sequence <= this.#sequence || head.lastBatch === this.#lastBatch) return;
    for (const pauseMs of PAUSES_MS) {
      if (await isComplete(session, head.lastBatch)) {
        if (head.sequence > this.#sequence) {
          this.#sequence = head.sequence;
          this.#lastBatch = head.lastBatch;
        }
        return;
      }
      if (pauseMs >= STUCK_MS) await recover(session);
      await session.run({ text: `SELECT pg_sleep(${pauseMs / 1000})` });
    }
    // The rows are counted last, because a prepared transaction may commit between the two checks.
    if (!(await mayHavePrepared(session))) {
      if (await isComplete(session, head.lastBatch)) return;
      throw new LostCommit();
    }
    throw new RefusedConnection(
      'a worker has not finished the last commit',
      'run recover_prepared_transactions() on the coordinator',
    );
  }
}

/** Describes a transaction that has written several batches to empty tables as one commit. */
export async function recordAllRows(session: Session): Promise<void> {
  const [[rows] = []] = await session.run({ text: ALL_ROWS });
  await session.run({
    text: 'UPDATE head SET written_keys = NULL, written_rows = $1',
    values: [numberOf(rows)],
  });
}

async function isComplete(session: Session, batch: string): Promise<boolean> {
  let newest: Commit | undefined;
  await session.read(NEWEST, (row) => {
    const [name, first, last, rows] = [
      decodeBatchName(row),
      row.number(),
      row.number(),
      row.number(),
    ];
    const keys = row.bytes();
    newest = {
      name,
      rows,
      checks: keys ? checksOf(Buffer.from(keys), first, last) : [{ text: ALL_ROWS }],
    };
  });
  if (newest === undefined || newest.name !== batch || newest.rows === 0) return true;
  const counts = await Promise.all(newest.checks.map((check) => session.run(check)));
  return counts.reduce((sum, [row]) => sum + numberOf(row?.[0]), 0) >= newest.rows;
}

function checksOf(keys: Buffer, first: number, last: number): Statement[] {
  const groups = keyGroups(elementsOf(keys), (key) => key);
  return [
    ...groups.map((group) => ({ text: WRITTEN, values: [arrayOf('bytea', group), first, last] })),
    { text: LOGGED, values: [last] },
  ];
}

/**
 * Commits or rolls back the transactions that are left prepared on workers, if the user may do that. Otherwise Citus does it
 * within `citus.recover_2pc_interval`.
 */
export async function recover(session: Session): Promise<void> {
  const may = await session.run({ text: MAY_RECOVER });
  if (may.length > 0) await session.run({ text: 'SELECT recover_prepared_transactions()' });
}

/**
 * Makes the caller start again if rows of this revision may have been deleted since `head` was read. It is called after reading them,
 * because no snapshot protects them.
 */
export async function requireRetained(
  session: Session,
  head: Head,
  revision: number,
): Promise<void> {
  const [row] = await session.run({ name: 'compacted', text: 'SELECT compacted FROM head' });
  assert(row !== undefined, HEAD_MISSING);
  if (numberOf(row[0]) > Math.max(revision, head.compacted)) {
    throw new RefusedConnection('the revision was compacted while it was read', 'read again');
  }
}
