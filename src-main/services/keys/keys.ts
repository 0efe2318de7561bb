import { successor } from '#base/bytes.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isOverLimit, RemoteError } from '#remote/errors.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { failure } from '../shared/errors.ts';
import { hexToLease, leaseToHex } from '../shared/ids.ts';
import type { PageEnds } from './page-ends.ts';

/** The default of etcd's --max-txn-ops. A server with a lower limit rejects the transaction, which is then split. */
const MAX_TXN_OPS = 128;
/** Limit on the keys of one delete transaction, well below etcd's request limit of 1.5 MiB. */
const MAX_TXN_BYTES = 1024 * 1024;

const MAX_PUT_ATTEMPTS = 4;
const CONFLICT_HINT = keysMessage('checkCurrentValue');
/** The number of rows in a page of a listing. */
const LEARNED_ROWS = 500;

/** The smallest possible key, where an empty prefix starts. */
export const FIRST_KEY: Buffer = Buffer.from([0]);

/** Returns the current revision, by reading a key that the user has permission to read. */
export async function revisionNow(
  etcd: Pick<EtcdConnection, 'range'>,
  key: Buffer,
  options: CallOptions,
): Promise<number> {
  const { header } = await etcd.range({ key, countOnly: true }, options);
  return header?.revision ?? 0;
}

/**
 * Counts the keys in a range. Listing the first keys costs the server no more than counting, so this also records in
 * `ends` where the first page of the listing ends.
 */
export async function countKeys(
  etcd: Pick<EtcdConnection, 'range'>,
  input: CallParsed<'keys.count'>,
  options: CallOptions,
  ends?: PageEnds,
): Promise<CallOutput<'keys.count'>> {
  const range = toRange(input);
  const learns = range.rangeEnd.length > 0 && ends !== undefined && !ends.after(range.key);
  const what = learns ? { keysOnly: true, limit: LEARNED_ROWS } : { countOnly: true };
  const request = { ...range, revision: input.revision ?? 0, ...what };
  const { header, count, kvs, more } = await etcd.range(request, options);
  const last = kvs.at(-1);
  if (more && last !== undefined) ends?.learn(range.key, successor(last.key), kvs.length);
  return { count, revision: input.revision || (header?.revision ?? 0) };
}

export async function getKey(
  etcd: Pick<EtcdConnection, 'range'>,
  input: CallParsed<'keys.get'>,
  options: CallOptions,
): Promise<KeyDetail | null> {
  const key = Buffer.from(input.key);
  const response = await etcd.range({ key, revision: input.revision ?? 0 }, options);
  const kv = response.kvs[0];
  if (kv === undefined) return null;
  return {
    ...toRow(kv, kv.value.length),
    valueBytes: kv.value.length,
    value: kv.value,
    revision: response.header?.revision ?? 0,
  };
}

/**
 * Writes a key. Without `lease`, the key keeps its current lease. `expectModRevision` and `expectValue` make the write
 * conditional, and are checked atomically with it. Throws Conflict.
 */
export async function putKey(
  etcd: EtcdConnection,
  input: CallParsed<'keys.put'>,
  options: CallOptions,
): Promise<CallOutput<'keys.put'>> {
  const key = Buffer.from(input.key);
  const { expectModRevision: expected, lease } = input;
  const request: PutRequest = { ...PutRequest.create(), key, value: Buffer.from(input.value) };
  if (lease != null) request.lease = hexToLease(lease);
  if (expected !== undefined) {
    const ignoreLease = lease === undefined && expected > 0;
    const was = expected > 0 && input.expectValue ? Buffer.from(input.expectValue) : undefined;
    const found = { modRevision: expected, value: was };
    const response = await putOver(etcd, { ...request, ignoreLease }, found, options);
    if (!response.succeeded) throw conflict(expected, response);
    return { revision: response.header?.revision ?? 0 };
  }
  if (lease !== undefined) {
    const { header } = await etcd.put(request, options);
    return { revision: header?.revision ?? 0 };
  }
  return putKeepingLease(etcd, request, options);
}

/**
 * Writes a key and keeps its lease. A transaction with two branches would carry the value twice, and a value can be as
 * large as a request, so this takes two attempts. They are retried because the key can be created or deleted in
 * between.
 */
async function putKeepingLease(
  etcd: EtcdConnection,
  request: PutRequest,
  options: CallOptions,
): Promise<CallOutput<'keys.put'>> {
  for (let attempt = 0; attempt < MAX_PUT_ATTEMPTS; attempt++) {
    try {
      const { header } = await etcd.put({ ...request, ignoreLease: true }, options);
      return { revision: header?.revision ?? 0 };
    } catch (error) {
      // etcd rejects ignore_lease for a key that does not exist.
      if (!(error instanceof RemoteError) || !/key not found/.test(error.message)) throw error;
    }
    const response = await putIf(etcd, request, { modRevision: 0 }, options);
    if (response.succeeded) return { revision: response.header?.revision ?? 0 };
  }
  throw failure('Conflict', keysMessage('keyFlapping'));
}

interface Found {
  /** 0 if the key must not exist. */
  modRevision: number;
  value?: Buffer | undefined;
}

/**
 * Like putIf. If the old and new values do not fit into one request, the old value is compared in a separate read
 * first.
 */
