/**
 * Protects a replay from `etcd grpc-proxy`. After the first response of a watch, the proxy merges it with any client's
 * watch of the same range, and silently skips the remaining history. A range that no other watch has prevents that.
 */
import { randomBytes } from 'node:crypto';
import type { EtcdConnection } from '#remote/connection.ts';
import { classifyError } from '#remote/retry-policy.ts';
import { FIRST_KEY } from '../keys.ts';

/** A narrowed range lacks only keys with at least this many consecutive 0xff bytes. */
const PADDING_BYTES = 256;

/** `rangeEnd` is absent for a single key. One zero byte means the end of the key space. */
export interface WatchedRange {
  key: Buffer;
  rangeEnd?: Buffer;
}

const checked = new WeakMap<EtcdConnection, { endpoints: string; isProxy: boolean }>();

/** The proxy serves the member list itself, to any user and without a header. Throws connection errors. */
export async function isGrpcProxy(etcd: EtcdConnection, signal?: AbortSignal): Promise<boolean> {
  const endpoints = etcd.endpoints.join();
  const known = checked.get(etcd);
  if (known?.endpoints === endpoints) return known.isProxy;
  try {
    const isProxy = (await etcd.memberList(signal ? { signal } : {})).header === undefined;
    checked.set(etcd, { endpoints, isProxy });
    return isProxy;
  } catch (error) {
    signal?.throwIfAborted();
    if (classifyError(error) !== 'rejected') throw error;
    return false;
  }
}

/**
 * Gives a range a random end. It lies just before the real end, so that the same permissions suffice. If the range
 * ends directly after a key, the new end has to lie just after the real end.
 */
export function unsharedRange(range: WatchedRange): WatchedRange {
  const { key, rangeEnd = Buffer.concat([key, FIRST_KEY]) } = range;
  const endingAt = (...parts: Buffer[]): WatchedRange => ({
    key,
    rangeEnd: Buffer.concat([...parts, randomBytes(8)]),
  });
  const padding = Buffer.alloc(key.length + PADDING_BYTES, 0xff);
  if (rangeEnd.equals(FIRST_KEY)) return endingAt(padding);
  const lastByte = rangeEnd.at(-1) ?? 0;
  if (lastByte === 0) return endingAt(rangeEnd, FIRST_KEY);
  return endingAt(rangeEnd.subarray(0, -1), Buffer.of(lastByte - 1), padding);
}
