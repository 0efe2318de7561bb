/* Writes a batch to sharded tables. A coordinator can route only simple statements, so each table gets its own. */

import { nameOf } from '#base/bytes.ts';
import { encodeEvents, withoutInnerVersions } from '../log/log-events.ts';
import type { Statement } from '../session.ts';
import { VERSION_COLUMNS } from '../version-rows.ts';
import {
  addCounts,
  type Batch,
  BatchStatement,
  changesOf,
  movesOf,
  updateHead,
} from '../write/batch-statement.ts';
import { keyGroups } from './key-groups.ts';

const COLUMNS = VERSION_COLUMNS.join(', ');

type Changes = ReturnType<typeof changesOf>;
type Moves = ReturnType<typeof movesOf>;

/**
 * The caller runs these in one transaction, under the lock on `head`. Rows reach `live` and `past` only by INSERT … SELECT:
 * Citus then sends each row only to its own shard, and commits in two phases even if only one worker is involved.
 */
export function shardedStatements(batch: Batch): Statement[] {
  const { events } = batch.rows;
  const changes = changesOf(events);
  const moves = movesOf(events);
  const { replaced, passed } = changes;
  const versions = [...changes.made, ...changes.changed];
  const statements = [onCoordinator(batch, changes, moves)];
  const add = (isNeeded: boolean, text: (statement: BatchStatement) => string) => {
    const statement = new BatchStatement();
    if (isNeeded) statements.push(statement.only(text(statement)));
  };
  for (const group of keyGroups(replaced, ({ key }) => key))
    add(true, (statement) => retire(statement, group));
  add(
    passed.length > 0,
    (statement) =>
      `INSERT INTO past (${COLUMNS}, until) SELECT * FROM ${statement.versions(passed, true)}`,
  );
  add(
    versions.length > 0,
    (statement) => `INSERT INTO live (${COLUMNS}) SELECT * FROM ${statement.versions(versions)}`,
  );
  add(events.length > 0, (statement) => logEvents(statement, batch, moves));
  return statements;
}

/** Also records in `head` what the shards will hold once the commit is complete; see shards.ts. */
function onCoordinator(batch: Batch, changes: Changes, moves: Moves): Statement {
  const { id, head, revision } = batch;
  const rows = [...changes.replaced, ...changes.passed, ...changes.made, ...changes.changed];
  const keys = [...new Map(rows.map(({ key }) => [nameOf(key), key])).values()];
  const statement = new BatchStatement();
  const update = updateHead(
    statement,
    batch,
    `written_keys = ${statement.list(keys, 'bytea')}`,
    `written_rows = ${statement.value(rows.length + Math.min(1, batch.rows.events.length))}`,
  );
  if (moves.at.length > 0) {
    addCounts(statement, statement.list(moves.keys, 'bytea'), statement.list(moves.at, 'int8'));
  }
  const [last, first] = [statement.value(revision), statement.value(head.revision + 1)];
  return statement.end(
    update,
    'INSERT INTO log (last, turn, first, batch) ' +
      `SELECT ${last}::int8, h.turn, ${first}::int8, ${statement.value(id)}::uuid FROM h RETURNING turn`,
  );
}

/** Moves the replaced versions from `live` to `past`. */
function retire(statement: BatchStatement, replaced: Changes['replaced']): string {
  const keys = statement.list(
    replaced.map(({ key }) => key),
    'bytea',
  );
  const until = statement.list(
    replaced.map(({ until }) => until),
    'int8',
  );
  return (
    `WITH old AS (DELETE FROM live WHERE key = ANY(${keys}) RETURNING ${COLUMNS}) ` +
    `INSERT INTO past (${COLUMNS}, until) SELECT old.*, r.until ` +
    `FROM old JOIN unnest(${keys}, ${until}) AS r(key, until) ON r.key = old.key`
  );
}

function logEvents(statement: BatchStatement, batch: Batch, moves: Moves): string {
  const { id, head, revision, rows } = batch;
  const events = encodeEvents(withoutInnerVersions(rows.events));
  const values = [
    ...[revision, head.sequence + 1, head.revision + 1, id, events].map((one) =>
      statement.value(one),
    ),
    statement.list(moves.keys, 'bytea'),
    statement.list(moves.at, 'int8'),
  ];
  return `INSERT INTO event_log (last, turn, first, batch, events, moved, moved_at) VALUES (${values.join(', ')})`;
}
