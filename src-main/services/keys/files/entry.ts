/** Builds and validates one entry of an imported file from its fields. */
import { MAX_KEY_BYTES } from '#contract/fields.ts';
import type { ImportError } from '#contract/keys/transfer.ts';
import { hexToLease } from '#contract/leases/lease-id.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';

export interface FileEntry {
  line: number;
  key: Buffer;
  value: Buffer;
  /** The mod revision at the time of the export, or 0 if the file does not include it. */
  modRevision: number;
  /** The record has no value field. etcdctl omits it both for an empty value and with --keys-only. */
  isValueOmitted?: boolean;
  /** The key had a lease, a TTL or a session, or was an ephemeral node. */
  isLeased?: boolean;
  /** The ID of that lease, if the file names it as Raftdeck does. */
  lease?: bigint;
  /** The file shows that the value is a credential, so previews mask it. */
  isSecret?: boolean;
}

export type ParsedEntry = FileEntry | ImportError;

/** A reader yields one of these for everything in a file that is neither syntax nor a comment. */
export type Parsed =
  ParsedEntry | { leftOut: string; isColumn?: boolean } | { warning: string; isIncomplete?: true };

/** How to decode a record whose fields do not identify its format. */
export type RecordFormat = 'jsonl' | 'etcdctl' | 'consul';

export const KEY_FIELDS = ['key', 'Key', 'keyBase64'];
export const VALUE_FIELDS = ['value', 'Value', 'valueBase64'];
const LEASE_FIELDS = ['lease', 'ttl', 'expiration', 'Session', 'ephemeral'];
/** Counters that every store assigns itself. */
const REVISION_FIELD = /^(version|(create|mod)_?revision|(created?|modif(y|ied)|lock)index)$/i;

export function isMetadata(field: string): boolean {
  return REVISION_FIELD.test(field) || LEASE_FIELDS.includes(field);
}

export function textEntry(line: number, key: string | Buffer, value: string | Buffer): ParsedEntry {
  // Nested names can form a key that is far larger than the file, so it is checked before it is copied.
  if (key.length > MAX_KEY_BYTES) return tooLong(line, key.length);
  if (!isUnicode(key) || !isUnicode(value))
    return { line, message: importsMessage('loneSurrogate').text };
  return checked({ line, key: Buffer.from(key), value: Buffer.from(value), modRevision: 0 });
}

function isUnicode(text: string | Buffer): boolean {
  return typeof text !== 'string' || !/\p{Surrogate}/u.test(text);
}

function checked(entry: FileEntry): ParsedEntry {
  const { line, key } = entry;
  if (key.length === 0) return { line, message: keysMessage('emptyFileKey').text };
  return key.length <= MAX_KEY_BYTES ? entry : tooLong(line, key.length);
}

function tooLong(line: number, n: number): ImportError {
  return { line, message: keysMessage('keyTooLong', { n, max: MAX_KEY_BYTES }).text };
}

export function leftOut(kind: 'column' | 'field' | 'tag' | 'empty', name: string): Parsed {
  return {
    leftOut: importsMessage(kind, { name: name.slice(0, 200) }).text,
    isColumn: kind === 'column',
  };
}

/** Joins names with slashes, without doubling a trailing slash. */
export function joinNames(path: readonly string[]): string {
  const isJoined = (before: string | undefined) => before === undefined || before.endsWith('/');
  const names = path.slice(
    Math.max(
      0,
      path.findIndex((name) => name !== ''),
    ),
  );
  return names.reduce((all, name, i) => all + (isJoined(names[i - 1]) ? '' : '/') + name, '');
}

/** Returns the format that a record's fields identify, or null for a generic record. */
export function formatOfRecord(record: Record<string, unknown>): RecordFormat | null {
  if ('create_revision' in record || 'mod_revision' in record) return 'etcdctl';
  if ('ModifyIndex' in record || 'LockIndex' in record) return 'consul';
  const ours = ['createRevision', 'keyBase64', 'valueBase64'];
  if (ours.some((name) => name in record)) return 'jsonl';
  // Consul's export has exactly these fields, and almost always the flags 0.
  const isExport = Object.keys(record).length === 3 && (record.flags ?? record.Flags) === 0;
  return isExport ? 'consul' : null;
}

