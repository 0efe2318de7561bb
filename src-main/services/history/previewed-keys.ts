import { summaryOf } from '#common/values/summary.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { KeyChange, RevertedKey } from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import { failure } from '../shared/errors.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { HistorySource } from './events.ts';
import type { UsableLeases } from './usable-leases.ts';

/** Frees the keys of a preview that is never run. A later run reads the history again. */
const KEEP_MS = 30 * 60_000;
const CONCURRENT_SUMMARIES = 20;

export type ChangedKey = Pick<KeyChange, 'key' | 'revision'> & Partial<KeyChange>;
export type PlannedKey = Omit<RevertedKey, 'summary'>;

export interface RevertPlan {
  /** In the order of their keys. The changes of one key are newest first. */
  changes: readonly ChangedKey[];
  /** Remembers which leases existed, so that an expiry after the preview skips one key instead of failing the run. */
  leases: UsableLeases;
}

type FinishedPlan = RevertPlan & { keys: readonly PlannedKey[] };

interface Preview {
  clusterId: string;
  revision: number;
  checkedAt: number;
  digest: string;
}

/** Keeps the last previewed revert for its list and its run, because finding the keys again can take a list of all keys. */
export class PreviewedKeys {
  #last: { id: string; plan: FinishedPlan; timer: NodeJS.Timeout } | null = null;

  keep(preview: Preview, plan: FinishedPlan): void {
    this.#clear();
    const timer = setTimeout(() => this.#clear(), KEEP_MS).unref();
    this.#last = { id: idOf(preview), plan, timer };
  }

  /** Returns the plan once. Returns null if it has expired, or if another preview has replaced it. */
  take(preview: Preview): RevertPlan | null {
    const plan = this.#find(preview);
    if (plan !== null) this.#clear();
    return plan;
  }

  /** Throws FailedPrecondition if the preview is no longer kept, and Compacted. */
  async list(
    { etcd, values }: HistorySource,
    { offset, limit, ...preview }: CallParsed<'history.revertKeys'>,
    signal: AbortSignal,
  ): Promise<RevertedKey[]> {
    const keys = this.#find(preview)?.keys.slice(offset, offset + limit);
    if (keys === undefined) throw failure('FailedPrecondition', historyMessage('previewOutdated'));
    return mapInParallel(keys, CONCURRENT_SUMMARIES, async (planned) => {
      if (planned.verdict !== 'restore') return { ...planned, summary: null };
      const key = Buffer.from(planned.key);
      const read = async (revision: number) =>
        (await etcd.range({ key, revision }, { signal })).kvs[0]?.value ?? null;
      const [before, after] = await Promise.all([
        read(preview.checkedAt),
        read(planned.revision - 1),
      ]);
      return { ...planned, summary: await summaryOf(values, key, { before, after }) };
    });
  }

  #find(preview: Preview): FinishedPlan | null {
    return this.#last?.id === idOf(preview) ? this.#last.plan : null;
  }

  #clear(): void {
    clearTimeout(this.#last?.timer);
    this.#last = null;
  }
}

function idOf({ clusterId, revision, checkedAt, digest }: Preview): string {
  return [clusterId, revision, checkedAt, digest].join();
}
