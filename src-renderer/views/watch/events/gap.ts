import { EventBatch, packEvents } from '#contract/watch/batch.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';

/**
 * A range of revisions that a watch missed. A gap is stored among the events to keep its position, encoded as an event
 * with an empty key, which etcd does not allow.
 */
export interface Gap {
  /** The first missing revision, or 0 if the store was replaced and the range is unknown. */
  from: number;
  /** The last missing revision. */
  to: number;
}

const NONE = new Uint8Array();

export function gapBatch({ from, to }: Gap, receivedAtMs: number): EventBatch {
  const row: WatchEventView = {
    type: 'delete',
    key: NONE,
    value: null,
    prevValue: null,
    modRevision: to,
    createRevision: from,
    version: 0,
    lease: null,
    receivedAtMs,
  };
  return new EventBatch(packEvents([row]));
}

export function isGapAt(batch: EventBatch, index: number): boolean {
  return batch.key(index).length === 0;
}

/** Returns the gap that this row encodes, or null for a real event. */
export function gapOf(event: WatchEventView): Gap | null {
  return event.key.length > 0 ? null : { from: event.createRevision, to: event.modRevision };
}
