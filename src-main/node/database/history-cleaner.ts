import { previousMain, revisionMain, revisionUserKey } from '../storage/schema/revisions.ts';
import { evenBlocks } from './blocks.ts';
import { numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import { readPage } from './log/log-pages.ts';

/**
 * The number of log rows that survive any compaction, for slow nodes and for writers that must check an ambiguous
 * commit.
 */
export const RETAINED_COMMITS = 1_000;

/** The background work on the tables. It is safe for several nodes to do this concurrently. */
export interface Upkeep {
  /** Rejects during an outage that reading `head` does not reveal. Every node runs it before each sweep. */
  requireAvailable?(): Promise<void>;
  /** Runs at every sweep. */
  tidy(): Promise<void>;
  /** Deletes every version that is visible only before this revision. */
  cleanTo(revision: number): Promise<void>;
}

/** The upkeep of tables that are not sharded. */
export class HistoryCleaner implements Upkeep {
  readonly #connections: Connections;

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  tidy(): Promise<void> {
    return evenBlocks(this.#connections);
  }

  async cleanTo(revision: number): Promise<void> {
    const connections = this.#connections;
    const [row] = await connections.run({ text: 'SELECT cleaned FROM sweep' });
    let next = numberOf(row?.[0]) + 1;
    while (next <= revision) {
      const page = await readPage(connections, next);
      if (page === undefined) break;
      // Each event identifies the version that it replaced.
      const ended = page.events.filter(
        ({ eventKey, row }) => previousMain(row) > 0 && revisionMain(eventKey) <= revision,
      );
      const last = Math.min(page.last, revision);
      await connections.run({
        name: 'clean',
        text:
          'DELETE FROM past USING unnest($1::bytea[], $2::int8[]) AS r(key, modified) ' +
          'WHERE past.key = r.key AND past.modified = r.modified',
        values: [
          ended.map(({ row }) => revisionUserKey(row)),
          ended.map(({ row }) => previousMain(row)),
        ],
      });
      await connections.run({
        name: 'cleaned',
        text: 'UPDATE sweep SET cleaned = greatest(cleaned, $1) WHERE one = 1',
        values: [last],
      });
      next = last + 1;
    }
    await connections.run({
      name: 'shorten',
      text: `DELETE FROM log USING head WHERE log.last < $1 AND log.turn < head.turn - ${RETAINED_COMMITS}`,
      // A watch can still resume after the preceding revision, so a node that has seen it must be able to verify its row.
      values: [revision - 1],
    });
  }
}
