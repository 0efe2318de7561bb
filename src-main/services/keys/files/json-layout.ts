/** Determines how a JSON file holds its keys. It reads the whole first document, so the order of fields is irrelevant. */

import { orElse } from '#base/or-else.ts';
import { isMetadata, isRecord, KEY_FIELDS, VALUE_FIELDS } from './entry.ts';
import { type Enters, firstDocument, jsonOpening, parseJson } from './json-text.ts';
import { ParseError } from './parse-error.ts';
import type { TextFile } from './text.ts';

export type JsonLayout =
  /** One record per line. */
  | { kind: 'lines' }
  /** Concatenated records, or an array of them. */
  | { kind: 'records' }
  /** The records are in a top-level field, as `kvs` in etcd's response. */
  | { kind: 'wrapped'; field: string }
  /** A response of etcd's v2 API: a tree of nodes. */
  | { kind: 'v2' }
  /** A bundle that dbx has exported. */
  | { kind: 'dbx'; version: number }
  /** `error` is an error response of etcd. `status` has a code and a message, and may be an error or data. */
  | { kind: 'nested' | 'manifest' | 'error' | 'status' }
  /** Responses of etcd that are no list of keys: those of a watch, or any other, such as a member list. */
  | { kind: 'watch' | 'response' };

export interface JsonShape {
  layout: JsonLayout;
  /** The first record, if the layout has records. */
  record: Record<string, unknown> | null;
}

const RESPONSE_FIELDS = ['header', 'kvs', 'more', 'count'];
/** etcdctl prints these fields for each response of a watch. */
const WATCH_FIELDS = ['Header', 'Events', 'CompactRevision', 'Canceled', 'Created'];
const V2_ACTION = /^"(get|set|create|update|delete|expire|compareAnd(Swap|Delete))"$/;
const ERROR_FIELDS = ['error', 'code', 'message', 'details', 'errorCode', 'cause', 'index'];
/** A document with more top-level fields is neither a record nor a response, so their names are not kept. */
const MAX_FIELDS = 1_000;

/** The top level of the first document. */
interface Survey {
  /** The start of each scalar's JSON text. It is empty for objects and arrays. */
  fields: Map<string, string>;
  /** The first element of each array that starts with a record. */
  records: Map<string, Record<string, unknown>>;
  hasEtcdHeader: boolean;
  /** The names of the top-level fields that contain a header with a cluster ID, or are one. */
  headers: Set<string>;
  /** False if the document has a syntax error, or if another one follows. */
  isOnly: boolean;
}

const shapes = new WeakMap<TextFile, JsonShape>();

export function jsonShape(file: TextFile): JsonShape {
  return shapes.getOrInsertComputed(file, detectShape);
}

function detectShape(file: TextFile): JsonShape {
  const lines = file.head.split('\n').filter((line) => line.startsWith('{'));
  const lineRecord = lines.values().map(tryParse).find(isRecord);
  const isArray = jsonOpening(file.head) === '[';
  const found = survey(file, isArray);
  const layout = isArray ? ({ kind: 'records' } as const) : layoutOf(found);
  // The first line may be invalid.
  const mayBeLines =
    !isArray && (layout.kind === 'records' || (layout.kind === 'nested' && !found.isOnly));
  if (mayBeLines && lineRecord) return { layout: { kind: 'lines' }, record: lineRecord };
  const own = Object.fromEntries([...found.fields].map(([name, text]) => [name, tryParse(text)]));
  const record =
    found.records.get('field' in layout ? layout.field : '') ??
    (layout.kind === 'records' ? own : null);
  return { layout, record };
}

function layoutOf({ fields, records, hasEtcdHeader, headers, isOnly }: Survey): JsonLayout {
  const names = [...fields.keys()];
  const isText = (name: string) => fields.get(name)?.startsWith('"') === true;
  if (isText('apiVersion') && isText('kind')) return { kind: 'manifest' };
  if (fields.get('format') === '"dbx-etcd-bundle"' && fields.has('entries'))
    return { kind: 'dbx', version: Number(tryParse(fields.get('version') ?? '')) };
  if (
    records.has('kvs') ||
    (hasEtcdHeader && names.every((name) => RESPONSE_FIELDS.includes(name)))
  ) {
    return { kind: 'wrapped', field: 'kvs' };
  }
  // etcd's HTTP gateway wraps each response of a stream in `result`.
  const isGatewayWatch = names.join() === 'result' && headers.has('result');
  if (isGatewayWatch || WATCH_FIELDS.every((name) => fields.has(name))) return { kind: 'watch' };
  if (V2_ACTION.test(fields.get('action') ?? '') && fields.get('node') === '')
    return { kind: 'v2' };
  const hasValue = [...VALUE_FIELDS, 'mod_revision'].some((name) => fields.has(name));
  // A key with only revisions is a record that lacks its value, as `keys list --json` prints it.
  const isBare = names.every((name) => KEY_FIELDS.includes(name) || isMetadata(name));
  if (KEY_FIELDS.some(isText) && (hasValue || isBare || !isOnly)) return { kind: 'records' };
  const isError =
    isText('message') && ['code', 'errorCode'].some((name) => /^\d/.test(fields.get(name) ?? ''));
  if (isError && names.every((name) => ERROR_FIELDS.includes(name))) {
    const message = fields.get('message') ?? '';
    const isFromEtcd =
      /^"(etcdserver|auth|rpc error):/.test(message) ||
      fields.get('error') === message ||
      (fields.has('errorCode') && fields.has('index'));
    return { kind: isFromEtcd ? 'error' : 'status' };
  }
  const lists = [...records].filter(([, record]) => VALUE_FIELDS.some((name) => name in record));
  if (lists.length === 1) return { kind: 'wrapped', field: lists[0]?.[0] ?? '' };
  return { kind: headers.has('header') ? 'response' : 'nested' };
}

function survey(file: TextFile, isArray: boolean): Survey {
  const found: Survey = {
    fields: new Map(),
    records: new Map(),
    hasEtcdHeader: false,
    headers: new Set(),
    isOnly: false,
  };
  const top = isArray ? 0 : 1;
  // The first element of an array is taken whole. Everything else is entered, so that no large value is buffered.
  const enters: Enters = (path) => path.length !== top + 1 || path[top] !== '0';
  try {
    const pieces = firstDocument(file.text(), enters);
    for (let next = pieces.next(); ; next = pieces.next()) {
      if (next.done) return { ...found, isOnly: next.value };
      const { path, text } = next.value;
      const [name = '', child] = isArray ? ['', ...path] : path;
      const first = child === '0' && path.length === top + 1 ? tryParse(text) : null;
      if (isRecord(first)) found.records.set(name, first);
      if (isArray || found.records.has('kvs')) return found;
      found.hasEtcdHeader ||= name === 'header' && (child === 'cluster_id' || child === 'revision');
      if (path.at(-1) === 'cluster_id' && path.at(-2) === 'header' && path.length <= 3)
        found.headers.add(name);
      const isDeciding = found.fields.size < MAX_FIELDS || name === 'kind' || name === 'apiVersion';
      if (isDeciding) found.fields.set(name, child === undefined ? text.slice(0, 64) : '');
    }
  } catch (error) {
    // The reader reports the error.
    if (error instanceof ParseError) return found;
    throw error;
  }
}

function tryParse(text: string): unknown {
  return orElse(() => parseJson(text, 0), null);
}
