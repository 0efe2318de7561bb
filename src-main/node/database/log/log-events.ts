/*
 * Encodes the column `log.events`. Each event is its revision key, a length, and a row as in
 * storage/schema/revisions.ts.
 */

import { nameOf } from '#base/bytes.ts';
import {
  isDelete,
  previousMain,
  previousSub,
  REVISION_KEY_BYTES,
  type Revision,
  replacing,
  revisionMain,
  revisionSub,
  revisionUserKey,
} from '../../storage/schema/revisions.ts';

const LENGTH_BYTES = 4;

/** One change of a key. `eventKey` encodes its main revision and sub-revision. */
export interface LogEvent {
  eventKey: Buffer;
  row: Buffer;
}

/** Returns true if the event creates or deletes a key. */
export function isMove({ row }: LogEvent): boolean {
  return isDelete(row) === previousMain(row) > 0;
}

export function encodeEvents(events: readonly LogEvent[]): Buffer {
  const around = REVISION_KEY_BYTES + LENGTH_BYTES;
  const bytes = Buffer.allocUnsafe(events.reduce((sum, { row }) => sum + around + row.length, 0));
  let at = 0;
  for (const { eventKey, row } of events) {
    bytes.set(eventKey, at);
    bytes.set(row, bytes.writeUInt32BE(row.length, at + REVISION_KEY_BYTES));
    at += around + row.length;
  }
  return bytes;
}

export function decodeEvents(bytes: Buffer): LogEvent[] {
  const events: LogEvent[] = [];
  for (let at = 0; at < bytes.length;) {
    const lengthAt = at + REVISION_KEY_BYTES;
    const rowAt = lengthAt + LENGTH_BYTES;
    const end = rowAt + bytes.readUInt32BE(lengthAt);
    events.push({ eventKey: bytes.subarray(at, lengthAt), row: bytes.subarray(rowAt, end) });
    at = end;
  }
  return events;
}

/**
 * Handles a transaction that changes a key twice: each event is made to refer to the version before the transaction.
 * Only that version can be read later, and watchers receive it as the previous value.
 */
export function withoutInnerVersions(events: readonly LogEvent[]): readonly LogEvent[] {
  if (events.every(({ eventKey }) => revisionSub(eventKey) === 0)) return events;
  const before = new Map<string, Revision & { at: number }>();
  return events.map(({ eventKey, row }) => {
    const name = nameOf(revisionUserKey(row));
    const at = revisionMain(eventKey);
    const first = before.get(name);
    if (first?.at === at) return { eventKey, row: replacing(row, first) };
    before.set(name, { main: previousMain(row), sub: previousSub(row), at });
    return { eventKey, row };
  });
}
