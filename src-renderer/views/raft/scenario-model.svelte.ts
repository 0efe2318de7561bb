import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { LocalText, ScenarioInfo, ScenarioProgress } from '#contract/raft/scenarios.ts';

/** Each step is shown at least this long. */
const PAUSE_MS = 2_000;

/** The available scenarios, and the one that is running on a cluster. */
export class ScenarioModel {
  list = $state.raw<ScenarioInfo[] | null>(null);
  problem = $state.raw<unknown>(null);
  chosen = $state.raw<ScenarioInfo | null>(null);
  progress = $state.raw<ScenarioProgress | null>(null);
  /** The user stopped the scenario. The main process then heals the cluster automatically. */
  isStopped = $state(false);
  /** The error that prevented the start or interrupted the progress stream. */
  playError = $state.raw<unknown>(null);

  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream = $state.raw<StreamHandle | null>(null);

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  get isPlaying(): boolean {
    return this.#stream !== null;
  }

  async load(): Promise<void> {
    try {
      this.list = await this.#client.call('scenarios.list', {});
      this.problem = null;
    } catch (error) {
      this.problem = error;
    }
  }

  play(scenario: ScenarioInfo): void {
    if (this.isPlaying) return;
    this.chosen = scenario;
    this.progress = null;
    this.playError = null;
    this.isStopped = false;
    this.#stream = this.#client.open(
      'scenarios.play',
      { clusterId: this.#clusterId, scenario: scenario.id, pauseMs: PAUSE_MS },
      {
        onItems: (items) => {
          this.progress = items[items.length - 1] ?? this.progress;
        },
        onEnd: (error) => {
          this.#stream = null;
          this.playError = error;
        },
      },
    );
  }

  stop(): void {
    if (!this.isPlaying) return;
    this.#stream?.close();
    this.#stream = null;
    this.isStopped = true;
  }

  /** Stops the scenario and returns to the list. */
  leave(): void {
    this.stop();
    this.chosen = null;
    this.progress = null;
    this.playError = null;
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}

/** Fills in the placeholders of a scenario text. A role that has no node assigned yet is shown as an ellipsis. */
export function textOf(
  text: LocalText,
  language: 'en' | 'zh',
  words: Readonly<Record<string, string>>,
): string {
  return text[language].replace(/\{(\w+)\}/g, (_, name: string) => words[name] ?? '…');
}
