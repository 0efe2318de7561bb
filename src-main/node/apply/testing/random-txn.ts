import { expect } from 'vitest';
import type { Random } from '#base/prng.ts';
import {
  Compare,
  type Compare_CompareResult,
  type RequestOp,
  type ResponseOp,
  Compare_CompareTarget as Target,
  type TxnRequest,
} from '#proto/etcd/rpc.ts';
import { bytes, deleteOp, putOp, rangeOp, text, txnOp, txnRequest } from './machine.ts';
import { type Model, plain } from './model.ts';

export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}

/** Generates a transaction that uses each key at most once, so that no branch writes a key twice. */
export function randomTxn(
  random: Random,
  keys: readonly string[],
  ends: readonly string[],
  revision: number,
  newValue: () => string,
): TxnRequest {
  const left = [...keys].sort(() => random.below(3) - 1);
  const op = (): RequestOp => {
    const key = left.pop() ?? 'spare';
    const dice = random.below(3);
    if (dice === 0) return deleteOp({ key });
    if (dice === 1) return putOp({ key, value: newValue() });
    return rangeOp({ key, rangeEnd: pick(random, ends) });
  };
  const compare = () => {
    const target = random.below(4);
    const n = BigInt(random.below(revision + 2));
    const union = {
      [Target.VERSION]: { $case: 'version' as const, value: n % 4n },
      [Target.CREATE]: { $case: 'createRevision' as const, value: n },
      [Target.MOD]: { $case: 'modRevision' as const, value: n },
      [Target.VALUE]: { $case: 'value' as const, value: bytes(`v${n}`) },
    }[target];
    return Compare.fromPartial({
      key: bytes(pick(random, keys)),
      rangeEnd: bytes(random.below(2) === 0 ? '' : pick(random, ends)),
      target: target as 0,
      result: random.below(4) as Compare_CompareResult,
      targetUnion: union,
    });
  };
  const nested = txnOp({ compare: [compare()], success: [op(), op()], failure: [op()] });
  return txnRequest({
    compare: random.below(2) === 0 ? [compare()] : [compare(), compare()],
    success: [op(), nested, op()],
    failure: random.below(2) === 0 ? [] : [op(), op()],
  });
}

/** Applies the transaction to the model, and checks each operation's response against it. */
export function checkTxn(
  model: Model,
  request: TxnRequest,
  responses: readonly ResponseOp[],
): void {
  const ops = model.chosen(request);
  const flat = flatten(responses);
  expect(flat.length).toBe(ops.length);
  for (const [i, op] of ops.entries()) checkOp(model, op, flat[i]);
  model.commit();
}

function checkOp(model: Model, op: RequestOp, response: OpResponse | undefined): void {
  const inner = op.request;
  if (inner?.$case === 'requestPut') {
    model.put(text(inner.value.key), text(inner.value.value), 0n);
    expect(response?.$case).toBe('responsePut');
  } else if (inner?.$case === 'requestDeleteRange') {
    const gone = model.delete(text(inner.value.key), text(inner.value.rangeEnd));
    expect(response?.$case === 'responseDeleteRange' && response.value.deleted).toBe(gone.length);
  } else if (inner?.$case === 'requestRange') {
    const found = response?.$case === 'responseRange' ? response.value.kvs.map(plain) : undefined;
    expect(found).toEqual(model.range(inner.value).kvs);
  }
}

type OpResponse = NonNullable<ResponseOp['response']>;

function flatten(responses: readonly ResponseOp[]): OpResponse[] {
  return responses.flatMap(({ response }) => {
    if (response === undefined) return [];
    return response.$case === 'responseTxn' ? flatten(response.value.responses) : [response];
  });
}
