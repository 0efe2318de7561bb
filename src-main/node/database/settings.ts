import { assert } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import { AlarmTable } from '../alarm/alarm-table.ts';
import { Access } from '../auth/access.ts';
import { AccessTable } from '../auth/access-table.ts';
import type { TableName } from '../storage/types.ts';
import type { Session } from './connections.ts';
import { decodeHead, HEAD_COLUMNS, HEAD_MISSING, type Head } from './head.ts';
import { LoadedRows } from './loaded-rows.ts';
import type { Seen } from './seen.ts';
import { checkSettingRows, type SettingRow } from './setting-rows.ts';

/** Tables that every node has in memory as a whole, since they are small and each request asks them. */
export const SETTINGS: ReadonlySet<TableName> = new Set<TableName>(['meta', 'alarms']);

const READ = {
  text: `SELECT ${HEAD_COLUMNS}, kind, key, value FROM head LEFT JOIN setting ON true`,
};

export interface SettingTables {
  readonly users: AccessTable;
  readonly access: Access;
  readonly alarms: AlarmTable;
}

function tablesIn(rows: LoadedRows): SettingTables {
  const users = new AccessTable(rows);
  return { users, access: new Access(users), alarms: new AlarmTable(rows) };
}

/** Users, roles and alarms, as they were in a certain turn. */
export class Settings implements SettingTables {
  readonly #rows = new LoadedRows();
  readonly users: AccessTable;
  readonly access: Access;
  readonly alarms: AlarmTable;
  readonly #seen: Seen;
  #turn = -1;
  #refreshing: Promise<void> | undefined;

  constructor(seen: Seen) {
    this.#seen = seen;
    const { users, access, alarms } = tablesIn(this.#rows);
    this.users = users;
    this.access = access;
    this.alarms = alarms;
  }

  /** Whether they are those of the turn that a head names. */
  areOf(turn: number): boolean {
    return this.#turn >= turn;
  }

  /** Several callers share a refresh, so the turn has to be looked at again. */
  async refresh(session: Session): Promise<void> {
    this.#refreshing ??= this.#read(session).finally(() => {
      this.#refreshing = undefined;
    });
    await this.#refreshing;
  }

  /** A copy that can be changed: it works on `rows`, which note what is written. */
  copyTo(rows: LoadedRows): SettingTables {
    for (const table of SETTINGS) {
      for (const { key, value } of this.#rows.range(table, {})) rows.learn(table, key, value);
    }
    const copy = tablesIn(rows);
    copy.users.load();
    copy.alarms.load();
    return copy;
  }

  /** Replaces the settings only if all of them can be decoded; otherwise the node stops serving. */
  async #read(session: Session): Promise<void> {
    let head: Head | undefined;
    const rows: SettingRow[] = [];
    await session.read(READ, (row) => {
      head = decodeHead(row);
      const [kind, key, value] = [row.bytes(), row.bytes() ?? [], row.bytes() ?? []];
      if (kind === undefined) return;
      rows.push({ kind: kind.toString(), key: Buffer.from(key), value: Buffer.from(value) });
    });
    assert(head !== undefined, HEAD_MISSING);
    this.#seen.saw(head);
    try {
      checkSettingRows(rows, this.users.isUsed);
    } catch (error) {
      this.#seen.reset(errorMessage(error), 'undecodable');
      throw error;
    }
    this.#rows.clear();
    for (const { kind, key, value } of rows) this.#rows.learn(kind as TableName, key, value);
    this.users.load();
    this.alarms.load();
    this.#turn = head.settings;
  }
}