async function putOver(
  etcd: EtcdConnection,
  request: PutRequest,
  found: Found,
  options: CallOptions,
): Promise<TxnResponse> {
  const { modRevision, value } = found;
  try {
    return await putIf(etcd, request, found, options);
  } catch (error) {
    if (value === undefined || !isOverLimit(error)) throw error;
  }
  const now = (await etcd.range({ key: request.key }, options)).kvs[0];
  if (now?.modRevision === modRevision && !now.value.equals(value)) throw otherValue(modRevision);
  return putIf(etcd, request, { modRevision }, options);
}

function putIf(
  etcd: EtcdConnection,
  request: PutRequest,
  { modRevision, value }: Found,
  options: CallOptions,
): Promise<TxnResponse> {
  const hasValue = value === undefined ? [] : [compareValue(request.key, value)];
  return etcd.txn(
    {
      compare: [compareMod(request.key, modRevision), ...hasValue],
      success: [{ request: { $case: 'requestPut', value: request } }],
      failure: [readBack(request.key)],
    },
    options,
  );
}

export async function deleteKeys(
  etcd: EtcdConnection,
  input: CallParsed<'keys.delete'>,
  options: CallOptions,
): Promise<CallOutput<'keys.delete'>> {
  const { expectModRevision: expected } = input;
  const keys = input.keys.map((key) => Buffer.from(key));
  if (expected !== undefined) {
    const [key] = keys;
    if (keys.length !== 1 || key === undefined) {
      throw failure('InvalidArgument', 'expectModRevision is for a single key');
    }
    const compare = [compareMod(key, expected)];
    const response = await etcd.txn(
      { compare, success: [deleteOp(key)], failure: [readBack(key)] },
      options,
    );
    if (!response.succeeded) throw conflict(expected, response);
    return { deleted: deletedBy(response), revision: response.header?.revision ?? 0 };
  }
  let deleted = 0;
  let revision = 0;
  let rest = unique(keys);
  let most = MAX_TXN_OPS;
  while (rest.length > 0) {
    const batch = firstBatch(rest, most);
    try {
      const response = await etcd.txn({ success: batch.map(deleteOp) }, options);
      deleted += deletedBy(response);
      revision = response.header?.revision ?? revision;
      rest = rest.slice(batch.length);
    } catch (error) {
      if (!isOverLimit(error) || batch.length === 1) throw error;
      most = Math.floor(batch.length / 2);
    }
  }
  return { deleted, revision };
}

/** Converts the contract's range to etcd's. etcd rejects an empty key, so it becomes the smallest key. */
export function toRange(input: { key: Uint8Array; rangeEnd?: Uint8Array | undefined }): {
  key: Buffer;
  rangeEnd: Buffer;
} {
  const rangeEnd = Buffer.from(input.rangeEnd ?? []);
  if (input.key.length === 0 && rangeEnd.length === 0) {
    throw failure('InvalidArgument', keysMessage('emptyKey'));
  }
  return { key: input.key.length === 0 ? FIRST_KEY : Buffer.from(input.key), rangeEnd };
}

export function toRow(kv: KeyValue, valueBytes: number | null): KeyRow {
  return {
    key: kv.key,
    createRevision: kv.createRevision,
    modRevision: kv.modRevision,
    version: kv.version,
    lease: leaseToHex(kv.lease),
    valueBytes,
  };
}

export function compareMod(key: Buffer, revision: number): Compare {
  return {
    ...Compare.create(),
    key,
    target: Compare_CompareTarget.MOD,
    result: Compare_CompareResult.EQUAL,
    targetUnion: { $case: 'modRevision', value: BigInt(revision) },
  };
}

function compareValue(key: Buffer, value: Buffer): Compare {
  return {
    ...Compare.create(),
    key,
    target: Compare_CompareTarget.VALUE,
    result: Compare_CompareResult.EQUAL,
    targetUnion: { $case: 'value', value },
  };
}

function readBack(key: Buffer): RequestOp {
  const value = { ...RangeRequest.create(), key, keysOnly: true };
  return { request: { $case: 'requestRange', value } };
}

export function deleteOp(key: Buffer): RequestOp {
  const value = { ...DeleteRangeRequest.create(), key };
  return { request: { $case: 'requestDeleteRange', value } };
}

function deletedBy(response: TxnResponse): number {
  let deleted = 0;
  for (const { response: part } of response.responses) {
    if (part?.$case === 'responseDeleteRange') deleted += part.value.deleted;
  }
  return deleted;
}

function conflict(expected: number, response: TxnResponse): Error {
  const part = response.responses[0]?.response;
  const now = part?.$case === 'responseRange' ? part.value.kvs[0]?.modRevision : undefined;
  if (now === undefined) {
    return failure('Conflict', keysMessage('conflictDeleted', { expected }), CONFLICT_HINT);
  }
  if (now === expected) return otherValue(now);
  const message =
    expected === 0
      ? keysMessage('conflictExists', { now })
      : keysMessage('conflictModified', { now, expected });
  return failure('Conflict', message, CONFLICT_HINT);
}

function otherValue(revision: number): Error {
  const message = keysMessage('conflictRestored', { revision });
  return failure('Conflict', message, CONFLICT_HINT);
}

function unique(keys: readonly Buffer[]): Buffer[] {
  // etcd rejects a transaction that writes a key twice.
  return [...new Map(keys.map((key) => [key.toString('latin1'), key])).values()];
}

function firstBatch(keys: readonly Buffer[], most: number): readonly Buffer[] {
  let bytes = 0;
  const end = keys.findIndex((key, i) => {
    bytes += key.length;
    return i === most || bytes > MAX_TXN_BYTES;
  });
  return end < 0 ? keys : keys.slice(0, end);
}
