import { assert } from '#base/assert.ts';
import type {
  RangeRequest,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { isOpenEnd, keyRangeOf, rangeContains } from '../mvcc/key-range.ts';
import type { KeySource } from '../mvcc/key-source.ts';
import type { KvState } from '../mvcc/kv-state.ts';
import type { Steps } from '../mvcc/pacer.ts';
import { type PausedRead, startRead } from '../mvcc/paused-read.ts';
import { checkReadRevision, rangeKeys, rangeSteps } from '../mvcc/range.ts';
import type { MvccRange } from '../mvcc/types.ts';
import { compareSteps, counterexample } from './compare.ts';
import type { ApplyContext } from './context.ts';
import { applyDeleteRange } from './delete-range.ts';
import { type FalseComparison, falseComparisons } from './findings.ts';
import { checkPutState, put } from './put.ts';
import { checkWrites } from './txn-check.ts';

const READ_ONLY = 'a read-only transaction contains a write';

/** The branch that a transaction takes, including the branches of its nested transactions. */
interface Plan {
  /** Undefined if the transaction succeeds. */
  failed: FalseComparison | undefined;
  ops: PlannedOp[];
}

interface PlannedOp {
  op: RequestOp;
  /** Set for a nested transaction. */
  nested: Plan | undefined;
}

/**
 * Applies a transaction in one revision, or none if it writes nothing. As in etcd, all comparisons, including nested
 * ones, see the state before the first write. The chosen path is validated before that write, in the order of its
 * operations. Older members check in another order, which can change the error but never the state.
 */
export function applyTxn(context: ApplyContext, request: TxnRequest): TxnResponse {
  checkWrites(request);
  const plan = planOf(context.kv, request);
  checkPlan(context, plan);
  return withFindings(plan, execute(plan, context.kv, context));
}

/**
 * Also rejects a put that keeps the old value or lease of a key that an earlier open-ended delete removes.
 * `checkWrites` misses that case, and etcd members crash on it.
 */
function checkPlan(context: ApplyContext, plan: Plan): void {
  const deleted: MvccRange[] = [];
  forEachOp(plan, ({ request }) => {
    if (request?.$case === 'requestRange') checkTxnRead(context.kv, request.value);
    if (request?.$case === 'requestDeleteRange') {
      const range = keyRangeOf(request.value.key, request.value.rangeEnd);
      if (isOpenEnd(range.end)) deleted.push(range);
    }
    if (request?.$case !== 'requestPut') return;
    const { key, ignoreValue, ignoreLease } = request.value;
    checkPutState(context, request.value);
    if (!ignoreValue && !ignoreLease) return;
    if (deleted.some((range) => rangeContains(range, key))) throw nodeError('KeyNotFound');
  });
}

/** Runs a read-only transaction on the current state. Throws NodeError. */
export function readTxn(kv: KvState, request: TxnRequest): TxnResponse {
  const plan = planOf(kv, request);
  checkReads(kv, plan);
  return withFindings(plan, execute(plan, kv, undefined));
}

/** Like `readTxn`, but pauses if the meter is spent. All operations must be ranges. */
export function startReadTxn(
  kv: KvState,
  request: TxnRequest,
): TxnResponse | PausedRead<TxnResponse> {
  return startRead(kv, function* (keys) {
    const response = yield* readTxnSteps(keys, request);
    kv.operations.range += response.responses.length;
    if (response.responses.length > 1) kv.operations.txn++;
    return response;
  });
}

/** Like `readTxn`, in steps, for a transaction whose operations are all ranges. */
export function* readTxnSteps(kv: KeySource, request: TxnRequest): Steps<TxnResponse> {
  let failed: FalseComparison | undefined;
  for (const [index, compare] of request.compare.entries()) {
    const failure = yield* compareSteps(kv, compare);
    if (failure === undefined) continue;
    failed = { path: [index], compare, found: failure.found };
    break;
  }
  const reads = rangesIn(failed === undefined ? request.success : request.failure);
  for (const read of reads) checkTxnRead(kv, read);
  const responses: ResponseOp[] = [];
  for (const read of reads) {
    responses.push({ response: { $case: 'responseRange', value: yield* rangeSteps(kv, read) } });
  }
  return withFindings(
    { failed, ops: [] },
    { header: undefined, succeeded: failed === undefined, responses },
  );
}

export function rangesIn(ops: readonly RequestOp[]): RangeRequest[] {
  return ops.flatMap(({ request }) => (request?.$case === 'requestRange' ? request.value : []));
}

/** Returns true if any branch contains a put, which the NOSPACE alarm blocks. */
export function hasPut({ success, failure }: TxnRequest): boolean {
  const puts = ({ request }: RequestOp): boolean =>
    request?.$case === 'requestPut' || (request?.$case === 'requestTxn' && hasPut(request.value));
  return success.some(puts) || failure.some(puts);
}

function planOf(kv: KvState, request: TxnRequest): Plan {
  const failed = firstFalse(kv, request);
  const ops = (failed === undefined ? request.success : request.failure).map((op) => {
    const inner = op.request;
    return { op, nested: inner?.$case === 'requestTxn' ? planOf(kv, inner.value) : undefined };
  });
  return { failed, ops };
}

function firstFalse(kv: KvState, request: TxnRequest): FalseComparison | undefined {
  for (const [index, compare] of request.compare.entries()) {
    const failure = counterexample(kv, compare);
    if (failure !== undefined) return { path: [index], compare, found: failure.found };
  }
  return undefined;
}

function withFindings(plan: Plan, response: TxnResponse): TxnResponse {
  const all = falseComparisonsOf(plan);
  if (all.length > 0) falseComparisons.set(response, all);
  return response;
}

function falseComparisonsOf({ failed, ops }: Plan): FalseComparison[] {
  const all = failed === undefined ? [] : [failed];
  ops.forEach(({ nested }, index) => {
    if (nested === undefined) return;
    for (const one of falseComparisonsOf(nested)) all.push({ ...one, path: [index, ...one.path] });
  });
  return all;
}

function forEachOp(plan: Plan, visit: (op: RequestOp) => void): void {
  for (const { op, nested } of plan.ops) {
    if (nested === undefined) visit(op);
    else forEachOp(nested, visit);
  }
}

function checkReads(kv: KvState, plan: Plan): void {
  forEachOp(plan, (op) => {
    if (op.request?.$case === 'requestRange') checkTxnRead(kv, op.request.value);
  });
}

/**
 * Inside a transaction, etcd rejects a negative revision as compacted if it is below the compact revision (initially
 * -1). A standalone range treats it as the current revision.
 */
function checkTxnRead(kv: KeySource, { revision }: RangeRequest): void {
  if (revision < 0 && revision < kv.compactRevision) throw nodeError('Compacted');
  checkReadRevision(kv, revision);
}

/** `writer` is undefined for a read-only transaction. */
function execute(plan: Plan, kv: KvState, writer: ApplyContext | undefined): TxnResponse {
  if (plan.ops.length > 1) kv.operations.txn++;
  const responses = plan.ops.map((planned) => executeOp(planned, kv, writer));
  return { header: undefined, succeeded: plan.failed === undefined, responses };
}

function executeOp(
  { op: { request }, nested }: PlannedOp,
  kv: KvState,
  writer: ApplyContext | undefined,
): ResponseOp {
  switch (request?.$case) {
    case 'requestRange': {
      const value = rangeKeys(kv, request.value);
      return { response: { $case: 'responseRange', value } };
    }
    case 'requestPut': {
      assert(writer !== undefined, READ_ONLY);
      const value = put(writer, request.value);
      return { response: { $case: 'responsePut', value } };
    }
    case 'requestDeleteRange': {
      assert(writer !== undefined, READ_ONLY);
      const value = applyDeleteRange(writer, request.value);
      return { response: { $case: 'responseDeleteRange', value } };
    }
    case 'requestTxn': {
      const value = execute(nested as Plan, kv, writer);
      return { response: { $case: 'responseTxn', value } };
    }
    case undefined:
      return { response: undefined };
  }
}
