import type { Disposable } from '#base/disposable.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { RevertedKey, RevertVerdict } from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import type { UsableLeases } from '../keys/usable-leases.ts';
import { failure } from '../shared/errors.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { HistorySource } from './events.ts';
import type { LaterDeletions } from './later-deletions.ts';
import type { ChangedKey } from './versions.ts';

/** Frees the keys of a preview, which stay listed after its run. A later run reads the history again. */
const KEEP_MS = 30 * 60_000;
const CONCURRENT_SUMMARIES = 20;

export type PlannedKey = Omit<RevertedKey, 'summary' | 'ifOverwritten'> & {
  ifOverwritten: RevertVerdict | null;
};

export interface RevertPlan {
  /** In the order of their keys. The changes of one key are newest first. */
  changes: readonly ChangedKey[];
  /** Remembers which leases existed, so that an expiry after the preview skips one key instead of failing the run. */
  leases: UsableLeases;
  laterDeletions: LaterDeletions;
}

interface KeptPreview {
  id: string;
  /** Null once a run has taken it. */
  plan: RevertPlan | null;
  /** Those that have changed again come first. */
  keys: readonly PlannedKey[];
}

interface Preview {
  clusterId: string;
  revision: number;
  checkedAt: number;
  digest: string;
}

/** Keeps a cluster's last previewed revert for its list and its run, because finding the keys again can take a list of all keys. */
export class PreviewedKeys implements Disposable {
  #last: KeptPreview | null = null;
  #timer: NodeJS.Timeout | undefined;

  keep(preview: Preview, plan: RevertPlan, keys: readonly PlannedKey[]): void {
    this.dispose();
    this.#timer = setTimeout(() => this.dispose(), KEEP_MS).unref();
    const rank = ({ ifOverwritten }: PlannedKey) => (ifOverwritten === null ? 1 : 0);
    this.#last = { id: idOf(preview), plan, keys: keys.toSorted((a, b) => rank(a) - rank(b)) };
  }

  /** Returns the plan once. Returns null if it has expired, or if another preview has replaced it. */
  take(preview: Preview): RevertPlan | null {
    if (this.#last?.id !== idOf(preview)) return null;
    const { plan } = this.#last;
    this.#last.plan = null;
    return plan;
  }

  /** Throws FailedPrecondition if the preview is no longer kept, and Compacted. */
  async list(
    { etcd, values }: HistorySource,
    { offset, limit, verdicts, ...preview }: CallParsed<'history.revertKeys'>,
    signal: AbortSignal,
  ): Promise<RevertedKey[]> {
    if (this.#last?.id !== idOf(preview))
      throw failure('FailedPrecondition', historyMessage('previewOutdated'));
    const { keys } = this.#last;
    const wanted = verdicts ? keys.filter(({ verdict }) => verdicts.includes(verdict)) : keys;
    const page = wanted.slice(offset, offset + limit);
    return mapInParallel(page, CONCURRENT_SUMMARIES, async ({ ifOverwritten, ...planned }) => {
      const offer = ifOverwritten === null ? null : { ifOverwritten };
      const isWritable = offer?.ifOverwritten === 'restore' || offer?.ifOverwritten === 'delete';
      if (planned.verdict !== 'restore' && !isWritable) {
        const unwritten = planned.verdict === 'skipped' && { revision: 0, losesLease: false };
        return { ...planned, ...unwritten, ...offer, summary: null };
      }
      const key = Buffer.from(planned.key);
      const read = async (revision: number) =>
        (await etcd.range({ key, revision }, { signal })).kvs[0]?.value ?? null;
      const [before, after] = await Promise.all([
        read(preview.checkedAt),
        read(planned.revision - 1),
      ]);
      const { summaryOf } = await import('#common/values/summary.ts');
      return { ...planned, ...offer, summary: await summaryOf(values, key, { before, after }) };
    });
  }

  dispose(): void {
    clearTimeout(this.#timer);
    this.#last = null;
  }
}

function idOf({ clusterId, revision, checkedAt, digest }: Preview): string {
  return [clusterId, revision, checkedAt, digest].join();
}
