/** Transaction parts that several experiments share. */
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  PutRequest,
  type RequestOp,
} from '#proto/etcd/rpc.ts';

export function putOp(key: Buffer, value: string): RequestOp {
  const request = { ...PutRequest.create(), key, value: Buffer.from(value) };
  return { request: { $case: 'requestPut', value: request } };
}

/** Holds if the key has not been modified since that revision. */
export function modRevisionIs(key: Buffer, revision: number): Compare {
  return {
    ...Compare.create(),
    key,
    target: Compare_CompareTarget.MOD,
    result: Compare_CompareResult.EQUAL,
    targetUnion: { $case: 'modRevision', value: BigInt(revision) },
  };
}
