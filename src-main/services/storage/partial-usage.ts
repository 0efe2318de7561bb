/** Adds what a scan has found so far to its progress. */
import type { Clock } from '#base/clock.ts';
import type { SizeSample } from '#base/snapshot-reports.ts';
import type { ScanProgress } from '#contract/storage/usage.ts';
import type { StoreCopy } from '../keys/revisions/replay-policy.ts';
import type { CopyRequest } from './store-copy.ts';
import { UsageTree } from './usage-tree.ts';

/** The time between partial results. A quicker scan has none, so that the view does not flicker. */
const INTERVAL_MS = 750;
const MAX_ENTRIES = 100;
/** A sample has only a key and a size. */
const UNKNOWN = {
  value: null,
  revision: 0,
  isDeletion: false,
  isCurrent: true,
  isKeyDeleted: false,
};

interface Sources {
  clock: Clock;
  openCopy(...request: CopyRequest): Promise<StoreCopy>;
}

export class PartialUsage {
  readonly #prefix: Uint8Array;
  readonly #sources: Sources;
  readonly #push: (progress: ScanProgress) => void;
  #tree: UsageTree | null = null;
  #isSampled = false;
  #partial: ScanProgress['partial'];
  #dueAtMs: number;

  constructor(prefix: Uint8Array, sources: Sources, push: (progress: ScanProgress) => void) {
    this.#prefix = prefix;
    this.#sources = sources;
    this.#push = push;
    this.#dueAtMs = sources.clock.nowMs() + INTERVAL_MS;
  }

  /** Opens a copy, and estimates the usage from samples of its download. */
  async openCopy(...[signal, onProgress]: CopyRequest): Promise<StoreCopy> {
    const prefix = Buffer.from(this.#prefix).toString('latin1');
    const tree = new UsageTree(this.#prefix, { compactRevision: 0 });
    [this.#tree, this.#isSampled] = [tree, true];
    const onSamples = (samples: SizeSample[]): void => {
      for (const { key, bytes } of samples) {
        if (key.startsWith(prefix))
          tree.add({ ...UNKNOWN, key: Buffer.from(key, 'latin1'), bytes });
      }
    };
    try {
      return await this.#sources.openCopy(signal, onProgress, onSamples);
    } catch (error) {
      [this.#tree, this.#isSampled] = [null, false];
      throw error;
    }
  }

  /** Follows the tree that the scan fills, unless samples already cover the entire database. */
  follow(tree: UsageTree): void {
    if (!this.#isSampled) this.#tree = tree;
  }

  /** Sends the progress. Once that includes a partial result, it is large, so most updates are skipped. */
  report(progress: ScanProgress): void {
    const tree = this.#tree;
    const nowMs = this.#sources.clock.nowMs();
    if (tree === null || tree.totals.versions === 0) this.#partial = undefined;
    else if (nowMs >= this.#dueAtMs) {
      this.#dueAtMs = nowMs + INTERVAL_MS;
      this.#partial = { ...tree.outline(MAX_ENTRIES), isSampled: this.#isSampled };
    } else if (this.#partial !== undefined && progress.done < progress.total) return;
    this.#push({ ...progress, ...(this.#partial && { partial: this.#partial }) });
  }
}
