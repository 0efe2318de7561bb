import { Call } from '#api/call.svelte.ts';
import { type ContractClient, localize } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { LocalText, ScenarioInfo, ScenarioLink } from '#contract/raft/scenarios.ts';

/** The available scenarios, and the one that is running on a cluster. */
export class ScenarioModel {
  list = $state.raw<(ScenarioInfo | ScenarioLink)[] | null>(null);
  readonly loading = new Call();
  chosen = $state.raw<ScenarioInfo | null>(null);
  readonly #task = new Task<'scenarios.play'>();
  readonly progress = $derived(this.#task.latest);
  readonly isPlaying = $derived(this.#task.isRunning);
  /** The user stopped the scenario. The main process then heals the cluster automatically. */
  readonly isStopped = $derived(this.#task.state === 'cancelled');
  /** The error that prevented the start or interrupted the progress stream. */
  readonly playError = $derived(this.#task.error);
  readonly playing: Pick<Task, 'errorText' | 'shown'> = this.#task;

  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  async load(): Promise<void> {
    const result = await this.loading.read(() => this.#client.call('scenarios.list', {}));
    if (result.ok) this.list = result.value;
  }

  play(scenario: ScenarioInfo): void {
    if (this.isPlaying) return;
    this.chosen = scenario;
    const input = { clusterId: this.#clusterId, scenario: scenario.id };
    const write = { action: 'scenarios.play', clusterId: this.#clusterId } as const;
    this.#task.run(this.#client, 'scenarios.play', input, { write });
  }

  /** Continues the scenario, if it is waiting. */
  async next(): Promise<void> {
    const after = this.progress?.waitsAfter ?? null;
    if (after === null) return;
    const clusterId = this.#clusterId;
    await new Call().write({ action: 'scenarios.next', clusterId }, () =>
      this.#client.call('scenarios.next', { clusterId, after }),
    );
  }

  stop(): void {
    this.#task.cancel();
  }

  /** Stops the scenario and returns to the list. */
  returnToList(): void {
    this.#task.reset();
    this.chosen = null;
  }

  dispose(): void {
    this.#task.cancel();
  }
}

/** Fills in the placeholders of a scenario text. A role that has no node assigned yet is shown as an ellipsis. */
export function textOf(
  text: LocalText,
  language: 'en' | 'zh',
  words: Readonly<Record<string, string>>,
): string {
  return text[language].replace(/\{(\w+)\}/g, (_, name: string) => {
    const word = words[name] ?? '…';
    return name === 'problem' ? localize(word) : word;
  });
}
