/** Saves changes to several keys atomically or, with the user's consent, in as many transactions as the server needs. */

import { nameOf } from '#base/bytes.ts';
import type { KeyChange, SaveResult, SaveStop } from '#contract/keys/save.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isOverLimit, RemoteError } from '#remote/errors.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { hexToLease } from '../shared/ids.ts';
import { mapInParallel } from '../shared/parallel.ts';
import { RoleCheck } from '../users/role-check.ts';
import { type BulkChange, toReads, toTxn } from './bulk-change.ts';
import type { AppliedEdit, EditCluster } from './key-edit.ts';

/** The keys are read separately, because a transaction of reads could exceed the server's limit too. */
const MAX_PARALLEL_READS = 32;

/** A change, with the state of its key just before the save. */
interface CheckedChange {
  change: KeyChange;
  key: Buffer;
  before: KeyValue | null;
  etcdId: bigint;
  /** present: the key already has the change, as it does after a save whose response was lost. */
  state: 'pending' | 'present' | 'conflict';
}

/** Returns the cluster's errors in the result, because a split save may have written some keys before them. */
export async function saveChanges(
  { etcd, bulk, access }: EditCluster,
  { changes, maySplit = false }: { changes: readonly KeyChange[]; maySplit?: boolean | undefined },
): Promise<SaveResult> {
  if (new Set(changes.map(({ key }) => nameOf(key))).size < changes.length) {
    throw failure('InvalidArgument', 'changes must not contain a key twice');
  }
  // A single transaction is atomic, so the role is read only to explain why it was rejected.
  const save = new Save(etcd, maySplit, await RoleCheck.begin(maySplit ? access : undefined));
  let stop = await save.run(changes);
  const isDenied = stop?.kind === 'failed' && stop.error.code === 'PermissionDenied';
  if (!maySplit && (isDenied || stop?.kind === 'overLimit')) {
    stop = save.findForbidden(changes, await RoleCheck.begin(access)) ?? stop;
  }
  const { revisions, edits } = save;
  const [first, ...others] = edits;
  // The write has succeeded, so a full disk only costs the undo.
  const undoId = first && (await bulk.recordEdit(first, ...others).catch(() => undefined));
  const transactions = new Set(edits.map(({ revision }) => revision)).size;
  return { revisions, transactions, stop, ...(undoId !== undefined && { undoId }) };
}

class Save {
  readonly revisions: number[] = [];
  readonly edits: AppliedEdit[] = [];
  readonly #etcd: EtcdConnection;
  readonly #maySplit: boolean;
  readonly #role: RoleCheck;
  /** The changes that need no write. */
  readonly #present = new Set<KeyChange>();

  constructor(etcd: EtcdConnection, maySplit: boolean, role: RoleCheck) {
    this.#role = role;
    this.#etcd = etcd;
    this.#maySplit = maySplit;
  }

  /** Checks every key first, so that a split save does not start with a known conflict or denial. */
  async run(changes: readonly KeyChange[]): Promise<SaveStop | null> {
    const readable = changes.filter(({ key }) => this.#role.keys.canRead(key));
    let checked: CheckedChange[];
    try {
      checked = await mapInParallel(readable, MAX_PARALLEL_READS, (change) => this.#check(change));
    } catch (error) {
      return { kind: 'failed', error: toContractError(error) };
    }
    for (const { change, state } of checked) if (state === 'present') this.#present.add(change);
    const refusal = this.findForbidden(changes, this.#role);
    if (refusal !== null) return refusal;
    const keys = checked.filter(({ state }) => state === 'conflict').map(({ key }) => key);
    return keys.length > 0 ? { kind: 'conflict', keys } : this.#write(checked);
  }

  findForbidden(changes: readonly KeyChange[], role: RoleCheck): SaveStop | null {
    for (const change of changes) if (!this.#present.has(change)) role.noteWrite(change.key);
    try {
      role.finish();
      return null;
    } catch (error) {
      return { kind: 'failed', error: toContractError(error) };
    }
  }

  async #check(change: KeyChange): Promise<CheckedChange> {
    const key = Buffer.from(change.key);
    const { header, kvs } = await this.#etcd.range({ key });
    const before = kvs[0] ?? null;
    return { change, key, before, etcdId: header?.clusterId ?? 0n, state: stateOf(change, before) };
  }

  async #write(batch: readonly CheckedChange[]): Promise<SaveStop | null> {
    const guarded = batch.map(toGuarded);
    let response: TxnResponse;
    try {
      response = await this.#etcd.txn({ ...toTxn(guarded), failure: toReads(guarded) }, {});
    } catch (error) {
      return this.#afterError(batch, error);
    }
    if (!response.succeeded) return { kind: 'conflict', keys: modifiedKeys(guarded, response) };
    const revision = response.header?.revision ?? 0;
    for (const one of batch) {
      const isWritten = one.state === 'pending';
      this.revisions.push(isWritten ? revision : (one.before?.modRevision ?? revision));
      if (isWritten) this.edits.push(toEdit(one, revision));
    }
    return null;
  }

  /** The server does not publish its limits, so a rejected batch is halved until it fits. */
  async #afterError(batch: readonly CheckedChange[], error: unknown): Promise<SaveStop | null> {
    if (batch.length > 1 && isOverLimit(error)) {
      const limit = /too many operations/.test(error.message) ? 'operations' : 'bytes';
      if (!this.#maySplit) return { kind: 'overLimit', limit };
      const middle = Math.ceil(batch.length / 2);
      return (await this.#write(batch.slice(0, middle))) ?? this.#write(batch.slice(middle));
    }
    if (error instanceof RemoteError && error.outcome !== 'unknown') {
      return { kind: 'failed', error: toContractError(error) };
    }
    return { kind: 'unknown', count: batch.length, error: toContractError(error) };
  }
}

function stateOf(change: KeyChange, before: KeyValue | null): CheckedChange['state'] {
  const { value, lease, expectModRevision, expectValue } = change;
  if (before === null) {
    if (value === null) return 'present';
    return expectModRevision === 0 ? 'pending' : 'conflict';
  }
  const hasBaseValue = expectValue === undefined || before.value.equals(expectValue);
  if (before.modRevision === expectModRevision && hasBaseValue) return 'pending';
  const hasLease = lease === undefined || hexToLease(lease) === before.lease;
  return value !== null && before.value.equals(value) && hasLease ? 'present' : 'conflict';
}

function toGuarded({ change, key, before, state }: CheckedChange): BulkChange {
  const guard = { key, expectModRevision: before?.modRevision ?? 0, old: before };
  if (state === 'present') return { ...guard, put: 'stays' };
  if (change.value === null) return { ...guard, put: null };
  const keepsLease = change.lease === undefined && before !== null;
  const lease = keepsLease ? null : hexToLease(change.lease ?? '0');
  return { ...guard, put: { value: Buffer.from(change.value), lease } };
}

function toEdit({ change, key, before, etcdId }: CheckedChange, revision: number): AppliedEdit {
  const lease = change.lease === undefined ? (before?.lease ?? 0n) : hexToLease(change.lease);
  const after = change.value && { value: Buffer.from(change.value), lease };
  return { etcdId, key, before, after, revision };
}

function modifiedKeys(changes: readonly BulkChange[], { responses }: TxnResponse): Buffer[] {
  return changes.flatMap(({ key, expectModRevision }, i) => {
    const part = responses[i]?.response;
    const current = part?.$case === 'responseRange' ? part.value.kvs[0] : undefined;
    return (current?.modRevision ?? 0) === expectModRevision ? [] : [key];
  });
}
