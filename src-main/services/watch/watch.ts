import type { Clock } from '#base/clock.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import { type Event, Event_EventType } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { WatchReport } from '#remote/watch/watch-types.ts';
import { toRange } from '../keys/keys.ts';
import type { WatchedLeases } from '../leases/watched-leases.ts';
import type { ItemSize, StreamSink, StreamSource } from '../session/stream.ts';
import { leaseToHex } from '../shared/ids.ts';
import { BacklogGuard } from './backlog-guard.ts';
import { WatchBatcher } from './watch-batcher.ts';

export interface OpenWatch extends StreamSource {
  requestProgress(): void;
}

export function openWatch(
  etcd: EtcdConnection,
  input: StreamParsed<'watch.open'>,
  sink: StreamSink<WatchItem>,
  nodeName: (endpoint: string) => string,
  clock: Clock,
  leases?: WatchedLeases,
): OpenWatch {
  const leaseFollower = leases?.follow(toRange(input));
  const checkpoint = () => input.progress && { checkpoint: subscription.checkpoint };
  const batcher = input.packed
    ? new WatchBatcher(clock, (count, bytes, isComplete) =>
        sink.push({ kind: 'batch', count, bytes, isComplete, ...checkpoint() }),
      )
    : null;
  const onProgress = (revision: number): void => {
    batcher?.flush();
    sink.push({ kind: 'progress', revision, ...checkpoint() });
  };
  const resumeGuard = input.skipsBacklog
    ? new BacklogGuard(etcd, {
        key: toRange(input).key,
        clock,
        getWatch: () => subscription,
        checksFirstStream: input.followsOutage === true,
        skipsBaseline: input.skipsBaseline === true,
      })
    : undefined;
  const subscription: WatchSubscription = new WatchSubscription(
    etcd,
    {
      ...toRange(input),
      startRevision: input.startRevision ?? 0,
      prevKv: input.prevValue,
      only: input.only,
      checkpoint: input.checkpoint,
      skipsBaseline: input.skipsBaseline,
      onProgress: input.progress ? onProgress : undefined,
      resumeGuard,
    },
    (report) => {
      const item = toItem(report, nodeName);
      leaseFollower?.take(item);
      if (batcher !== null && item.kind === 'events') {
        batcher.push(item.events, item.isFragment);
      } else {
        // Pending events must precede this item.
        batcher?.flush();
        sink.push(item);
      }
      resumeGuard?.onReport(report);
      if (report.kind === 'failed') sink.end();
    },
    clock,
  );
  return {
    requestProgress: () => subscription.requestProgress(),
    pause: () => subscription.pause(),
    resume: () => subscription.resume(),
    dispose() {
      batcher?.dispose();
      leaseFollower?.dispose();
      resumeGuard?.dispose();
      subscription.dispose();
    },
  };
}

export function sizeOfWatchItem(item: WatchItem): ItemSize {
  if (item.kind === 'batch') return { count: item.count, bytes: item.bytes.length };
  if (item.kind !== 'events') return { count: 1, bytes: 0 };
  let bytes = 0;
  for (const event of item.events) {
    bytes += event.key.length + (event.value?.length ?? 0) + (event.prevValue?.length ?? 0);
  }
  return { count: item.events.length, bytes };
}

function toItem(report: WatchReport, nodeName: (endpoint: string) => string): WatchItem {
  switch (report.kind) {
    case 'opened': {
      const { revision, endpoint, isUnchecked } = report;
      return {
        kind: 'opened',
        revision,
        node: nodeName(endpoint),
        ...(isUnchecked && { isUnchecked }),
      };
    }
    case 'events': {
      const now = Date.now();
      const events = report.events.map((event) => toEventView(event, now));
      return report.isFragment
        ? { kind: 'events', events, isFragment: true }
        : { kind: 'events', events };
    }
    case 'reconnecting':
      return {
        kind: 'reconnecting',
        nextRevision: report.nextRevision,
        error: report.error.message,
      };
    case 'failed':
      return { kind: 'failed', error: report.error };
    default:
      return report;
  }
}

function toEventView(event: Event, receivedAtMs: number): WatchEventView {
  const { kv, prevKv } = event;
  const isPut = event.type === Event_EventType.PUT;
  const prevLease = isPut ? null : leaseToHex(prevKv?.lease ?? 0n);
  return {
    type: isPut ? 'put' : 'delete',
    key: kv?.key ?? new Uint8Array(),
    value: isPut ? (kv?.value ?? null) : null,
    prevValue: prevKv?.value ?? null,
    modRevision: kv?.modRevision ?? 0,
    createRevision: kv?.createRevision ?? 0,
    version: kv?.version ?? 0,
    lease: leaseToHex(kv?.lease ?? 0n),
    ...(prevLease !== null && { prevLease }),
    receivedAtMs,
  };
}
