/**
 * Determines the outcome of a transaction whose response was lost. Applying a change invalidates its condition, so the
 * keys reveal the outcome and a retry never applies the transaction twice.
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import { ResponseHeader, type TxnResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type BulkChange, type BulkPut, toReads, toTxn } from '../bulk-change.ts';

type TxnClient = Pick<EtcdConnection, 'txn'>;

/** Retries a transaction. If the first attempt was applied, returns the response that it would have received. */
export async function resend(
  etcd: TxnClient,
  changes: readonly BulkChange[],
): Promise<TxnResponse> {
  const failure = toReads(changes, sampleOf(changes));
  const response = await etcd.txn({ ...toTxn(changes), failure }, {});
  if (response.succeeded) return response;
  const revision = revisionOf(changes, response);
  if (revision === null) return response;
  const header = { ...ResponseHeader.create(), ...response.header, revision };
  return { ...response, succeeded: true, header };
}

/**
 * Returns the revision at which the transaction was applied, or null if it was not. For a transaction that only deleted
 * keys, returns the current revision. Writes nothing.
 */
export async function findRevision(
  etcd: TxnClient,
  changes: readonly BulkChange[],
): Promise<number | null> {
  const success = toReads(changes, sampleOf(changes));
  return revisionOf(changes, await etcd.txn({ success }, {}));
}

/** Picks the put whose value is compared, because a new revision on a single key may come from another client. */
function sampleOf(changes: readonly BulkChange[]): BulkChange | undefined {
  return changes.find(({ put }) => isPut(put));
}

function isPut(put: BulkChange['put']): put is BulkPut {
  return put !== null && put !== 'stays';
}

function revisionOf(
  changes: readonly BulkChange[],
  { responses, header }: TxnResponse,
): number | null {
  const found = changes.map((change, i) => {
    const part = responses[i]?.response;
    return { change, row: part?.$case === 'responseRange' ? part.value.kvs[0] : undefined };
  });
  // The transaction is atomic, so one unchanged key proves that it was not applied.
  const isAsBefore = found.some(
    ({ change, row }) => change.put !== 'stays' && row?.modRevision === change.expectModRevision,
  );
  if (isAsBefore) return null;
  const sample = sampleOf(changes);
  if (sample !== undefined) return revisionOfPuts(found, sample);
  const isGone = found.some(({ change, row }) => change.put === null && row === undefined);
  return isGone ? (header?.revision ?? 0) : null;
}

/** Returns the revision of the puts. Keys that other clients have changed since have later revisions or are missing. */
function revisionOfPuts(
  found: readonly { change: BulkChange; row: KeyValue | undefined }[],
  sample: BulkChange,
): number | null {
  const puts = found.flatMap(({ change, row }) =>
    isPut(change.put) && row !== undefined ? [{ change, put: change.put, row }] : [],
  );
  const revision = Math.min(...puts.map(({ row }) => row.modRevision));
  const together = puts.filter(({ row }) => row.modRevision === revision);
  // A missing key was either never created or deleted since, so the majority decides.
  const missing = found.filter(({ change, row }) => isPut(change.put) && row === undefined);
  if (missing.length >= together.length) return null;
  const sampled = together.find(({ change }) => change === sample);
  const isOurs = sampled === undefined ? together.length > 1 : isWritten(sampled.put, sampled.row);
  return isOurs ? revision : null;
}

function isWritten({ value, lease }: BulkPut, row: KeyValue): boolean {
  return (value === null || row.value.equals(value)) && (lease === null || row.lease === lease);
}
