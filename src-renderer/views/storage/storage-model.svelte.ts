import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type {
  AlarmType,
  AutoCompaction,
  CompactionEffect,
  Disarmed,
  RevisionAt,
} from '#contract/storage/storage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { DefragRun } from './defrag/defrag-run.svelte.ts';
import { UsageModel } from './usage/usage-model.svelte.ts';
import { WriteModel } from './writes/write-model.svelte.ts';

/** The live storage status of a cluster, and its maintenance actions. */
export class StorageModel extends ClusterModel {
  readonly #task = new Task<'storage.follow'>();
  view = $state.raw<StorageView | null>(null);
  /** The time at which `view` arrived, in Unix milliseconds on the local clock. */
  readAtMs = $state(0);
  /** The error that interrupted the updates, if any. */
  readonly problem = $derived(this.#task.error);
  #recorded = $state.raw<readonly RevisionAt[]>([]);
  readonly disarming: Record<AlarmType, Call> = { NOSPACE: new Call(), CORRUPT: new Call() };
  readonly #timelineCall = new Call();
  defragRun = $state.raw<DefragRun | null>(null);
  readonly usage: UsageModel;
  readonly writes: WriteModel;

  /** The revision over time. The latest status is appended, because the record lags by two seconds. */
  readonly timeline: readonly RevisionAt[] = $derived(
    this.view === null
      ? this.#recorded
      : [...this.#recorded, { atMs: this.readAtMs, revision: this.view.revision }],
  );

  readonly #nowMs: () => number;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number = Date.now) {
    super(client, clusterId);
    this.#nowMs = nowMs;
    this.usage = new UsageModel(client, clusterId);
    this.writes = new WriteModel(client, clusterId);
  }

  /** Subscribes to updates until `dispose`. Call it again to retry after a failure. */
  followStorage(): void {
    const input = { clusterId: this.clusterId };
    this.#task.follow(this.client, 'storage.follow', input, {
      onLatest: (view) => {
        this.view = view;
        this.readAtMs = this.#nowMs();
      },
    });
  }

  /** Returns the compacted revision, which is earlier if etcd would lose keys. The caller displays any error. */
  async compact(revision: number, physical: boolean): Promise<number> {
    const input = { clusterId: this.clusterId, revision, physical };
    const compacted = await this.client.call('storage.compact', input);
    this.usage.invalidate();
    return compacted.revision;
  }

  /** Resolves once all nodes run with the new setting. The caller displays any error. */
  async setAutoCompaction(setting: AutoCompaction | null): Promise<void> {
    const input = { clusterId: this.clusterId, setting };
    await this.client.call('storage.setAutoCompaction', input);
  }

  /** Resolves once all nodes run with the new quota. The caller displays any error. */
  async raiseQuota(quotaBytes: number): Promise<void> {
    await this.client.call('storage.raiseQuota', { clusterId: this.clusterId, quotaBytes });
  }

  /** Counts what a compaction to this revision would remove. */
  compactionEffect(revision: number, signal: AbortSignal): Promise<CompactionEffect> {
    const input = { clusterId: this.clusterId, revision };
    return this.client.call('storage.compactionEffect', input, { signal });
  }

  /** Reloads the revision timeline, and keeps the previous one on failure. */
  async readTimeline(): Promise<void> {
    const input = { clusterId: this.clusterId };
    const result = await this.#timelineCall.read(() => this.client.call('storage.timeline', input));
    // The dialogs report a time that the timeline does not cover.
    if (result.ok) this.#recorded = result.value;
  }

  /** Prepares the defragmentation of all members. Call `startDefrag` after the user confirms. */
  prepareDefrag(): DefragRun {
    const { clusterId } = this;
    const run = new DefragRun(
      clusterId,
      this.view?.members ?? [],
      (node, insist) =>
        this.client.call('storage.defragment', {
          clusterId,
          node,
          insist,
          requiresEqualData: true,
        }),
      async () => (await this.client.call('diagnosis.run', { clusterId, depth: 'progress' })).nodes,
    );
    this.defragRun = run;
    return run;
  }

  async startDefrag(): Promise<void> {
    await this.defragRun?.start(() => this.usage.invalidate());
  }

  /** Returns null if it failed. With `requiresAll`, a member that cannot be checked keeps the alarm. */
  async disarm(type: AlarmType, requiresAll: boolean): Promise<Disarmed | null> {
    const { clusterId } = this;
    const result = await this.disarming[type].write({ action: 'storage.disarm', clusterId }, () =>
      this.client.call('storage.disarm', { clusterId, type, requiresAll }),
    );
    return result.ok ? result.value : null;
  }

  dispose(): void {
    this.usage.dispose();
    this.writes.stop();
    this.#task.cancel();
  }
}