/** Returns whether the content is an object with a key field, as etcd, Consul and most tools write it. */
export function isRecord(content: unknown): content is Record<string, unknown> {
  if (typeof content !== 'object' || content === null) return false;
  const fields = content as Record<string, unknown>;
  return KEY_FIELDS.some((name) => typeof fields[name] === 'string');
}

/** Yields a record's entry, and names the fields that it does not carry over. */
export function* readRecord(
  content: unknown,
  line: number,
  format: RecordFormat,
): Generator<Parsed> {
  const entry = recordEntry(content, line, format);
  yield entry;
  if ('message' in entry) return;
  const record = content as Record<string, unknown>;
  const used = [KEY_FIELDS, VALUE_FIELDS].map((names) => names.find((name) => name in record));
  for (const [name, value] of Object.entries(record)) {
    if (used.includes(name) || LEASE_FIELDS.includes(name)) continue;
    if (REVISION_FIELD.test(name) && typeof value !== 'object' && /^\d+$/.test(`${value}`))
      continue;
    if (value !== 0 || !/^flags$/i.test(name)) yield leftOut('field', name);
  }
}

export function recordEntry(content: unknown, line: number, format: RecordFormat): ParsedEntry {
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    return { line, message: keysMessage('recordExpected').text };
  }
  const record = content as Record<string, unknown>;
  const kind = formatOfRecord(record) ?? format;
  const name = record.key ?? record.Key;
  const text = 'value' in record ? record.value : record.Value;
  if (kind === 'jsonl' && record.dir === true && (text ?? record.valueBase64) === undefined) {
    return { line, message: importsMessage('v2Folder').text };
  }
  // etcdctl and Consul omit an empty value. Consul's keys are plain text.
  const key =
    kind === 'etcdctl' ? base64Bytes(name, 'key') : ownBytes('key', name, record.keyBase64);
  const value =
    kind === 'jsonl'
      ? ownBytes('value', text, record.valueBase64)
      : base64Bytes(text ?? '', 'value');
  if (typeof key === 'string') return { line, message: key };
  if (typeof value === 'string') return { line, message: value };
  const modRevision = Number(record.modRevision ?? record.mod_revision) || 0;
  const entry: FileEntry = { line, key, value, modRevision: Math.max(modRevision, 0) };
  if (kind !== 'jsonl' && text === undefined) entry.isValueOmitted = true;
  if (LEASE_FIELDS.some((field) => record[field] && record[field] !== '0')) entry.isLeased = true;
  return checked(kind === 'jsonl' ? withLeaseId(entry, record.lease) : entry);
}

/** Adds the lease if `id` is a string of hex digits. Other tools write decimal numbers. */
export function withLeaseId(entry: FileEntry, id: unknown): FileEntry {
  const isHex = typeof id === 'string' && /^[0-9a-f]{1,16}$/.test(id);
  return isHex ? { ...entry, lease: hexToLease(id) } : entry;
}

/** Returns the bytes of a field, or an error message. */
function ownBytes(name: 'key' | 'value', text: unknown, base64: unknown): Buffer | string {
  if (text !== undefined && base64 !== undefined) return keysMessage('fieldTwice', { name }).text;
  if (base64 !== undefined) return base64Bytes(base64, `${name}Base64`);
  if (text === undefined) return keysMessage('fieldMissing', { name }).text;
  if (Buffer.isBuffer(text)) return text;
  if (typeof text !== 'string') return keysMessage('fieldNotString', { name }).text;
  return isUnicode(text) ? Buffer.from(text) : importsMessage('loneSurrogate').text;
}

export function base64Bytes(text: unknown, name: string): Buffer | string {
  if (typeof text !== 'string') return keysMessage('fieldMissingOrNotString', { name }).text;
  const wanted = text.replace(/\s+/g, '');
  const bytes = Buffer.from(wanted, 'base64');
  const isWhole = bytes.toString('base64').replace(/=+$/, '') === wanted.replace(/=+$/, '');
  return isWhole ? bytes : keysMessage('fieldNotBase64', { name }).text;
}
