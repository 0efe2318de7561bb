import { type RevisionAt, STORAGE_CALLS, STORAGE_STREAMS } from '#contract/storage/storage.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { pausable } from '../session/pausable.ts';
import { latest, queue, sizeOfSmall } from '../session/stream.ts';
import { isCompactedByKubernetes } from './kubernetes-compaction.ts';
import { planReclaim, reclaim } from './reclaim.ts';
import { openSnapshot, sizeOfSnapshotItem } from './snapshot-download.ts';
import type { StorageInspector } from './storage.ts';
import { compactionEffect, compareHashes } from './storage-checks.ts';

export function storageHandlers(
  cluster: ClusterLookup<{
    etcd: EtcdConnection;
    monitor: ClusterMonitor;
    storage: StorageInspector;
    revisionTimes: { timeline(sinceStart?: boolean): RevisionAt[] };
  }>,
): FeatureHandlers<`storage.${string}`> {
  return {
    declared: { ...STORAGE_CALLS, ...STORAGE_STREAMS },
    calls: {
      'storage.compact': (input) => cluster(input).storage.compact(input),
      'storage.defragment': (input) => cluster(input).storage.defragment(input),
      'storage.setAutoCompaction': (input) => done(cluster(input).storage.setAutoCompaction(input)),
      'storage.raiseQuota': (input) => done(cluster(input).storage.raiseQuota(input.quotaBytes)),
      'storage.disarm': (input, { signal }) => cluster(input).storage.disarm(input, signal),
      'storage.reclaimPlan': async (input) => {
        const { storage, etcd } = cluster(input);
        const plan = await planReclaim(storage, input.requiresAll, input.acceptsDenial);
        const isCompacted =
          plan.denial === undefined && (await isCompactedByKubernetes(etcd, plan.compactRevision));
        return isCompacted ? { ...plan, isCompactedByKubernetes: true } : plan;
      },
      'storage.compactionEffect': (input, context) =>
        compactionEffect(cluster(input).etcd, cluster(input).storage, input, context),
      'storage.timeline': (input) => cluster(input).revisionTimes.timeline(input.sinceStart),
      'storage.samples': (input) => cluster(input).storage.samples.after(input.afterMs),
      'storage.keyCount': (input) => cluster(input).monitor.keys.read(),
      'storage.usagePlan': (input, { signal }) =>
        cluster(input).storage.usage.plan(input.prefix, signal),
      'storage.usage': (input) => cluster(input).storage.usage.report(input),
      'storage.hashes': (input, context) => compareHashes(cluster(input), context),
    },
    streams: {
      'storage.follow': latest((input, sink) => cluster(input).storage.follow(sink)),
      'storage.scanUsage': latest((input, sink) => cluster(input).storage.usage.open(input, sink)),
      'storage.sampleWrites': latest((input, sink) => {
        const { writes } = cluster(input).storage;
        return pausable(sink, (signal) => writes.sample(input.durationMs, signal));
      }),
      'storage.reclaim': queue(sizeOfSmall, (input, sink) => {
        const { storage } = cluster(input);
        return pausable(sink, () => reclaim(storage, input));
      }),
      'storage.snapshot': queue(sizeOfSnapshotItem, ({ clusterId, node, ...checks }, sink) =>
        openSnapshot(cluster({ clusterId }), node, sink, checks),
      ),
    },
  };
}
