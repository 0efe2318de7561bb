import { prefixEnd } from '#base/bytes.ts';
import type { CallParsed } from '#contract/calls.ts';
import {
  MAX_TXN_ROWS,
  MAX_TXN_SHOWN_BYTES,
  type TxnOutcome,
  type TxnResult,
} from '#contract/keys/txn.ts';
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type ResponseOp,
} from '#proto/etcd/rpc.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { hexToLease } from '../shared/ids.ts';
import type { EditCluster } from './key-edit.ts';
import { recordTxn } from './txn-edits.ts';

type Input = CallParsed<'keys.txn'>;
type Comparison = Input['compare'][number];
type Operation = Input['success'][number];

const OPERATORS = {
  '=': Compare_CompareResult.EQUAL,
  '!=': Compare_CompareResult.NOT_EQUAL,
  '<': Compare_CompareResult.LESS,
  '>': Compare_CompareResult.GREATER,
} as const;

/** Runs the user's transaction unchanged, and passes on the cluster's errors. */
export async function runTxn(
  cluster: EditCluster,
  input: Input,
  options: CallOptions,
): Promise<TxnOutcome> {
  const request = {
    compare: input.compare.map(toCompare),
    success: input.success.map(toRequest),
    failure: input.failure.map(toRequest),
  };
  const response = await cluster.etcd.txn(request, options);
  const { header, succeeded, responses } = response;
  if (input.undoable) {
    const branch = succeeded ? request.success : request.failure;
    // The write has succeeded, so a missing read permission or a full disk only costs the undo.
    await recordTxn(cluster, branch, response).catch(() => {});
  }
  return { succeeded, revision: header?.revision ?? 0, results: responses.map(toResult) };
}

function toCompare({ key, target, operator, value }: Comparison): Compare {
  const compare = Compare.create();
  compare.key = Buffer.from(key);
  compare.result = OPERATORS[operator];
  if (typeof value !== 'number') {
    compare.target = Compare_CompareTarget.VALUE;
    compare.targetUnion = { $case: 'value', value: Buffer.from(value) };
  } else if (target === 'version') {
    compare.target = Compare_CompareTarget.VERSION;
    compare.targetUnion = { $case: 'version', value: BigInt(value) };
  } else if (target === 'create') {
    compare.target = Compare_CompareTarget.CREATE;
    compare.targetUnion = { $case: 'createRevision', value: BigInt(value) };
  } else {
    compare.target = Compare_CompareTarget.MOD;
    compare.targetUnion = { $case: 'modRevision', value: BigInt(value) };
  }
  return compare;
}

function toRequest(operation: Operation): RequestOp {
  const key = Buffer.from(operation.key);
  if (operation.kind === 'put') {
    const { value, lease, ignoreLease = false } = operation;
    const put = { ...PutRequest.create(), key, value: Buffer.from(value), ignoreLease };
    if (lease !== undefined) put.lease = hexToLease(lease);
    return { request: { $case: 'requestPut', value: put } };
  }
  const rangeEnd = operation.prefix === true ? prefixEnd(key) : Buffer.alloc(0);
  if (operation.kind === 'delete') {
    const value = { ...DeleteRangeRequest.create(), key, rangeEnd };
    return { request: { $case: 'requestDeleteRange', value } };
  }
  const value = { ...RangeRequest.create(), key, rangeEnd, limit: MAX_TXN_ROWS };
  return { request: { $case: 'requestRange', value } };
}

function toResult({ response }: ResponseOp): TxnResult {
  if (response?.$case === 'responseDeleteRange') {
    return { kind: 'delete', deleted: response.value.deleted };
  }
  if (response?.$case !== 'responseRange') return { kind: 'put' };
  const rows = response.value.kvs.map(({ key, modRevision, value }) => ({
    key,
    modRevision,
    valueBytes: value.length,
    value: value.subarray(0, MAX_TXN_SHOWN_BYTES),
  }));
  return { kind: 'get', count: response.value.count, rows };
}
