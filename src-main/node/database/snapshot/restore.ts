import { randomUUID } from 'node:crypto';
import { type Restored, restoreState } from '../../bolt/from-etcd.ts';
import {
  decodeApplied,
  decodeCompaction,
  META_APPLIED,
  META_COMPACTION,
} from '../../storage/schema/meta.ts';
import { revisionMain } from '../../storage/schema/revisions.ts';
import type { TableName } from '../../storage/types.ts';
import { splitBlocks } from '../blocks.ts';
import type { Connections } from '../connections.ts';
import { type Head, readHead } from '../head.ts';
import { LoadedRows } from '../load/loaded-rows.ts';
import type { LogEvent } from '../log/log-events.ts';
import type { Session } from '../session.ts';
import { recordAllRows } from '../sharded/shards.ts';
import { splitShardedBlocks } from '../sharded/upkeep.ts';
import { statementsOf } from '../write/next-batch.ts';

/** The number of events per statement. */
const EVENTS = 2_000;

/** A store that receives a snapshot and writes it to an empty database, in batches of complete revisions. */
class RestoringRows extends LoadedRows {
  /** Backpressure: the caller awaits this before it writes more. */
  pressure: Promise<void> | undefined;
  readonly #session: Session;
  readonly #isSharded: boolean;
  #head: Head;
  /** Set from the metadata at the end of the snapshot. */
  #revision = 1;
  #compacted = -1;

  constructor(session: Session, head: Head, isSharded: boolean) {
    super();
    this.#isSharded = isSharded;
    this.#session = session;
    this.#head = head;
  }

  /** The caller uses this only to check that the store is empty. */
  override *keys(): Iterable<Buffer> {}

  override put(table: TableName, key: Uint8Array, value: Uint8Array): void {
    const row = Buffer.from(value);
    if (table === 'revisions') this.events.push({ eventKey: Buffer.from(key), row });
    else if (table === 'meta' && META_APPLIED.equals(key)) {
      this.#revision = decodeApplied(row).revision;
    } else if (table === 'meta' && META_COMPACTION.equals(key)) {
      this.#compacted = decodeCompaction(row).scheduled;
    } else if (table === 'leases' || table === 'meta')
      this.written.push({ table, key, value: row });
  }

  /** Deletions affect only derived tables, which are not stored. */
  override delete(): void {}

  override endBatch(): void {
    if (this.events.length >= EVENTS) this.pressure = this.#write(false);
  }

  override async flush(): Promise<void> {
    await this.#write(true);
    await this.#session.run({
      text: 'UPDATE head SET turn = turn + 1, revision = $1, compacted = $2',
      values: [this.#revision, this.#compacted],
    });
    if (this.#isSharded) {
      await splitShardedBlocks(this.#session);
      await recordAllRows(this.#session);
    } else await splitBlocks(this.#session);
    await this.#session.run({
      text: 'UPDATE sweep SET cleaned = $1',
      values: [Math.max(this.#compacted, 0)],
    });
  }

  /** Holds back the newest revision until the end, because it may be incomplete. */
  async #write(isEnd: boolean): Promise<void> {
    const all = this.events;
    const newest = all.at(-1);
    const isWhole = ({ eventKey }: LogEvent) =>
      isEnd || (newest !== undefined && revisionMain(eventKey) < revisionMain(newest.eventKey));
    this.events = all.filter(isWhole);
    const last = this.events.at(-1);
    const revision = last === undefined ? this.#head.revision : revisionMain(last.eventKey);
    const { compacted } = this.#head;
    const batch = { id: randomUUID(), head: this.#head, revision, compacted, rows: this };
    const statements = statementsOf(batch, this.#isSharded);
    if (statements.length > 0) {
      await Promise.all(statements.map((statement) => this.#session.run(statement)));
      this.#head = { ...this.#head, sequence: this.#head.sequence + 1, revision };
    }
    this.events = all.slice(this.events.length);
    this.written = [];
  }
}

/**
 * Restores a snapshot in one transaction. Does nothing and returns undefined if the database has ever been written to.
 */
export function restoreDatabase(
  connections: Connections,
  path: string,
  isSharded: boolean,
): Promise<Restored | undefined> {
  return connections.session(async (session) => {
    await session.run({ text: 'BEGIN' });
    await session.run({ text: 'SET LOCAL idle_in_transaction_session_timeout = 0' });
    await session.run({ text: 'SELECT turn FROM head FOR UPDATE' });
    const head = await readHead(session);
    const restored =
      head.sequence === 0
        ? await restoreState(new RestoringRows(session, head, isSharded), path)
        : undefined;
    await session.run({ text: 'COMMIT' });
    return restored;
  });
}
