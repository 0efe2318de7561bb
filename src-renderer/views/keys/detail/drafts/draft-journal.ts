/**
 * Saves the last draft changes before a tab unloads. IndexedDB writes are asynchronous and are lost if they have not
 * committed by then, whereas Web Storage writes are synchronous.
 */
import { fromBase64 } from '#lib/bytes.ts';
import type { DraftMode, DraftRecord } from './draft.svelte.ts';

/** Browsers limit Web Storage to 5 MiB per origin. */
export const MAX_JOURNAL_CHARS = 1024 * 1024;

const MODES: readonly string[] = ['text', 'json', 'yaml', 'xml', 'hex', 'base64'];

export type TextStore = Pick<Storage, 'getItem' | 'setItem'>;
export type DraftChanges = Map<string, DraftRecord | null>;

export class DraftJournal {
  readonly #store: TextStore | null;
  readonly #name: string;

  constructor(store: TextStore | null, clusterId: string) {
    this.#store = store;
    this.#name = `raftdeck.drafts.${clusterId}`;
  }

  /** Returns the changes that may not have reached IndexedDB, by key in hex. Null marks a removed draft. */
  read(): DraftChanges {
    const changes: DraftChanges = new Map();
    try {
      const parsed: unknown = JSON.parse(this.#store?.getItem(this.#name) ?? '{}');
      for (const [name, one] of Object.entries(Object(parsed))) {
        const record = one === null ? null : recordOf(one);
        if (record !== undefined) changes.set(name, record);
      }
    } catch {
      // The entry is malformed or storage is unavailable, so only IndexedDB is used.
    }
    return changes;
  }

  write(changes: DraftChanges): void {
    const entries = [...changes].map(([name, record]) => [name, record && jsonOf(record)]);
    const text = JSON.stringify(Object.fromEntries(entries));
    try {
      if (text.length <= MAX_JOURNAL_CHARS) this.#store?.setItem(this.#name, text);
    } catch {
      // Storage is full or unavailable. The IndexedDB write may still succeed.
    }
  }

  /** Removes the changes to these drafts. The others may belong to another tab. */
  remove(names: Iterable<string>): void {
    const changes = this.read();
    const { size } = changes;
    for (const name of names) changes.delete(name);
    if (changes.size < size) this.write(changes);
  }
}

function jsonOf(record: DraftRecord): Record<string, unknown> {
  const message = record.message && { ...record.message, stored: record.message.stored.toBase64() };
  return { ...record, key: record.key.toBase64(), baseValue: record.baseValue.toBase64(), message };
}

function recordOf(value: unknown): DraftRecord | undefined {
  const { key, baseValue, baseModRevision, mode, text, oneLine } = Object(value);
  const { message, lease, deleteAt, mayBeSaved, lineEnding } = Object(value);
  if (typeof key !== 'string' || typeof baseValue !== 'string' || typeof text !== 'string') {
    return undefined;
  }
  const [keyBytes, baseBytes] = [fromBase64(key), fromBase64(baseValue)];
  if (keyBytes === null || baseBytes === null || !isMode(mode)) return undefined;
  if (!Number.isSafeInteger(baseModRevision) || typeof oneLine !== 'boolean') return undefined;
  const record: DraftRecord = {
    key: keyBytes,
    baseValue: baseBytes,
    baseModRevision,
    mode,
    text,
    oneLine,
  };
  if (typeof lease === 'string') record.lease = lease;
  if (Number.isSafeInteger(deleteAt)) record.deleteAt = deleteAt;
  if (mayBeSaved === true) record.mayBeSaved = true;
  if (lineEnding === 'lf' || lineEnding === 'crlf') record.lineEnding = lineEnding;
  if (message == null) return record;
  const stored = fromBase64(String(message.stored));
  return stored === null
    ? undefined
    : { ...record, message: { type: String(message.type), stored } };
}

function isMode(value: unknown): value is DraftMode {
  return typeof value === 'string' && MODES.includes(value);
}
