/** What a request allows if its replay of the history could exhaust etcd's memory. Its handler resolves this once. */
import type { IfExpensive } from '#contract/history/replay.ts';
import type { EtcdConnection } from '#remote/connection.ts';

/** A private, read-only copy of a store, with its history. */
export interface StoreCopy {
  etcd: EtcdConnection;
  close(): Promise<void>;
}

export type OpenCopy = (
  signal: AbortSignal,
  onProgress?: (bytes: number, totalBytes: number) => void,
) => Promise<StoreCopy>;

/** The empty policy replays on the server at any cost. */
export interface ReplayPolicy {
  /** Reads a copy instead of the server, if the copy can be opened. */
  openCopy?: OpenCopy | undefined;
  /** Fails with Expensive instead of replaying on the server. */
  refuses?: boolean;
  /** A job that can do without the replay continues after that refusal. */
  skips?: boolean;
  /** Does not resume after a lost connection. The replay may have killed the member, and could kill the others too. */
  stopsIfCut?: boolean;
}

/** Omit `storage` for a job that a copy cannot serve, or that is too small to be worth one. */
export function replayPolicy(
  { ifExpensive = 'once' }: { ifExpensive?: IfExpensive | undefined },
  storage?: { openCopy: OpenCopy },
): ReplayPolicy {
  const mayCopy = storage !== undefined && ifExpensive !== 'refuse' && ifExpensive !== 'skip';
  return {
    openCopy: mayCopy ? (...request) => storage.openCopy(...request) : undefined,
    refuses: ifExpensive !== 'once',
    skips: ifExpensive === 'skip',
    stopsIfCut: true,
  };
}
