/** The data of the production-size benchmark: values of 1.5 kB, and small keys that share one lease. */
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { LeaseService, type SnapshotResponse, TxnRequest } from '#proto/etcd/rpc.ts';
import { TestClient } from '../../support/client.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { call } from './calls.ts';

export const VALUE_BYTES = 1_500;
export const SHARED_LEASE = 77n;
const TXN_KEYS = 20;
const WRITERS = 10;

export interface DataSize {
  values: number;
  leased: number;
  /** The number of values that the job "delete" removes. */
  deleted: number;
}

/** Returns the numbers of keys for which etcd's snapshot has about this size. */
export function sizeOf(megabytes: number): DataSize {
  return { values: 480 * megabytes, leased: 100 * megabytes, deleted: 400 * megabytes };
}

export function valueKey(i: number): Buffer {
  return Buffer.from(`/registry/pods/${String(i).padStart(8, '0')}`);
}

/** It is the last key in the order of both keys and revisions. */
export const LAST_KEY: Buffer = Buffer.from('/the-last-key');

/** Fills a member of `engine` and saves its snapshot. */
export async function writeSnapshot(
  engine: Engine,
  { values, leased }: DataSize,
  file: string,
): Promise<void> {
  const cluster = await Cluster.start(engine, 1);
  const client = new TestClient(cluster.clientUrls[0] as string);
  try {
    const address = await cluster.leader();
    await call(address, LeaseService.leaseGrant, { ID: SHARED_LEASE, TTL: 100_000 });
    const value = Buffer.alloc(VALUE_BYTES, 'spec');
    // As in production, the order of the writes is not that of the keys. The factor is a prime.
    const putOf = (i: number) =>
      i < values
        ? { key: valueKey((i * 7_919) % values), value }
        : { key: Buffer.from(`/events/${i}`), value: value.subarray(0, 40), lease: SHARED_LEASE };
    let next = 0;
    const write = async () => {
      while (next < values + leased) {
        const success = Array.from({ length: TXN_KEYS }, () => ({
          request: { $case: 'requestPut' as const, value: putOf(next++) },
        }));
        await client.txn(TxnRequest.fromPartial({ success }));
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
    await client.put(LAST_KEY.toString(), '');
    const blobs = client.maintenance.snapshot({}).map(({ blob }: SnapshotResponse) => blob);
    await pipeline(blobs, createWriteStream(file));
  } finally {
    client.close();
    await cluster.destroy();
  }
}
