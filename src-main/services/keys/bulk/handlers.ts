import { maskedSummaryOf } from '#common/values/summary-sizes.ts';
import type { IfExpensive } from '#contract/history/replay.ts';
import { KEY_BULK_CALLS, KEY_BULK_STREAMS } from '#contract/keys/bulk.ts';
import { KEY_OPERATION_CALLS, KEY_OPERATION_STREAMS } from '#contract/keys/operations.ts';
import { KEY_TRANSFER_CALLS, KEY_TRANSFER_STREAMS } from '#contract/keys/transfer.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../../session/feature-handlers.ts';
import { latest, queue } from '../../session/stream.ts';
import type { ValueDecoder } from '../../values/value-decoder.ts';
import { type OpenCopy, type ReplayPolicy, replayPolicy } from '../revisions/replay-policy.ts';
import type { KeySource } from '../stale-reads.ts';
import type { BulkOperations } from './bulk-operations.ts';
import { openExport, sizeOfExport } from './key-export.ts';

const DECLARED = {
  ...KEY_BULK_CALLS,
  ...KEY_BULK_STREAMS,
  ...KEY_OPERATION_CALLS,
  ...KEY_OPERATION_STREAMS,
  ...KEY_TRANSFER_CALLS,
  ...KEY_TRANSFER_STREAMS,
};

export function bulkHandlers(
  cluster: ClusterLookup<{
    bulk: BulkOperations;
    values: ValueDecoder;
    storage: { openCopy: OpenCopy };
  }>,
  connection: ClusterLookup<KeySource & { values: ValueDecoder }>,
): FeatureHandlers<keyof typeof DECLARED> {
  const undoPolicy = (input: {
    clusterId: string;
    id: string;
    ifExpensive?: IfExpensive | undefined;
  }): ReplayPolicy => {
    const { bulk, storage } = cluster(input);
    return replayPolicy(input, bulk.downloads.track(input.id, storage));
  };
  return {
    declared: DECLARED,
    calls: {
      'keys.importOpen': (input, { sessionEnded }) => ({
        id: cluster(input).bulk.imports.open(input, sessionEnded),
      }),
      'keys.importChunk': (input) => done(cluster(input).bulk.imports.add(input.id, input.bytes)),
      'keys.importSummaries': async (input) => {
        const { bulk, values } = cluster(input);
        const changes = await bulk.imports.readDeferred(input.id, input.keys);
        const summaries = await values.summarizeAll(
          changes.flatMap((one) => (one && !one.isSecret ? one : [])),
        );
        return changes.map(
          (one) => (one?.isSecret ? maskedSummaryOf(one) : one && summaries.shift()) ?? null,
        );
      },
      'keys.importValues': async (input) => {
        const [change] = await cluster(input).bulk.imports.readDeferred(input.id, [input.key]);
        if (change === undefined) return null;
        return { before: change.before, after: change.after, isSecret: change.isSecret };
      },
      'keys.importClose': (input) => done(cluster(input).bulk.imports.close(input.id)),
      'keys.bulkCancel': (input) => done(cluster(input).bulk.cancel(input.id)),
      'keys.undoCheck': (input, { signal }) =>
        cluster(input).bulk.checkUndo(input.id, signal, undoPolicy(input), input),
      'keys.forget': (input) => done(cluster(input).bulk.dismiss(input.id)),
    },
    streams: {
      'keys.export': queue(sizeOfExport, ({ clusterId, ...input }, sink) =>
        openExport(connection({ clusterId }), input, sink),
      ),
      'keys.importCheck': latest(({ clusterId, ...input }, sink) =>
        cluster({ clusterId }).bulk.checkImport(input, sink),
      ),
      'keys.importRun': latest(({ clusterId, ...input }, sink) =>
        cluster({ clusterId }).bulk.runImport(input, sink),
      ),
      'keys.bulkCheck': latest(({ clusterId, ...input }, sink) =>
        cluster({ clusterId }).bulk.check(input, sink),
      ),
      'keys.bulkRun': latest(({ clusterId, ...input }, sink) =>
        cluster({ clusterId }).bulk.run(input, sink),
      ),
      'keys.bulkUndo': latest((input, sink) =>
        cluster(input).bulk.undo(input, sink, undoPolicy(input)),
      ),
      'keys.undoDownload': latest((input, sink) =>
        cluster(input).bulk.downloads.follow(input.id, sink),
      ),
      'keys.resume': latest((input, sink) =>
        cluster(input).bulk.resume(input, sink, undoPolicy(input)),
      ),
      'keys.operations': latest((input, sink) => cluster(input).bulk.follow(sink)),
      'keys.skipped': queue(
        (page) => ({ count: page.length, bytes: 0 }),
        ({ clusterId, id }, sink) => cluster({ clusterId }).bulk.skippedKeys(id, sink),
      ),
    },
  };
}
