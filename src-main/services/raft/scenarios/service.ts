import type { Clock } from '#base/clock.ts';
import type { ScenarioInfo, ScenarioLink, ScenarioProgress } from '#contract/raft/scenarios.ts';
import { featuresMessage } from '#messages/features.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import { infoOf } from './load.ts';
import { ScenarioPlayer } from './player.ts';
import type { ScenarioEntry } from './schema.ts';
import type { ScenarioCluster } from './stage.ts';

/** Lists and runs scenarios, at most one per cluster. */
export class ScenarioService {
  readonly #load: () => Promise<ScenarioEntry[]>;
  readonly #clock: Clock;
  readonly #wallClockMs: () => number;
  /** By cluster id. */
  readonly #playing = new Map<string, ScenarioPlayer>();

  constructor(
    load: () => Promise<ScenarioEntry[]>,
    times: { clock: Clock; wallClockMs: () => number },
  ) {
    this.#load = load;
    this.#clock = times.clock;
    this.#wallClockMs = times.wallClockMs;
  }

  async list(): Promise<(ScenarioInfo | ScenarioLink)[]> {
    return (await this.#load()).map(infoOf);
  }

  /** Starts a scenario. Closing the stream stops it, and the cluster is restored in either case. */
  async play(
    cluster: ScenarioCluster,
    id: string,
    sink: StreamSink<ScenarioProgress>,
  ): Promise<StreamSource> {
    const scenario = (await this.#load()).find((one) => one.id === id);
    if (scenario === undefined || 'experiment' in scenario)
      throw failure('NotFound', featuresMessage('unknownScenario', { id }));
    if (this.#playing.has(cluster.id)) {
      throw failure('FailedPrecondition', featuresMessage('scenarioRunning'));
    }
    const onDone = () => void this.#playing.delete(cluster.id);
    const player = new ScenarioPlayer({
      scenario,
      cluster,
      sink,
      onDone,
      clock: this.#clock,
      wallClockMs: this.#wallClockMs,
    });
    this.#playing.set(cluster.id, player);
    return player;
  }

  next(cluster: ScenarioCluster, after: number): void {
    this.#playing.get(cluster.id)?.next(after);
  }

  stop(cluster: ScenarioCluster): void {
    this.#playing.get(cluster.id)?.dispose();
  }

  /** Stops all scenarios without restoring their clusters. Call it before the clusters are stopped. */
  abandon(): void {
    for (const player of this.#playing.values()) player.abandon();
  }

  /** Resolves when all scenarios have finished. Call it after the clusters are stopped. */
  async ended(): Promise<void> {
    await Promise.all([...this.#playing.values()].map((player) => player.ended));
  }
}
