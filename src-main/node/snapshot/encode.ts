// Encodes keys and events straight into a response. The file already holds each put as an encoded KeyValue.
import {
  fieldBytes,
  numberBytes,
  varint64Bytes,
  writeVarint,
  writeVarint64,
} from '#base/varint.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { NO_ROW, type SnapshotStore } from './store.ts';
import { KV_TAGS } from './versions.ts';

/** Tags of RangeResponse.kvs, WatchResponse.events and the fields of mvccpb.Event. */
const KVS = 0x12;
const EVENTS = 0x5a;
const EVENT_TYPE = 0x08;
const EVENT_KV = 0x12;
const EVENT_PREV_KV = 0x1a;
const DELETE_TYPE = [EVENT_TYPE, 1];

/** The app accepts no larger response. */
const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;

export interface EventRows {
  row: number;
  /** NO_ROW if the event has no previous version. */
  previous: number;
}

/** Appends the rows to an encoded RangeResponse. */
export function withKeys(
  head: Uint8Array,
  store: SnapshotStore,
  rows: readonly number[],
  keysOnly: boolean,
): Buffer {
  const size = rows.reduce((sum, row) => sum + fieldBytes(kvBytes(store, row, keysOnly)), 0);
  const target = allocate(head, size);
  let at = head.length;
  for (const row of rows) at = writeKv(target, at, KVS, store, row, keysOnly);
  store.checkUnchanged();
  return target;
}

/** Appends the events to an encoded WatchResponse. */
export function withEvents(
  head: Uint8Array,
  store: SnapshotStore,
  events: readonly EventRows[],
): Buffer {
  const size = events.reduce((sum, event) => sum + fieldBytes(eventBytes(store, event)), 0);
  const target = allocate(head, size);
  let at = head.length;
  for (const event of events) {
    const { row, previous } = event;
    at = writeField(target, at, EVENTS, eventBytes(store, event));
    if (!store.versions.isPut(row)) for (const byte of DELETE_TYPE) target[at++] = byte;
    at = writeKv(target, at, EVENT_KV, store, row, false);
    if (previous !== NO_ROW) at = writeKv(target, at, EVENT_PREV_KV, store, previous, false);
  }
  store.checkUnchanged();
  return target;
}

export function eventBytes(store: SnapshotStore, { row, previous }: EventRows): number {
  return (
    (store.versions.isPut(row) ? 0 : DELETE_TYPE.length) +
    fieldBytes(kvBytes(store, row, false)) +
    (previous === NO_ROW ? 0 : fieldBytes(kvBytes(store, previous, false)))
  );
}

/** Throws the error that the app would get for the oversized response, without building it. */
export function checkResponseSize(bytes: number): void {
  if (bytes <= MAX_RESPONSE_BYTES) return;
  throw new RpcError(
    RpcStatus.RESOURCE_EXHAUSTED,
    `Received message larger than max (${bytes} vs. ${MAX_RESPONSE_BYTES})`,
  );
}

function allocate(head: Uint8Array, size: number): Buffer {
  checkResponseSize(size);
  const target = Buffer.allocUnsafe(head.length + size);
  target.set(head);
  return target;
}

function kvBytes({ versions }: SnapshotStore, row: number, keysOnly: boolean): number {
  if (!keysOnly && versions.isPut(row)) return versions.length.get(row);
  const high = versions.leaseHigh.get(row);
  const low = versions.leaseLow.get(row);
  return (
    fieldBytes(versions.key(row).length) +
    numberBytes(versions.create.get(row)) +
    numberBytes(versions.mod.get(row)) +
    numberBytes(versions.version.get(row)) +
    (high === 0 && low === 0 ? 0 : 1 + varint64Bytes(high, low))
  );
}

function writeKv(
  target: Buffer,
  start: number,
  tag: number,
  store: SnapshotStore,
  row: number,
  keysOnly: boolean,
): number {
  const { versions } = store;
  const size = kvBytes(store, row, keysOnly);
  let at = writeField(target, start, tag, size);
  const end = at + size;
  if (!keysOnly && versions.isPut(row)) {
    store.read(row, target, at);
    return end;
  }
  const key = versions.key(row);
  at = writeField(target, at, KV_TAGS.key, key.length);
  target.set(key, at);
  at = writeNumber(target, at + key.length, KV_TAGS.create, versions.create.get(row));
  at = writeNumber(target, at, KV_TAGS.mod, versions.mod.get(row));
  at = writeNumber(target, at, KV_TAGS.version, versions.version.get(row));
  if (at < end) {
    target[at] = KV_TAGS.lease;
    writeVarint64(target, versions.leaseHigh.get(row), versions.leaseLow.get(row), at + 1);
  }
  return end;
}

function writeNumber(target: Buffer, at: number, tag: number, number: number): number {
  return number === 0 ? at : writeField(target, at, tag, number);
}

function writeField(target: Buffer, at: number, tag: number, number: number): number {
  target[at] = tag;
  return writeVarint(target, number, at + 1);
}
