import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { StorageView } from '#contract/storage/view.ts';
import type { WriteRate, WriteSample } from '#contract/storage/writes.ts';
import { isSampleDue, type LastAttempt } from './sample-schedule.ts';

/** A cluster with less than both rates does not get the section. */
const NOTABLE: WriteRate = { bytesPerSecond: 1024, writesPerSecond: 2 };

/** Samples the writes while the view is visible. */
export class WriteModel extends ClusterModel {
  readonly #task = new Task<'storage.sampleWrites'>();
  /** It stays until the next sample has a result. */
  sample = $state.raw<WriteSample | null>(null);
  readonly errorText = $derived(this.#task.errorText);
  readonly isRunning = $derived(this.#task.isRunning);
  /** There have been writes to name, or writes that a sample could not name. It stays set, so that the layout holds still. */
  isRelevant = $state(false);
  #first: StorageView | null = null;
  #view: StorageView | null = null;
  #last: LastAttempt | null = null;

  /** Call it with every view while the window is visible. */
  update(view: StorageView): void {
    this.#first ??= view;
    this.#view = view;
    const isBlind = this.errorText !== '' || (this.sample?.gaps.length ?? 0) > 0;
    if (isBlind && view.revision > this.#first.revision) this.isRelevant = true;
    if (view.alarms.some(({ type }) => type === 'NOSPACE')) this.isRelevant = true;
    if (isSampleDue(view, this.#last)) this.start();
  }

  start(): void {
    if (this.isRunning) return;
    const input = { clusterId: this.clusterId };
    this.#task.run(this.client, 'storage.sampleWrites', input, {
      isComplete: ({ isDone }) => isDone,
      onLatest: (sample) => {
        this.sample = sample;
        this.isRelevant ||= isNotable(sample) || isNotable(sample.earlier);
      },
      onEnd: (error) => {
        this.#last = this.#view && { view: this.#view, sample: error ? null : this.sample };
      },
    });
  }

  /** A sample that is stopped is repeated with the next `update`. */
  stop(): void {
    if (this.isRunning) this.#last = null;
    this.#task.cancel();
  }
}

function isNotable(rate: WriteRate | null): boolean {
  if (rate === null) return false;
  return (
    rate.bytesPerSecond >= NOTABLE.bytesPerSecond || rate.writesPerSecond >= NOTABLE.writesPerSecond
  );
}
