/** A key of a file, out of the fields that it was written with. */
import { isUtf8 } from 'node:buffer';
import { MAX_KEY_BYTES } from '../../../contract/fields.ts';
import type { ImportFault } from '../../../contract/keys/transfer.ts';

export interface FileEntry {
  line: number;
  key: Buffer;
  value: Buffer;
  /** Of the value that the file was written with; 0: it does not say. */
  modRevision: number;
  /** The record has no value field. etcdctl omits it both for an empty value and with --keys-only. */
  isValueOmitted?: boolean;
}

export type Read = FileEntry | ImportFault;

/** How the texts of a record are to be read where its own fields do not say it. */
export type RecordFormat = 'jsonl' | 'etcdctl' | 'consul';

export function textEntry(line: number, key: string, value: string): Read {
  return checked({ line, key: Buffer.from(key), value: Buffer.from(value), modRevision: 0 });
}

function checked(entry: FileEntry): Read {
  const { line, key } = entry;
  if (key.length === 0) return { line, message: 'the key is empty' };
  if (key.length <= MAX_KEY_BYTES) return entry;
  return { line, message: `the key has ${key.length} bytes, more than ${MAX_KEY_BYTES}` };
}

/** Whose record it is; null: one of any program. */
export function formatOfRecord(record: object): RecordFormat | null {
  if ('create_revision' in record || 'mod_revision' in record) return 'etcdctl';
  if ('flags' in record || 'Flags' in record) return 'consul';
  const ours = ['createRevision', 'keyBase64', 'valueBase64'];
  return ours.some((name) => name in record) ? 'jsonl' : null;
}

/** An object with a key, as etcd, consul and most others write it. */
export function isRecord(content: unknown): content is Record<string, unknown> {
  if (typeof content !== 'object' || content === null) return false;
  const fields = content as Record<string, unknown>;
  return ['key', 'Key', 'keyBase64'].some((name) => typeof fields[name] === 'string');
}

export function recordEntry(content: unknown, line: number, format: RecordFormat): Read {
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    return { line, message: 'an object with "key" and "value" is expected' };
  }
  const record = content as Record<string, unknown>;
  const kind = formatOfRecord(record) ?? format;
  const name = record.key ?? record.Key;
  // Both others leave out a value that is empty; the keys of Consul are texts.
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

/** The bytes, or what is wrong with them. */
function ownBytes(record: Record<string, unknown>, name: 'key' | 'value'): Buffer | string {
  const text = record[name];
  const base64 = record[`${name}Base64`];
  if (text !== undefined && base64 !== undefined) {
    return `both "${name}" and "${name}Base64" are given`;
  }
  if (base64 !== undefined) return base64Bytes(base64, `${name}Base64`);
  if (typeof text === 'string') return Buffer.from(text);
  if (text === undefined) return `"${name}" is missing`;
  return `"${name}" is not a text: put it in quotation marks`;
}

export function base64Bytes(text: unknown, name: string): Buffer | string {
  if (typeof text !== 'string') return `"${name}" is missing, or no text`;
  const wanted = text.replace(/\s+/g, '');
  const bytes = Buffer.from(wanted, 'base64');
  const isWhole = bytes.toString('base64').replace(/=+$/, '') === wanted.replace(/=+$/, '');
  return isWhole ? bytes : `"${name}" is not base64`;
}

/** As it stands in a file, under the name that says how. */
export function asText(name: 'key' | 'value', bytes: Uint8Array): Record<string, string> {
  const encoding = isUtf8(bytes) ? 'utf8' : 'base64';
  return { [encoding === 'utf8' ? name : `${name}Base64`]: Buffer.from(bytes).toString(encoding) };
}
