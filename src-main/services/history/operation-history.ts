/** Reads the changes of an operation from its journal. */
import { fallbackOn } from '#base/errors.ts';
import { summaryOf } from '#common/values/summary.ts';
import type {
  ChangedValues,
  HistoryFilter,
  KeyChange,
  OperationHistory,
  RevisionSpan,
} from '#contract/history/history.ts';
import type { AppliedTxn, OperationFile } from '../keys/bulk/operation-file.ts';
import { checkSameCluster } from '../keys/bulk/same-cluster.ts';
import { leaseToHex } from '../shared/ids.ts';
import { addChange, emptyEntry, previousUnknown } from './entry.ts';
import { type HistorySource, passes } from './events.ts';

export async function describeOperation(
  source: HistorySource,
  journal: OperationFile,
  filter: HistoryFilter,
  signal: AbortSignal,
): Promise<OperationHistory> {
  const entry = emptyEntry();
  const revisions = new Set<number>();
  for await (const txn of journal.done()) {
    signal.throwIfAborted();
    const changes = changesOf(txn);
    // A transaction that writes nothing reports the revision of an earlier write.
    if (changes.length > 0) revisions.add(txn.revision);
    for (const change of changes.filter((one) => passes(one, filter))) {
      if (entry.changes.length === 0)
        entry.summary = await summaryOf(source.values, change.key, change);
      addChange(entry, change);
    }
  }
  entry.atMs = journal.header.startedAtMs;
  return { entry, spans: (await isInHistory(source, journal)) ? spansOf(revisions) : [] };
}

export async function journaledValues(
  journal: OperationFile,
  { key, revision }: Pick<KeyChange, 'key' | 'revision'>,
  signal: AbortSignal,
): Promise<ChangedValues> {
  for await (const txn of journal.done()) {
    signal.throwIfAborted();
    if (txn.revision !== revision) continue;
    const change = changesOf(txn).find((one) => Buffer.compare(one.key, key) === 0);
    if (change === undefined) continue;
    const { before, after, formerLease } = change;
    return { before, after, ...(formerLease && { formerLease }) };
  }
  throw previousUnknown(revision);
}

function changesOf({ steps, revision }: AppliedTxn): (KeyChange & ChangedValues)[] {
  const changes = steps.flatMap((step) => step.changes);
  return changes.flatMap(({ key, put, old }) => {
    if (put === 'stays' || (put === null && old === null)) return [];
    const kind = put === null ? 'deleted' : old === null ? 'created' : 'changed';
    const formerLease = put === null && leaseToHex(old?.lease ?? 0n);
    const values = { before: old?.value ?? null, after: put?.value ?? null };
    return { key, kind, revision, ...values, ...(formerLease && { formerLease }) };
  });
}

/** A resumed operation may have journaled a transaction after later ones. */
function spansOf(revisions: ReadonlySet<number>): RevisionSpan[] {
  const spans: RevisionSpan[] = [];
  for (const revision of [...revisions].sort((a, b) => a - b)) {
    const last = spans.at(-1);
    if (last?.upTo === revision - 1) last.upTo = revision;
    else spans.push({ after: revision - 1, upTo: revision });
  }
  return spans;
}

/** After a restore, the operation's revision numbers belong to other changes. */
async function isInHistory({ etcd }: HistorySource, journal: OperationFile): Promise<boolean> {
  return checkSameCluster(etcd, journal).then(() => true, fallbackOn('FailedPrecondition', false));
}
