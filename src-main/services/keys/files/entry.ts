/** Builds and validates one entry of an imported file from its fields. */
import { isUtf8 } from 'node:buffer';
import { MAX_KEY_BYTES } from '../../../contract/fields.ts';
import type { ImportFault } from '../../../contract/keys/transfer.ts';
import { keysMessage } from '../../../messages/keys.ts';

export interface FileEntry {
  line: number;
  key: Buffer;
  value: Buffer;
  /** The mod revision at the time of the export, or 0 if the file does not include it. */
  modRevision: number;
  /** The record has no value field. etcdctl omits it both for an empty value and with --keys-only. */
  isValueOmitted?: boolean;
}

export type ParsedEntry = FileEntry | ImportFault;

/** How to decode a record whose fields do not identify its format. */
export type RecordFormat = 'jsonl' | 'etcdctl' | 'consul';

export function textEntry(line: number, key: string, value: string): ParsedEntry {
  return checked({ line, key: Buffer.from(key), value: Buffer.from(value), modRevision: 0 });
}

function checked(entry: FileEntry): ParsedEntry {
  const { line, key } = entry;
  if (key.length === 0) return { line, message: keysMessage('emptyFileKey').text };
  if (key.length <= MAX_KEY_BYTES) return entry;
  return { line, message: keysMessage('keyTooLong', { n: key.length, max: MAX_KEY_BYTES }).text };
}

/** Returns the format that a record's fields identify, or null for a generic record. */
export function formatOfRecord(record: object): RecordFormat | null {
  if ('create_revision' in record || 'mod_revision' in record) return 'etcdctl';
  if ('flags' in record || 'Flags' in record) return 'consul';
  const ours = ['createRevision', 'keyBase64', 'valueBase64'];
  return ours.some((name) => name in record) ? 'jsonl' : null;
}

/** Returns whether the content is an object with a key field, as etcd, Consul and most tools write it. */
export function isRecord(content: unknown): content is Record<string, unknown> {
  if (typeof content !== 'object' || content === null) return false;
  const fields = content as Record<string, unknown>;
  return ['key', 'Key', 'keyBase64'].some((name) => typeof fields[name] === 'string');
}

export function recordEntry(content: unknown, line: number, format: RecordFormat): ParsedEntry {
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    return { line, message: keysMessage('recordExpected').text };
  }
  const record = content as Record<string, unknown>;
  const kind = formatOfRecord(record) ?? format;
  const name = record.key ?? record.Key;
  // etcdctl and Consul omit an empty value. Consul's keys are plain text.
  const key =
    kind === 'etcdctl' ? base64Bytes(name, 'key') : ownBytes({ ...record, key: name }, 'key');
  const value =
    kind === 'jsonl'
      ? ownBytes(record, 'value')
      : base64Bytes(record.value ?? record.Value ?? '', 'value');
  if (typeof key === 'string') return { line, message: key };
  if (typeof value === 'string') return { line, message: value };
  const modRevision = Number(record.modRevision ?? record.mod_revision);
  const entry = { line, key, value, modRevision: modRevision > 0 ? modRevision : 0 };
  const isValueOmitted = kind !== 'jsonl' && !('value' in record || 'Value' in record);
  return checked(isValueOmitted ? { ...entry, isValueOmitted } : entry);
}

/** Returns the bytes of a field, or an error message. */
function ownBytes(record: Record<string, unknown>, name: 'key' | 'value'): Buffer | string {
  const text = record[name];
  const base64 = record[`${name}Base64`];
  if (text !== undefined && base64 !== undefined) {
    return keysMessage('fieldTwice', { name }).text;
  }
  if (base64 !== undefined) return base64Bytes(base64, `${name}Base64`);
  if (typeof text === 'string') return Buffer.from(text);
  if (text === undefined) return keysMessage('fieldMissing', { name }).text;
  return keysMessage('fieldNotString', { name }).text;
}

export function base64Bytes(text: unknown, name: string): Buffer | string {
  if (typeof text !== 'string') return keysMessage('fieldMissingOrNotString', { name }).text;
  const wanted = text.replace(/\s+/g, '');
  const bytes = Buffer.from(wanted, 'base64');
  const isWhole = bytes.toString('base64').replace(/=+$/, '') === wanted.replace(/=+$/, '');
  return isWhole ? bytes : keysMessage('fieldNotBase64', { name }).text;
}

/** Returns the field for an export: `name` for UTF-8 text, otherwise `name` + "Base64". */
export function asText(name: string, bytes: Uint8Array): Record<string, string> {
  const encoding = isUtf8(bytes) ? 'utf8' : 'base64';
  return { [encoding === 'utf8' ? name : `${name}Base64`]: Buffer.from(bytes).toString(encoding) };
}
