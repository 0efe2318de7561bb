import { CodedError, errorMessage } from '#base/errors.ts';
import { databaseMessage } from '#messages/database.ts';
import {
  decodeAccess,
  decodeRole,
  decodeUser,
  encodeAccess,
  META_ACCESS,
  roleKey,
  userKey,
} from '../storage/schema/access.ts';
import { decodeAlarmKey } from '../storage/schema/small-tables.ts';

/** A row of the table `setting`. */
export interface SettingRow {
  kind: string;
  key: Buffer;
  value: Buffer;
}

/**
 * Throws unless every row can be decoded. Authentication is off by default, so a row that is skipped or missing could turn it
 * off. `hadUsers` means that this node has seen the row with the authentication state, which is never deleted.
 */
export function checkSettingRows(rows: readonly SettingRow[], hadUsers: boolean): void {
  try {
    for (const row of rows) {
      if (!isValid(row))
        throw new Error(`the row ${row.kind} ${row.key.toString('hex')} is invalid`);
    }
    const keys = rows.filter(({ kind }) => kind === 'meta').map(({ key }) => key);
    if ((hadUsers || keys.length > 0) && !keys.some((key) => key.equals(META_ACCESS))) {
      throw new Error('the row with the authentication state is missing');
    }
  } catch (error) {
    throw new CodedError(
      'DatabaseUnusable',
      databaseMessage('undecodableSettings', { reason: errorMessage(error) }),
      { hint: databaseMessage('undecodableSettingsHint'), cause: error },
    );
  }
}

function isValid({ kind, key, value }: SettingRow): boolean {
  if (kind === 'alarms') return decodeAlarmKey(key) !== undefined;
  if (kind !== 'meta') return false;
  if (key.equals(META_ACCESS)) return value.equals(encodeAccess(decodeAccess(value)));
  const isUser = key.toString('latin1').startsWith('user/');
  return key.equals(isUser ? userKey(decodeUser(value).name) : roleKey(decodeRole(value).name));
}
