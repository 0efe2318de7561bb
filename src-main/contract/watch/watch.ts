import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, revision } from '../fields.ts';

export const WATCH_STREAMS = {
  'watch.open': {
    input: inCluster({
      key: keyBytes,
      rangeEnd: keyBytes.optional(),
      /** 0 or absent to start at the current revision. */
      startRevision: revision.optional(),
      prevValue: z.boolean().default(true),
      /** Has the server send only this event type. If absent, both are sent. */
      only: z.enum(['put', 'delete']).optional(),
      /** Sends `batch` items, which combine several responses, instead of `events`. */
      packed: z.boolean().default(false),
    }),
    output: gives<WatchItem>(),
    effect: 'read',
    needs: 'watch',
  },
} as const satisfies Calls;

export interface WatchEventView {
  type: 'put' | 'delete';
  key: Uint8Array;
  value: Uint8Array | null;
  prevValue: Uint8Array | null;
  modRevision: number;
  createRevision: number;
  version: number;
  lease: string | null;
  receivedAtMs: number;
}

export type WatchItem =
  | { kind: 'opened'; revision: number; node: string }
  /** With `isFragment`, the next item may have more events of the last revision. */
  | { kind: 'events'; events: WatchEventView[]; isFragment?: true }
  /** Packed events (see batch.ts), if the watch was opened with `packed`. */
  | { kind: 'batch'; count: number; bytes: Uint8Array }
  /** The stream was interrupted and resumes at `nextRevision`. No events are lost unless `compacted` follows. */
  | { kind: 'reconnecting'; nextRevision: number; error: string }
  | { kind: 'compacted'; compactRevision: number }
  /** The store was restored to an older state or replaced. The watch continues after this revision. */
  | { kind: 'replaced'; revision: number }
  | { kind: 'failed'; error: string };
