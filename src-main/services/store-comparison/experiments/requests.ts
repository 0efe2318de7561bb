/** Transaction parts that several experiments share. */
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';

export function putOp(key: Buffer, value: string): RequestOp {
  const request = { ...PutRequest.create(), key, value: Buffer.from(value) };
  return { request: { $case: 'requestPut', value: request } };
}
