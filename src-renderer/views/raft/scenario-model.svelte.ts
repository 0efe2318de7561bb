import { Call } from '#api/call.svelte.ts';
import { type ContractClient, localize } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { LocalText, ScenarioInfo, ScenarioLink } from '#contract/raft/scenarios.ts';

/** The available scenarios, and the one that is running on a cluster. */
export class ScenarioModel extends ClusterModel {
  list = $state.raw<(ScenarioInfo | ScenarioLink)[] | null>(null);
  readonly loading = new Call();
  chosen = $state.raw<ScenarioInfo | null>(null);
  readonly #task = new Task<'scenarios.play'>();
  readonly progress = $derived(this.#task.latest);
  readonly isPlaying = $derived(this.#task.isRunning);
  /** The id of the scenario that was running when the window was reloaded, which stopped it. */
  reloadedId = $state<string | null>(null);
  /** The error that prevented the start or interrupted the progress stream. */
  readonly playError = $derived(this.#task.error);
  readonly playing: Pick<Task, 'errorText' | 'shown'> = this.#task;

  /** The session storage has the id of the running scenario under this key. */
  readonly #storageKey: string;

  constructor(client: ContractClient, clusterId: string) {
    super(client, clusterId);
    this.#storageKey = `raftdeck.scenario.${clusterId}`;
    this.reloadedId = sessionStorage.getItem(this.#storageKey);
    this.#forgetRun();
  }

  async load(): Promise<void> {
    const result = await this.loading.read(() => this.client.call('scenarios.list', {}));
    if (result.ok) this.list = result.value;
  }

  play(scenario: ScenarioInfo): void {
    if (this.isPlaying) return;
    this.chosen = scenario;
    this.reloadedId = null;
    sessionStorage.setItem(this.#storageKey, scenario.id);
    const input = { clusterId: this.clusterId, scenario: scenario.id };
    const write = { action: 'scenarios.play', clusterId: this.clusterId } as const;
    this.#task.run(this.client, 'scenarios.play', input, {
      write,
      onEnd: () => this.#forgetRun(),
    });
  }

  /** Continues the scenario, if it is waiting. */
  async next(): Promise<void> {
    const after = this.progress?.waitsAfter ?? null;
    if (after === null) return;
    const { clusterId } = this;
    await new Call().write({ action: 'scenarios.next', clusterId }, () =>
      this.client.call('scenarios.next', { clusterId, after }),
    );
  }

  async stop(): Promise<void> {
    const { clusterId } = this;
    await new Call().write({ action: 'scenarios.stop', clusterId }, () =>
      this.client.call('scenarios.stop', { clusterId }),
    );
  }

  returnToList(): void {
    this.#task.reset();
    this.chosen = null;
  }

  dispose(): void {
    this.#task.cancel();
  }

  #forgetRun(): void {
    sessionStorage.removeItem(this.#storageKey);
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
