/**
 * A watch that opens between a snapshot and its restore, and receives no event before that. The restore rolls back one
 * update from before its start, so neither an event nor the number of its keys reveals it.
 */
import { until } from '#base/testing/wait.ts';
import type { Lane } from './lane.ts';
import { Watcher } from './watcher.ts';
import type { World } from './world.ts';

/** The app sorts up to 21 keys in a database of any size. */
const KEYS = 30;

export class LateWatch {
  readonly #world: World;
  readonly #lane: Lane;
  readonly #prefix: string;
  readonly #watcher: Watcher;

  constructor(world: World, lane: Lane) {
    this.#world = world;
    this.#lane = lane;
    this.#prefix = `${lane.prefix}late/`;
    this.#watcher = new Watcher(world, this.#prefix);
  }

  /** Call it before the snapshot. */
  async createKeys(): Promise<void> {
    const keys = Array.from({ length: KEYS }, (_, i) => this.#prefix + i);
    await this.#world.witness.write(keys.map((key) => [key, 'saved']));
  }

  /** Call it after the snapshot. It resolves once the app has read its evidence of the history. */
  async open(): Promise<void> {
    const { session, clusterId, watchers } = this.#lane;
    await this.#world.witness.write([[`${this.#prefix}7`, 'lost']]);
    await this.#world.witness.sync();
    watchers.add(this.#watcher.open(session, clusterId, { progress: true }));
    await until('the late watch has a checkpoint', () => this.#watcher.hasCheckpoint);
  }

  /** Judges the watch once it has passed a new event, and closes it. */
  async finish(): Promise<void> {
    const [lane, watcher] = [this.#lane, this.#watcher];
    await lane.waitForRecovery();
    let hasArrived = false;
    watcher.onEvent = () => {
      hasArrived = true;
    };
    const revision = await this.#world.witness.write([[`${this.#prefix}0`, 'last']]);
    const findProblem = () =>
      hasArrived || watcher.resumedRevision > revision
        ? null
        : `the late watch (${watcher.problem})`;
    lane.record('live again', await this.#world.stalls.within(lane.recoveryMs, findProblem));
    watcher.close();
    lane.watchers.delete(watcher);
    lane.record('watch events', await watcher.judge());
  }
}
