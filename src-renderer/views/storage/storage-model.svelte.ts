import type {
  AutoCompaction,
  CompactionEffect,
  RevisionAt,
} from '../../../src-main/contract/storage/storage.ts';
import type { StorageView } from '../../../src-main/contract/storage/view.ts';
import type { ContractClient, StreamHandle } from '../../api/client.ts';
import { followNewest } from '../../api/follow.ts';
import { DefragRun } from './defrag-run.svelte.ts';
import { noSpaceAlarms, type RecoveryFacts, recoverySteps } from './recovery.ts';

const NOTHING_DONE: RecoveryFacts = {
  compactedTo: null,
  defragmented: new Set(),
  isDoneElsewhere: false,
};

/** The live storage status of a cluster, and its maintenance actions. */
export class StorageModel {
  view = $state.raw<StorageView | null>(null);
  /** The time at which `view` arrived, in Unix milliseconds on the local clock. */
  readAtMs = $state(0);
  /** The error that interrupted the updates, if any. */
  problem = $state.raw<unknown>(null);
  #recorded = $state.raw<readonly RevisionAt[]>([]);
  facts = $state.raw<RecoveryFacts>(NOTHING_DONE);
  disarming = $state(false);
  disarmError = $state.raw<unknown>(null);
  defragRun = $state.raw<DefragRun | null>(null);

  /** The revision over time. The latest status is appended, because the record lags by two seconds. */
  readonly timeline: readonly RevisionAt[] = $derived(
    this.view === null
      ? this.#recorded
      : [...this.#recorded, { atMs: this.readAtMs, revision: this.view.revision }],
  );
  readonly steps = $derived(this.view === null ? null : recoverySteps(this.view, this.facts));

  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #nowMs: () => number;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number = Date.now) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#nowMs = nowMs;
  }

  /** Subscribes to updates until `dispose`. Call it again to retry after a failure. */
  follow(): void {
    this.#stream?.close();
    const input = { clusterId: this.#clusterId };
    this.#stream = followNewest(this.#client, 'storage.follow', input, {
      onState: (view) => this.take(view),
      onEnd: (error) => {
        this.problem = error ?? new Error('the stream ended');
      },
    });
  }

  take(view: StorageView): void {
    this.view = view;
    this.readAtMs = this.#nowMs();
    this.problem = null;
    // Recovery progress applies only to the current alarm.
    if (noSpaceAlarms(view).length === 0) this.facts = NOTHING_DONE;
  }

  /** Compacts to a revision. The caller displays any error. */
  async compact(revision: number, physical: boolean): Promise<void> {
    await this.#client.call('storage.compact', {
      clusterId: this.#clusterId,
      revision,
      physical,
    });
    this.facts = { ...this.facts, compactedTo: revision };
  }

  /** Resolves once all nodes run with the new setting. The caller displays any error. */
  async setAutoCompaction(setting: AutoCompaction | null): Promise<void> {
    const input = { clusterId: this.#clusterId, setting };
    await this.#client.call('storage.setAutoCompaction', input);
  }

  /** Counts what a compaction to this revision would remove. */
  compactionEffect(revision: number, signal: AbortSignal): Promise<CompactionEffect> {
    const input = { clusterId: this.#clusterId, revision };
    return this.#client.call('storage.compactionEffect', input, { signal });
  }

  /** Reloads the revision timeline, and keeps the previous one on failure. */
  async readTimeline(): Promise<void> {
    try {
      const input = { clusterId: this.#clusterId };
      this.#recorded = await this.#client.call('storage.timeline', input);
    } catch {
      // The compaction dialog reports a time that the timeline does not cover.
    }
  }

  /** Prepares the defragmentation of all members. Call `startDefrag` after the user confirms. */
  prepareDefrag(): DefragRun {
    const run = new DefragRun(this.view?.members ?? [], (node) =>
      this.#client.call('storage.defragment', { clusterId: this.#clusterId, node }),
    );
    this.defragRun = run;
    return run;
  }

  startDefrag(): Promise<void> {
    return (
      this.defragRun?.start((memberId) => {
        const defragmented = new Set([...this.facts.defragmented, memberId]);
        this.facts = { ...this.facts, defragmented };
      }) ?? Promise.resolve()
    );
  }

  /** Records the user's confirmation that the unreachable members were defragmented. */
  markDoneElsewhere(): void {
    this.facts = { ...this.facts, isDoneElsewhere: true };
  }

  /** Disarms all NOSPACE alarms. Returns whether all of them were disarmed. */
  async disarm(): Promise<boolean> {
    if (this.view === null || this.disarming) return false;
    this.disarming = true;
    this.disarmError = null;
    try {
      for (const { memberId, type } of noSpaceAlarms(this.view)) {
        await this.#client.call('storage.disarm', { clusterId: this.#clusterId, memberId, type });
      }
      return true;
    } catch (error) {
      this.disarmError = error;
      return false;
    } finally {
      this.disarming = false;
    }
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}
