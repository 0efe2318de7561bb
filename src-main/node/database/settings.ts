import { assert } from '#base/assert.ts';
import { errorMessage } from '#base/errors.ts';
import { AlarmTable } from '../alarm/alarm-table.ts';
import { Access } from '../auth/access.ts';
import { AccessTable } from '../auth/access-table.ts';
import type { TableName } from '../storage/types.ts';
import { decodeHead, HEAD_COLUMNS, HEAD_MISSING, type Head } from './head.ts';
import type { HeadTracker } from './head-tracker.ts';
import { LoadedRows } from './load/loaded-rows.ts';
import type { Session } from './session.ts';
import { checkSettingRows, type SettingRow } from './setting-rows.ts';

/** Tables that every node keeps fully in memory, because they are small and every request reads them. */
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

/** The in-memory users, roles and alarms, as of one commit. */
export class Settings implements SettingTables {
  readonly #rows = new LoadedRows();
  readonly users: AccessTable;
  readonly access: Access;
  readonly alarms: AlarmTable;
  readonly #tracker: HeadTracker;
  #sequence = -1;
  #refreshing: Promise<void> | undefined;

  constructor(tracker: HeadTracker) {
    this.#tracker = tracker;
    const { users, access, alarms } = tablesIn(this.#rows);
    this.users = users;
    this.access = access;
    this.alarms = alarms;
  }

  /** Returns true if the settings include the change with this sequence number (`Head.settings`). */
  includes(sequence: number): boolean {
    return this.#sequence >= sequence;
  }

  /**
   * Reloads the settings. Concurrent callers share one refresh, so each must check afterwards that it is recent enough.
   */
  async refresh(session: Session): Promise<void> {
    this.#refreshing ??= this.#read(session).finally(() => {
      this.#refreshing = undefined;
    });
    await this.#refreshing;
  }

  /** Returns a mutable copy that is backed by `rows`, which record its writes. */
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
    this.#tracker.observe(head);
    try {
      checkSettingRows(rows, this.users.isUsed);
    } catch (error) {
      this.#tracker.reset(errorMessage(error), 'undecodable');
      throw error;
    }
    this.#rows.clear();
    for (const { kind, key, value } of rows) this.#rows.learn(kind as TableName, key, value);
    this.users.load();
    this.alarms.load();
    this.#sequence = head.settings;
  }
}
