import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { AutoCompaction, CompactionEffect, RevisionAt } from '#contract/storage/storage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { DefragRun } from './defrag/defrag-run.svelte.ts';
import { noSpaceAlarms, type RecoveryFacts, recoverySteps } from './recovery.ts';
import { outlookOf } from './usage/outlook.ts';
import { UsageModel } from './usage/usage-model.svelte.ts';

const NOTHING_DONE: RecoveryFacts = {
  compactedTo: null,
  defragmented: new Set(),
  isDoneElsewhere: false,
  isUsageKnown: false,
};

/** The live storage status of a cluster, and its maintenance actions. */
export class StorageModel {
  readonly #task = new Task<'storage.follow'>();
  view = $state.raw<StorageView | null>(null);
  /** The time at which `view` arrived, in Unix milliseconds on the local clock. */
  readAtMs = $state(0);
  /** The error that interrupted the updates, if any. */
  readonly problem = $derived(this.#task.error);
  #recorded = $state.raw<readonly RevisionAt[]>([]);
  facts = $state.raw<RecoveryFacts>(NOTHING_DONE);
  readonly disarming = new Call();
  readonly #timelineCall = new Call();
  defragRun = $state.raw<DefragRun | null>(null);
  readonly usage: UsageModel;
  /** When this view first saw the current NOSPACE alarm; infinite without one. */
  #alarmedAtMs = $state(Number.POSITIVE_INFINITY);

  /** The revision over time. The latest status is appended, because the record lags by two seconds. */
  readonly timeline: readonly RevisionAt[] = $derived(
    this.view === null
      ? this.#recorded
      : [...this.#recorded, { atMs: this.readAtMs, revision: this.view.revision }],
  );
  /** What compaction would achieve; null without an up-to-date scan. */
  readonly outlook = $derived.by(() => {
    const { summary, isOwnScan } = this.usage;
    return summary && this.view && outlookOf(summary.scan, this.view, isOwnScan);
  });
  readonly steps = $derived.by(() => {
    const scannedAtMs = this.usage.summary?.scan.atMs ?? Number.NEGATIVE_INFINITY;
    const isScanned = this.outlook !== null || scannedAtMs >= this.#alarmedAtMs;
    const isUsageKnown = this.facts.isUsageKnown || isScanned;
    return this.view && recoverySteps(this.view, { ...this.facts, isUsageKnown });
  });

  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #nowMs: () => number;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number = Date.now) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#nowMs = nowMs;
    this.usage = new UsageModel(client, clusterId);
  }

  /** Subscribes to updates until `dispose`. Call it again to retry after a failure. */
  follow(): void {
    const input = { clusterId: this.#clusterId };
    this.#task.follow(this.#client, 'storage.follow', input, {
      onLatest: (view) => this.take(view),
    });
  }

  take(view: StorageView): void {
    this.view = view;
    this.readAtMs = this.#nowMs();
    // Recovery progress applies only to the current alarm.
    const isAlarmed = noSpaceAlarms(view).length > 0;
    if (!isAlarmed) this.facts = NOTHING_DONE;
    this.#alarmedAtMs = isAlarmed
      ? Math.min(this.#alarmedAtMs, view.atMs)
      : Number.POSITIVE_INFINITY;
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

  /** Resolves once all nodes run with the new quota. The caller displays any error. */
  async raiseQuota(quotaBytes: number): Promise<void> {
    await this.#client.call('storage.raiseQuota', { clusterId: this.#clusterId, quotaBytes });
  }

  /** Counts what a compaction to this revision would remove. */
  compactionEffect(revision: number, signal: AbortSignal): Promise<CompactionEffect> {
    const input = { clusterId: this.#clusterId, revision };
    return this.#client.call('storage.compactionEffect', input, { signal });
  }

  /** Reloads the revision timeline, and keeps the previous one on failure. */
  async readTimeline(): Promise<void> {
    const input = { clusterId: this.#clusterId };
    const result = await this.#timelineCall.read(() =>
      this.#client.call('storage.timeline', input),
    );
    // The compaction dialog reports a time that the timeline does not cover.
    if (result.ok) this.#recorded = result.value;
  }

  /** Prepares the defragmentation of all members. Call `startDefrag` after the user confirms. */
  prepareDefrag(): DefragRun {
    const clusterId = this.#clusterId;
    const run = new DefragRun(
      clusterId,
      this.view?.members ?? [],
      (node, insist) => this.#client.call('storage.defragment', { clusterId, node, insist }),
      async () =>
        (await this.#client.call('diagnosis.run', { clusterId, depth: 'progress' })).nodes,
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

  skipScan(): void {
    this.facts = { ...this.facts, isUsageKnown: true };
  }

  /** Records the user's confirmation that the unreachable members were defragmented. */
  markDoneElsewhere(): void {
    this.facts = { ...this.facts, isDoneElsewhere: true };
  }

  /** Disarms all NOSPACE alarms. Returns whether all of them were disarmed. */
  async disarm(): Promise<boolean> {
    if (this.view === null) return false;
    const clusterId = this.#clusterId;
    const alarms = noSpaceAlarms(this.view);
    const requiresAll = !this.facts.isDoneElsewhere;
    const result = await this.disarming.write({ action: 'storage.disarm', clusterId }, async () => {
      for (const { memberId, type } of alarms) {
        await this.#client.call('storage.disarm', { clusterId, memberId, type, requiresAll });
      }
    });
    return result.ok;
  }

  dispose(): void {
    this.usage.dispose();
    this.#task.cancel();
  }
}
