/** Writes and deletes the company's keys. Every write is conditional, so it never changes another client's key. */
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  type Compare,
  PutRequest,
  type RequestOp,
  type ResponseOp,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { compareMod, deleteOp } from '../keys/keys.ts';
import { inParallel } from '../shared/parallel.ts';
import type { CompanyKey } from './company.ts';

/** etcd allows 128 operations in a transaction, but counts only the largest list of each level of nesting. */
const OPS_PER_GROUP = 32;
const CONCURRENCY = 16;

export function putOp(key: string, value: string, lease = 0n): RequestOp {
  const put = PutRequest.fromPartial({ key: Buffer.from(key), value: Buffer.from(value), lease });
  return { request: { $case: 'requestPut', value: put } };
}

function nested(compare: Compare[], success: RequestOp[]): RequestOp {
  return { request: { $case: 'requestTxn', value: { ...TxnRequest.create(), compare, success } } };
}

/** Returns an operation that creates a key, and does nothing if the key exists. */
export function createOp(key: string, value: string, lease = 0n): RequestOp {
  return nested([compareMod(Buffer.from(key), 0)], [putOp(key, value, lease)]);
}

/** Returns an operation that deletes a key, and does nothing if the key has changed since it was read. */
export function deleteUnchangedOp({ key, modRevision }: KeyValue): RequestOp {
  return nested([compareMod(key, modRevision)], [deleteOp(key)]);
}

/** Packs up to about 2,000 operations into one transaction, so that they share a revision. */
export function grouped(ops: readonly RequestOp[]): RequestOp[] {
  return Array.from({ length: Math.ceil(ops.length / OPS_PER_GROUP) }, (_, i) =>
    nested([], ops.slice(i * OPS_PER_GROUP, (i + 1) * OPS_PER_GROUP)),
  );
}

/** Returns the operations that create the first version of each key that does not exist. */
export function createOps(keys: readonly CompanyKey[]): RequestOp[] {
  return grouped(keys.map(({ key, valueAt }) => createOp(key, valueAt(1) ?? '')));
}

export function countDeleted(responses: readonly ResponseOp[]): number {
  let count = 0;
  for (const { response } of responses) {
    if (response?.$case === 'responseDeleteRange') count += response.value.deleted;
    if (response?.$case === 'responseTxn') count += countDeleted(response.value.responses);
  }
  return count;
}

export async function readKey(etcd: EtcdConnection, key: string): Promise<KeyValue | undefined> {
  return (await etcd.range({ key: Buffer.from(key) })).kvs[0];
}

/** The keys that the company created in a cluster. It keeps no state about them, so it also works after a restart. */
export class CompanyKeys {
  readonly #etcd: EtcdConnection;
  readonly #createRevisions: readonly number[];

  /** `createRevisions` are the revisions of the transactions that ran `createOps`. */
  constructor(etcd: EtcdConnection, createRevisions: readonly number[]) {
    this.#etcd = etcd;
    this.#createRevisions = createRevisions;
  }

  /** Writes the earlier versions of the keys that start with a history. */
  async writeHistory(keys: readonly CompanyKey[]): Promise<void> {
    const withHistory = keys.filter(({ initialVersions }) => initialVersions > 1);
    await inParallel(withHistory, CONCURRENCY, async (entry) => {
      for (let version = 1; version < entry.initialVersions; version++) await this.advance(entry);
    });
  }

  /** Writes the next version of a key, unless another client has created, edited or deleted the key. */
  async advance(entry: CompanyKey): Promise<void> {
    const found = await readKey(this.#etcd, entry.key);
    if (found === undefined || !this.#isUnedited(entry, found)) return;
    const value = entry.valueAt(found.version + 1);
    if (value === undefined) return;
    const compare = [compareMod(found.key, found.modRevision)];
    await this.#etcd.txn({ compare, success: [putOp(entry.key, value)] });
  }

  /** Returns the keys that exist, except those that existed before the company. A re-created key counts as edited. */
  async list(keys: readonly CompanyKey[]): Promise<{ unedited: KeyValue[]; edited: KeyValue[] }> {
    const unedited: KeyValue[] = [];
    const edited: KeyValue[] = [];
    await inParallel(keys, CONCURRENCY, async (entry) => {
      const found = await readKey(this.#etcd, entry.key);
      if (found === undefined || found.createRevision < Math.min(...this.#createRevisions)) return;
      (this.#isUnedited(entry, found) ? unedited : edited).push(found);
    });
    return { unedited, edited };
  }

  #isUnedited({ valueAt }: CompanyKey, found: KeyValue): boolean {
    if (!this.#createRevisions.includes(found.createRevision) || found.lease !== 0n) return false;
    return valueAt(found.version) === found.value.toString();
  }
}
