import type { AppCommand } from '#contract/app/app.ts';
import { SNAPSHOT_CALLS, SNAPSHOT_STREAMS } from '#contract/snapshots/snapshots.ts';
import { done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { latest } from '../session/stream.ts';
import type { OpenedSnapshots } from './opened-snapshots.ts';

export function snapshotHandlers(
  snapshots: OpenedSnapshots,
  window: { commands: { send(command: AppCommand): void }; showWindow(): void },
): FeatureHandlers<`snapshots.${string}`> {
  const open: OpenedSnapshots['open'] = async (input, signal, onProgress) => {
    const cluster = await snapshots.open(input, signal, onProgress);
    if (input.show) {
      window.commands.send({ name: 'showSnapshot', clusterId: cluster.id });
      window.showWindow();
    }
    return cluster;
  };
  return {
    declared: { ...SNAPSHOT_CALLS, ...SNAPSHOT_STREAMS },
    calls: {
      'snapshots.open': (input, { signal }) => open(input, signal),
      'snapshots.reopen': (_, { signal }) => snapshots.reopen(signal),
      'snapshots.close': ({ clusterId }) => done(snapshots.close(clusterId)),
      'snapshots.upload': async ({ id, bytes }, { sessionEnded }) => ({
        id: await snapshots.uploads.append(id, bytes, sessionEnded),
      }),
      'snapshots.cancelUpload': ({ id }) => done(snapshots.uploads.discard(id)),
    },
    streams: {
      'snapshots.load': latest((input, sink) => {
        const controller = new AbortController();
        open(input, controller.signal, (progress) => sink.push(progress)).then(
          (cluster) => {
            sink.push({ phase: 'opened', cluster });
            sink.end();
          },
          (error: unknown) => sink.end(error),
        );
        return { dispose: () => controller.abort() };
      }),
    },
  };
}
