import { EventBatch, packEvents } from '#contract/watch/batch.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';

/**
 * A range of revisions that a watch missed. A gap is stored among the events to keep its position, encoded as an event
 * with an empty key, which etcd does not allow.
 */
export interface Gap {
  /** The first missing revision, or 0 if it is unknown because the store was replaced or the watch started late. */
  from: number;
  /** The last missing revision. */
  to: number;
  /** The revisions were too expensive to replay, and the store may still have them. */
  isSkipped?: true;
  /** The time during which the watch waited to start, in Unix milliseconds. */
  idle?: { fromMs: number; toMs: number };
}

const NONE = new Uint8Array();
/** The kinds of gap, as the `version` of its row encodes them. */
const KINDS = { lost: 0, skipped: 1, idle: 2 } as const;

export function gapBatch({ from, to, isSkipped, idle }: Gap, receivedAtMs: number): EventBatch {
  const row: WatchEventView = {
    type: 'delete',
    key: NONE,
    value: null,
    prevValue: null,
    modRevision: to,
    createRevision: from,
    version: isSkipped ? KINDS.skipped : KINDS.lost,
    lease: null,
    receivedAtMs,
    ...(idle && { version: KINDS.idle, createRevision: idle.fromMs, receivedAtMs: idle.toMs }),
  };
  return new EventBatch(packEvents([row]));
}

export function isGapAt(batch: EventBatch, index: number): boolean {
  return batch.key(index).length === 0;
}

/** Returns the gap that this row encodes, or null for a real event. */
export function gapOf(event: WatchEventView): Gap | null {
  if (event.key.length > 0) return null;
  if (event.version === KINDS.idle) {
    return {
      from: 0,
      to: event.modRevision,
      idle: { fromMs: event.createRevision, toMs: event.receivedAtMs },
    };
  }
  const gap = { from: event.createRevision, to: event.modRevision };
  return event.version === KINDS.lost ? gap : { ...gap, isSkipped: true };
}
