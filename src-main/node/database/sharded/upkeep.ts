import { errorMessage } from '#base/errors.ts';
import { BLOCK_KEYS, DELETE_EMPTY, END, evenBlocks } from '../blocks.ts';
import { bytesOf, numberOf } from '../columns.ts';
import type { Connections } from '../connections.ts';
import { readHead } from '../head.ts';
import { RETAINED_COMMITS, type Upkeep } from '../history-cleaner.ts';
import type { Session, Statement } from '../session.ts';
import { recover, type Shards } from './shards.ts';
import { workerWarnings } from './workers.ts';

/** Writers wait while blocks are split, so a sweep splits only this many. */
const MAX_SPLITS = 8;
/** A failed commit can stay prepared on a worker and keep its keys locked, so one sweep in this many looks for that. */
const SWEEPS_PER_RECOVERY = 4;
/** A probe asks every shard, so only one sweep in this many sends it while the workers respond. */
const SWEEPS_PER_PROBE = 4;
/** The workers' settings are checked about once a minute, and after an outage. */
const PROBES_PER_SETTINGS_CHECK = 30;
const PROBE: Statement = { text: 'SELECT 1 FROM event_log WHERE last < 0' };
/** The number of revisions whose replaced versions one statement deletes. */
const CLEAN_REVISIONS = 20_000;

/** An advisory lock, which a snapshot holds so that compacted history is not deleted under it. */
const HISTORY_LOCK = "'head'::regclass::int8";
export const HOLD_HISTORY: Statement = { text: `SELECT pg_advisory_lock_shared(${HISTORY_LOCK})` };
export const RELEASE_HISTORY: Statement = {
  text: `SELECT pg_advisory_unlock_shared(${HISTORY_LOCK})`,
};

/** The upkeep of sharded tables. */
export class ShardedUpkeep implements Upkeep {
  readonly #connections: Connections;
  readonly #shards: Shards;
  readonly #warn: (warnings: string[]) => void;
  #probes = 0;
  #sweeps = 0;
  #sweepsUntilProbe = 0;

  constructor(connections: Connections, shards: Shards, warn: (warnings: string[]) => void) {
    this.#connections = connections;
    this.#shards = shards;
    this.#warn = warn;
  }

  /** Clients may be unable to renew their leases while a worker is down, so that must count as an outage on idle nodes too. */
  async requireAvailable(): Promise<void> {
    if (--this.#sweepsUntilProbe > 0) return;
    try {
      await this.#connections.run(PROBE);
      await this.#shards.verify(this.#connections);
    } catch (error) {
      this.#shards.forget();
      this.#probes = 0;
      throw error;
    }
    if (this.#probes++ % PROBES_PER_SETTINGS_CHECK === 0) {
      // The sweep does not wait, because a worker without shards may be unreachable.
      void workerWarnings(this.#connections).then(this.#warn, (error: unknown) =>
        this.#warn([`cannot check the settings of the workers: ${errorMessage(error)}`]),
      );
    }
    this.#sweepsUntilProbe = SWEEPS_PER_PROBE;
  }

  async tidy(): Promise<void> {
    if (++this.#sweeps % SWEEPS_PER_RECOVERY === 0) await this.#connections.session(recover);
    await this.#connections.run({
      name: 'trim',
      text: `DELETE FROM log WHERE turn < (SELECT max(turn) FROM log) - ${RETAINED_COMMITS}`,
    });
    await evenBlocks(this.#connections, async (session) => {
      await this.#shards.waitFor(session, await readHead(session));
      await splitShardedBlocks(session, MAX_SPLITS);
    });
  }

  /** Does nothing during a snapshot; a later sweep catches up. */
  cleanTo(revision: number): Promise<void> {
    return this.#connections.session(async (session) => {
      // The lock need not be kept, because a snapshot that starts later knows of this compaction.
      const [[isFree] = []] = await session.run({
        text: `SELECT pg_try_advisory_xact_lock(${HISTORY_LOCK})`,
      });
      if (isFree !== 't') return;
      const head = await readHead(session);
      await this.#shards.waitFor(session, head);
      // The rows of the newest commit stay, because other nodes count them to see that it is complete.
      const [[first] = []] = await session.run({
        text: 'SELECT first FROM log ORDER BY last DESC, turn DESC LIMIT 1',
      });
      const upTo = first == null ? revision : Math.min(revision, numberOf(first) - 1);
      for (;;) {
        const [[oldest] = []] = await session.run({
          text: `SELECT min(until) FROM past WHERE until <= ${upTo}`,
        });
        if (oldest == null) break;
        const until = Math.min(upTo, numberOf(oldest) + CLEAN_REVISIONS);
        await session.run({ text: `DELETE FROM past WHERE until <= ${until}` });
      }
      await session.run({
        text: `DELETE FROM event_log WHERE last < ${upTo - 1} AND turn < ${head.sequence - RETAINED_COMMITS}`,
      });
      await session.run({
        text: 'UPDATE sweep SET cleaned = greatest(cleaned, $1)',
        values: [revision],
      });
    });
  }
}

/** Like `splitBlocks`, with one statement on the shards for each block, because they cannot join with `block`. */
export async function splitShardedBlocks(session: Session, limit?: number): Promise<void> {
  const grown = await session.run({
    text:
      'SELECT start, keys, (SELECT start FROM block WHERE start > b.start ORDER BY start LIMIT 1) ' +
      `FROM block AS b WHERE keys > ${2 * BLOCK_KEYS} ORDER BY keys DESC LIMIT ${limit ?? 'ALL'}`,
  });
  for (const [start, keys, next] of grown) {
    const firstKeys = await session.run({
      text:
        'SELECT key FROM (SELECT key, row_number() OVER (ORDER BY key) - 1 AS i FROM live ' +
        `WHERE key >= $1 AND key < $2) AS k WHERE i > 0 AND i % ${BLOCK_KEYS} = 0 ORDER BY key`,
      values: [bytesOf(start), next == null ? END : bytesOf(next)],
    });
    await session.run({
      text:
        `INSERT INTO block SELECT start, least(${BLOCK_KEYS}, $2::int8 - (i - 1) * ${BLOCK_KEYS}) ` +
        'FROM unnest($1::bytea[]) WITH ORDINALITY AS k(start, i) ' +
        'ON CONFLICT (start) DO UPDATE SET keys = excluded.keys',
      values: [[start, ...firstKeys.map(([key]) => key)].map(bytesOf), numberOf(keys)],
    });
  }
  await session.run(DELETE_EMPTY);
}
