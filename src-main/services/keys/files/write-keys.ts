/** Writes keys in the export formats. */

import { isUtf8 } from 'node:buffer';
import type { Text } from '#base/message.ts';
import type { ExportFormat } from '#contract/keys/file-formats.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { failure } from '../../shared/errors.ts';
import { leaseToHex } from '../../shared/ids.ts';
import { asText } from './as-text.ts';
import { toYaml } from './key-yaml.ts';
import { LEASED_COMMENT } from './read-env.ts';
import { isFormula } from './read-table.ts';
import { createJsonWriter, type KeyWriter } from './write-json.ts';

/** `folder` is the common prefix of the keys, which is removed from the names of environment variables. */
export function keyWriter(format: Exclude<ExportFormat, 'decoded'>, folder: Buffer): KeyWriter {
  switch (format) {
    case 'jsonl':
    case 'json':
      return createJsonWriter(format);
    case 'yaml':
      return { head: '', write: eachRow((kv) => toYaml(fieldsOf(kv))) };
    case 'csv':
      // Without the byte order mark, Excel assumes a legacy encoding.
      return { head: '\ufeffkey,value,base64\r\n', write: eachRow(toRow) };
    case 'env':
      return { head: '', write: eachRow(new EnvWriter(folder).write) };
  }
}

function eachRow(write: (kv: KeyValue) => string): KeyWriter['write'] {
  return (rows) => rows.map(write).join('');
}

/** Omits the revisions and the lease ID, so that equal data gives an identical file for version control. */
function fieldsOf({ key, value, lease }: KeyValue): Record<string, string | true> {
  return { ...asText('key', key), ...asText('value', value), ...(lease !== 0n && { lease: true }) };
}

/**
 * Formats a CSV row. Bytes that a spreadsheet would drop or alter are base64-encoded, and the last cell lists those
 * columns, followed by `lease=ID` or `ephemeral` for a key that can expire.
 */
function toRow({ key, value, lease, modRevision }: KeyValue): string {
  // Keys of ZooKeeper and Consul have no revisions, and their lease is only a mark.
  const mark = lease !== 0n && (modRevision === 0 ? 'ephemeral' : `lease=${leaseToHex(lease)}`);
  const notes = [!isCell(key) && 'key', !isCell(value) && 'value', mark].filter(Boolean).join(' ');
  const cells = [toCell(key), toCell(value), notes];
  return `${cells.join(',')}\r\n`;
}

function isCell(bytes: Buffer): boolean {
  // A row of blanks counts as empty.
  const isBlank = bytes.length > 0 && bytes.toString().trim() === '';
  return (
    isUtf8(bytes) &&
    !isBlank &&
    !bytes.some((byte) => byte < 0x20 && byte !== 0x09 && byte !== 0x0a)
  );
}

function toCell(bytes: Buffer): string {
  const text = bytes.toString(isCell(bytes) ? 'utf8' : 'base64');
  const cell = isFormula(text) ? `'${text}` : text;
  return /[",;|\s]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

/** Writes environment variables, whose names allow only letters, digits and `_`, and whose values must be text. */
class EnvWriter {
  readonly #folder: Buffer;
  readonly #names = new Set<string>();

  constructor(folder: Buffer) {
    this.#folder = folder;
  }

  /** Throws FailedPrecondition for a key that cannot be a variable. */
  readonly write = ({ key, value, lease }: KeyValue): string => {
    const rest = key.subarray(this.#folder.length).toString();
    const name = rest
      .replace(/^\W+/, '')
      .replace(/\W/g, '_')
      .replace(/^(?=\d|$)/, '_');
    if (this.#names.has(name))
      throw noVariable(keysMessage('variableCollision', { key: `${key}`, name }));
    this.#names.add(name);
    if (!isUtf8(value) || value.includes(0))
      throw noVariable(keysMessage('variableNotText', { key: `${key}` }));
    if (value.includes('\r'))
      throw noVariable(importsMessage('variableHasReturn', { key: `${key}` }));
    const mark = lease === 0n ? '' : `${LEASED_COMMENT}\n`;
    return `${mark}${name}=${quoted(value.toString())}\n`;
  };
}

function noVariable(message: Text): Error {
  const hint = keysMessage('exportFewer');
  return failure('FailedPrecondition', message, hint);
}

/** Quotes a value so that shells, Docker and dotenv all read it the same, where that is possible. */
function quoted(text: string): string {
  if (/^[\w./:@%+,-]*$/.test(text)) return text;
  if (!text.includes("'")) return `'${text}'`;
  return `"${text.replace(/["\\$`]/g, '\\$&')}"`;
}
