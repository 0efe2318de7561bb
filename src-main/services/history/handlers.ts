import { HISTORY_CALLS, HISTORY_STREAMS, type HistoryPage } from '#contract/history/history.ts';
import type { BulkOperations } from '../keys/bulk/bulk-operations.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { pausable } from '../session/pausable.ts';
import { latest } from '../session/stream.ts';
import type { ClusterAccess } from '../users/access.ts';
import { readEntry } from './changed-keys.ts';
import { readValues } from './entry.ts';
import { matchChanges } from './matches.ts';
import { describeOperation, journaledValues } from './operation-history.ts';
import { findOtherChanges } from './other-keys.ts';
import type { PageSource } from './page.ts';
import type { PreviewedKeys } from './previewed-keys.ts';
import { readHistory } from './read-history.ts';
import { checkRevert, revertChanges } from './revert.ts';
import type { RevisionTimes } from './revision-times.ts';
import { readSummaries } from './summaries.ts';

interface HistoryCluster extends PageSource {
  name: string;
  access: ClusterAccess;
  bulk: BulkOperations;
  monitor: ClusterMonitor;
  previewed: PreviewedKeys;
  revisionTimes: RevisionTimes;
}

export function historyHandlers(
  cluster: ClusterLookup<HistoryCluster>,
): FeatureHandlers<`history.${string}`> {
  const knownTimes: ClusterLookup<Promise<RevisionTimes>> = (input) =>
    cluster(input).revisionTimes.ready(cluster(input).monitor);
  return {
    declared: { ...HISTORY_CALLS, ...HISTORY_STREAMS },
    calls: {
      'history.page': (input, { signal }) =>
        withTimes(readHistory(cluster(input), input, signal), knownTimes(input)),
      'history.entry': (input, { signal }) => readEntry(cluster(input), input, signal),
      'history.otherKeys': (input, { signal }) => findOtherChanges(cluster(input), input, signal),
      'history.revertKeys': (input, { signal }) =>
        cluster(input).previewed.list(cluster(input), input, signal),
      'history.summaries': (input, { signal }) =>
        readSummaries(cluster(input), input.changes, signal),
      'history.matches': (input, { signal }) => matchChanges(cluster(input), input, signal),
      'history.operation': (input, { signal }) =>
        cluster(input).bulk.readJournal(input.id, (journal) =>
          describeOperation(cluster(input), journal, input.filter, signal),
        ),
      'history.values': (input, { signal }) => {
        const { etcd, bulk } = cluster(input);
        if (input.operation === undefined) return readValues(etcd, input, signal);
        return bulk.readJournal(input.operation, (journal) =>
          journaledValues(journal, input, signal),
        );
      },
      'history.times': async (input) =>
        (await knownTimes(input)).timesOf(input.revisions, input.acceptsLater),
      'history.timeRanges': async (input) => (await knownTimes(input)).findRanges(input.revisions),
      'history.revisions': async (input) =>
        (await knownTimes(input)).revisionsAt(input.timesMs, input.acceptsLater),
    },
    streams: {
      'history.revertCheck': latest((input, sink) =>
        pausable(sink, (signal) => {
          const target = cluster(input);
          return checkRevert(target, input, target.previewed, signal, target.access);
        }),
      ),
      'history.revert': latest((input, sink) => {
        const target = cluster(input);
        const { revision, selection = [{ revision }], spans = [], checkedAt, stays } = input;
        const { prefix } = input.filter;
        const oldest = selection.reduce((min, one) => Math.min(min, one.revision), revision);
        const before = spans.reduce((min, { after }) => Math.min(min, after), oldest - 1);
        const source = { name: target.name, prefix, revision: before };
        const revertCount = selection.length > 1 ? selection.length : undefined;
        const work = { prefix, revision: checkedAt, source, reverts: revision, revertCount };
        const changes = revertChanges(target, input, target.previewed, target.access);
        return target.bulk.runChanges({ work, stays }, changes, sink);
      }),
    },
  };
}

async function withTimes(
  reading: Promise<HistoryPage>,
  times: Promise<RevisionTimes>,
): Promise<HistoryPage> {
  const [page, known] = await Promise.all([reading, times]);
  const ranges = known.findRanges(page.entries.map(({ revision }) => revision));
  for (const [i, entry] of page.entries.entries()) {
    Object.assign(entry, ranges[i] ?? { atMs: null });
  }
  // A page often ends at the first observation, which dates only the revisions after it.
  const oldest = Math.min(page.after + 1, page.upTo);
  const [reachesMs = null] = known.timesOf([oldest]);
  return reachesMs === null ? page : { ...page, reachesMs };
}
