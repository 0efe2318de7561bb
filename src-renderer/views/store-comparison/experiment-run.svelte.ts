import { type ContractClient, errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { ExperimentItem } from '#contract/store-comparison/experiments.ts';

export type SentItem = Extract<ExperimentItem, { kind: 'sent' }>;
export type AnswerItem = Extract<ExperimentItem, { kind: 'answer' }>;
export type CheckItem = Extract<ExperimentItem, { kind: 'check' }>;

/** An entry in the step list. Checks and the verdict are shown separately. */
export type Step =
  (SentItem & { answer: AnswerItem | null }) | Extract<ExperimentItem, { kind: 'say' | 'event' }>;

/** Exceeds the length of any experiment, and bounds the memory of a runaway one. */
const MAX_ITEMS = 2_000;

/** The state and results of one experiment run. */
export class ExperimentRun {
  readonly experiment: string;
  readonly #task = new Task();
  readonly state = $derived.by(() => {
    const { state } = this.#task;
    return state === 'idle' || state === 'running' ? state : 'ended';
  });
  readonly wasStopped = $derived(this.#task.state === 'cancelled');
  readonly error = $derived(this.#task.error && errorText(this.#task.error));
  /** An attachment for the element that displays `error`. */
  readonly shown = this.#task.shown;
  #items = $state.raw<readonly ExperimentItem[]>([]);
  readonly #client: Pick<ContractClient, 'open'>;

  readonly begin = $derived(this.#first('begin'));
  readonly server = $derived(this.#first('server'));
  readonly cleanup = $derived(this.#first('cleanup'));
  readonly verdict = $derived(this.#first('verdict'));
  readonly checks: readonly CheckItem[] = $derived(
    this.#items.flatMap((item) => (item.kind === 'check' ? [item] : [])),
  );
  readonly steps: readonly Step[] = $derived.by(() => stepsOf(this.#items));
  /** The time of the last step, relative to the start. */
  readonly tookMs = $derived(
    this.#items.reduce((last, item) => ('atMs' in item ? Math.max(last, item.atMs) : last), 0),
  );

  constructor(client: Pick<ContractClient, 'open'>, experiment: string) {
    this.#client = client;
    this.experiment = experiment;
  }

  start(clusterId?: string): void {
    if (this.state === 'running') return;
    this.#items = [];
    const where = clusterId === undefined ? {} : { clusterId };
    const input = { ...where, experiment: this.experiment };
    this.#task.run(this.#client, 'storeComparison.runExperiment', input, {
      write: { action: 'storeComparison.runExperiment', clusterId: clusterId ?? null },
      onItems: (items) => {
        this.#items = [...this.#items, ...items].slice(-MAX_ITEMS);
      },
    });
  }

  /** Closes the stream. The main process stops the experiment and cleans up, but sends no further items. */
  stop(): void {
    this.#task.cancel();
  }

  #first<K extends ExperimentItem['kind']>(kind: K): Extract<ExperimentItem, { kind: K }> | null {
    const found = this.#items.find((item) => item.kind === kind);
    return (found as Extract<ExperimentItem, { kind: K }> | undefined) ?? null;
  }
}

/** Returns the steps, with each response attached to its request. */
export function stepsOf(items: readonly ExperimentItem[]): Step[] {
  const answers = new Map<number, AnswerItem>();
  for (const item of items) if (item.kind === 'answer') answers.set(item.call, item);
  return items.flatMap((item): Step[] => {
    if (item.kind === 'sent') return [{ ...item, answer: answers.get(item.call) ?? null }];
    return item.kind === 'say' || item.kind === 'event' ? [item] : [];
  });
}
