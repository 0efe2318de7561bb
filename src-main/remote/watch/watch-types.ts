import type { WatchCheckpoint } from '#contract/watch/watch.ts';
import type { Event } from '#proto/etcd/kv.ts';
import type { RemoteError } from '../errors.ts';

export interface WatchOptions {
  key: Buffer;
  /** As in etcd's RangeRequest. It is empty for a single key. */
  rangeEnd: Buffer;
  /** 0 starts at the current revision. */
  startRevision: number;
  prevKv: boolean;
  /** A server-side filter for the event type. The default is both types. */
  only?: 'put' | 'delete' | undefined;
  /** The last checkpoint of a watch that this one continues. It is compared with the cluster before any event. */
  checkpoint?: WatchCheckpoint | undefined;
  /** Saves two reads when the watch opens. A restore is then detected only by the revision and the last event. */
  skipsBaseline?: boolean | undefined;
  /** Called when the watch advances without an event. All events up to this revision have been reported. */
  onProgress?: ((revision: number) => void) | undefined;
  /** Decides where a stream resumes, because the replay after an outage can exhaust the server's memory. */
  resumeGuard?: ResumeGuard | undefined;
  /** For a watch that ends at a revision or at its first gap. `onProgress` then reports only that revision. */
  catchUp?: CatchUpGoal;
}

export interface CatchUpGoal {
  revision: number;
  /** A server that ignores progress requests has stopped sending, which does not prove that it has sent everything. */
  onQuiet(): void;
}

export interface ResumeGuard {
  /** By default, only the streams after an interruption are checked. */
  checksFirstStream?: boolean;
  /**
   * Resolves with `from`, or with a later revision to skip to. A member has just responded, with the revision `reported`.
   * A rejection counts as a failed attempt to connect.
   */
  check(from: number, reported: number, signal: AbortSignal): Promise<number>;
}

export type WatchReport =
  /**
   * The stream is open. Events from `nextRevision` on follow. With `isUnchecked`, it continues an earlier stream, and
   * nothing shows whether the cluster was restored in between.
   */
  | { kind: 'opened'; revision: number; nextRevision: number; endpoint: string; isUnchecked?: true }
  /** Events arrive in revision order, each exactly once. After a fragment, the last revision may have more events. */
  | { kind: 'events'; events: Event[]; isFragment: boolean }
  | { kind: 'reconnecting'; nextRevision: number; error: RemoteError }
  /** Events before this revision are lost. The watch resumes at this revision, which old servers may send incompletely. */
  | { kind: 'compacted'; compactRevision: number; mayLackDeletions?: true }
  /**
   * The cluster was restored or replaced: its ID differs, or its history contradicts what the watch has seen. The watch
   * resumes after this revision, and earlier events are unknown.
   */
  | { kind: 'replaced'; revision: number }
  /** The resume guard has skipped the events up to this revision. The checkpoint is from before them. */
  | { kind: 'skipped'; revision: number; checkpoint: WatchCheckpoint | undefined }
  /** The watch has ended. `cause` is absent if the server cancelled it. */
  | { kind: 'failed'; error: string; cause?: unknown };
