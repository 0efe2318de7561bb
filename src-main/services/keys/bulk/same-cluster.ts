/** Keeps an operation from being undone or resumed on any cluster but the one that it ran on. */

import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../../shared/errors.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import type { AppliedTxn, OperationFile } from './operation-file.ts';
import { isTransient } from './retry.ts';
import { unknownIfUnreadable } from './txn-outcome.ts';

type PinnedEtcd = ReturnType<EtcdConnection['pinnedTo']>;

/**
 * Throws FailedPrecondition unless the cluster has the id, the revision and the history that the journal records.
 * The id is not enough: etcd derives it from the token and the peer URLs, so a re-created cluster has the same one.
 * Returns the cluster's current revision.
 */
export async function checkSameCluster(etcd: PlanEtcd, journal: OperationFile): Promise<number> {
  const { etcdId, firstKey, work } = journal.header;
  const { header } = await etcd.range({ key: firstKey, countOnly: true }, {});
  const hint = keysMessage('dismissForeign');
  if (header?.clusterId !== etcdId) {
    throw failure('FailedPrecondition', keysMessage('otherCluster'), hint);
  }
  const checkedAt = work.kind === 'undo' ? 0 : work.revision;
  if (header.revision < Math.max(journal.progress.revision, checkedAt)) {
    throw failure('FailedPrecondition', keysMessage('clusterOlder'), hint);
  }
  const last = await journal.lastDone();
  if (last !== null && (await isContradicted(etcd, last))) {
    const message = keysMessage('notInHistory');
    throw failure('FailedPrecondition', message, hint);
  }
  return header.revision;
}

/**
 * Wraps the connection of a running operation. After an outage, which may have been a restore, its next transaction
 * waits for `checkSameCluster`.
 */
export function recheckAfterOutage(etcd: PinnedEtcd, journal: OperationFile): PinnedEtcd {
  let outages = 0;
  let checkedOutages = 0;
  const countOutage = (error: unknown): never => {
    if (isTransient(error)) outages += 1;
    throw error;
  };
  return {
    ...etcd,
    get roundTripMs() {
      return etcd.roundTripMs;
    },
    range: (...request) => etcd.range(...request).catch(countOutage),
    async txn(...request) {
      const due = outages;
      if (due > checkedOutages) await checkSameCluster(etcd, journal);
      checkedOutages = Math.max(checkedOutages, due);
      return etcd.txn(...request).catch(countOutage);
    },
  };
}

/** Compares one change of a transaction with the history of its key, before and after. */
async function isContradicted(etcd: PlanEtcd, { steps, revision }: AppliedTxn): Promise<boolean> {
  const change = steps.flatMap(({ changes }) => changes).find(({ put }) => put !== 'stays');
  if (change === undefined || change.put === 'stays') return false;
  const { key, expectModRevision, put, old } = change;
  if (old !== null) {
    const before = await readAt(etcd, key, expectModRevision);
    if (before !== 'unknown' && differs(before, expectModRevision, old.value)) return true;
  }
  const after = await readAt(etcd, key, revision);
  if (after !== 'unknown') {
    return put === null
      ? after?.modRevision === expectModRevision
      : differs(after, revision, put.value);
  }
  // Without the history, only a key that is older than the change shows that the change is gone.
  const current = await readAt(etcd, key, 0);
  return current !== 'unknown' && current !== undefined && current.modRevision <= expectModRevision;
}

function differs(row: KeyValue | undefined, revision: number, value: Buffer | null): boolean {
  return row?.modRevision !== revision || (value !== null && !row.value.equals(value));
}

async function readAt(
  etcd: PlanEtcd,
  key: Buffer,
  revision: number,
): Promise<KeyValue | undefined | 'unknown'> {
  return etcd.range({ key, revision }, {}).then(({ kvs }) => kvs[0], unknownIfUnreadable);
}
