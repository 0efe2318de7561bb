import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { Backoff, classifyError, pause } from '#remote/retry-policy.ts';
import { toRange } from '../keys/keys.ts';
import { estimateReplay, refusalOf } from '../keys/revisions/replay-guard.ts';
import { replayPolicy } from '../keys/revisions/replay-policy.ts';
import type { StreamSink } from '../session/stream.ts';
import type { OpenWatch } from './watch.ts';

/** Calls `open`, unless the replay is expensive and the request's policy refuses it. The stream then ends with Expensive. */
export function openGuarded(
  etcd: EtcdConnection,
  input: StreamParsed<'watch.open'>,
  sink: StreamSink<WatchItem>,
  clock: Clock,
  open: () => OpenWatch,
): OpenWatch {
  const { startRevision: from = 0 } = input;
  if (from === 0 || !replayPolicy(input).refuses) return open();
  const controller = new AbortController();
  const { signal } = controller;
  let watch: OpenWatch | undefined;
  let isPaused = false;
  const start = async (): Promise<void> => {
    const backoff = new Backoff('stream', clock);
    while (!signal.aborted) {
      try {
        const cost = await estimateReplay(etcd, { key: toRange(input).key, from }, { signal });
        if (cost !== null) return sink.end(refusalOf(cost));
        break;
      } catch (error) {
        // The watch is rejected for the same reason, and reports that as an item.
        if (signal.aborted || classifyError(error) === 'rejected') break;
        sink.push({ kind: 'reconnecting', nextRevision: from, error: errorMessage(error) });
        await pause(backoff.fail(), clock, signal);
      }
    }
    if (signal.aborted) return;
    watch = open();
    if (isPaused) watch.pause?.();
  };
  start().catch((error: unknown) => sink.end(error));
  return {
    requestProgress: () => watch?.requestProgress(),
    pause() {
      isPaused = true;
      watch?.pause?.();
    },
    resume() {
      isPaused = false;
      watch?.resume?.();
    },
    dispose() {
      controller.abort();
      watch?.dispose();
    },
  };
}
