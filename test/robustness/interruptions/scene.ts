/** What an action can do and observe during one episode. */
import { join } from 'node:path';
import { type Random, seededRandom } from '#base/prng.ts';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import { kindOf } from './faults.ts';
import type { Lane } from './lane.ts';
import type { History } from './oracles/history.ts';
import { doubt, fail, type RecordVerdict, YES } from './oracles/verdict.ts';
import type { Episode, Fault } from './schedule.ts';
import type { Command } from './system/app.ts';
import type { Result, Streamed } from './system/session.ts';
import type { World } from './world.ts';

/** Stalls of this total length can make a request time out without any fault. */
const HARMFUL_STALL_MS = 900;

export interface SceneHooks {
  record: RecordVerdict;
  /** Resolves when the faults may start. */
  begin(): Promise<void>;
  /** Resolves when no fault of the lane is active. */
  settle(): Promise<void>;
}

export class Scene {
  readonly world: World;
  readonly lane: Lane;
  readonly episode: Episode;
  readonly history: History;
  readonly random: Random;
  /** All keys of the action start with it, by which the relay recognizes its requests. */
  readonly prefix: string;
  /** A folder for the action's files. It does not exist yet. */
  readonly dir: string;
  readonly record: RecordVerdict;
  /** Runs when a fault starts, once the app has sent a write. */
  interfere: () => Promise<void> = async () => {};
  /** What the action did and what the app reported, for the report of a violation. */
  readonly notes: string[] = [];
  /** The bodies of the action's writes that have reached the relay. A repeated write appears once. */
  readonly sentWrites = new Set<string>();
  #command: { running: Command; startMs: number } | undefined;
  #abort = new AbortController();
  #start = { atMs: 0, faultCount: 0, compactionCount: 0, epoch: 0 };
  readonly #hooks: SceneHooks;
  readonly #earlierCompactions: number;

  constructor(world: World, lane: Lane, episode: Episode, name: string, hooks: SceneHooks) {
    this.world = world;
    this.lane = lane;
    this.episode = episode;
    this.history = world.witness.history;
    this.random = seededRandom(episode.seed);
    this.prefix = `${lane.prefix}${name}/`;
    this.dir = join(world.app.dir, name);
    this.record = hooks.record;
    this.#hooks = hooks;
    this.#earlierCompactions = this.history.compactions.length;
  }

  get clusterId(): string {
    return this.lane.clusterId;
  }

  /** The command that is running, if any. */
  get command(): Command | undefined {
    return this.#command?.running.isRunning ? this.#command.running : undefined;
  }

  /** When a command started that has its own connections; Infinity if none is running. */
  get standaloneSinceMs(): number {
    const isStandalone = this.episode.driver === 'standalone' && this.command !== undefined;
    return (isStandalone && this.#command?.startMs) || Number.POSITIVE_INFINITY;
  }

  /** The faults since `begin`. */
  get faults(): Fault[] {
    return this.lane.faults.slice(this.#start.faultCount);
  }

  get startEpoch(): number {
    return this.#start.epoch;
  }

  /** A compaction of any lane affects all of them. */
  get wasCompacted(): boolean {
    return this.history.compactions.length > this.#start.compactionCount;
  }

  get wasRestored(): boolean {
    return this.history.epoch > this.#start.epoch;
  }

  /** Ends the preparation. Faults strike only after this. */
  async begin(): Promise<void> {
    const { compactions, epoch } = this.history;
    const counts = { faultCount: this.lane.faults.length, compactionCount: compactions.length };
    this.#start = { atMs: Date.now(), ...counts, epoch };
    await this.#hooks.begin();
  }

  /** Waits until no fault is active, and the history has every write that the app has sent. */
  async settle(): Promise<void> {
    await this.#hooks.settle();
    await this.world.witness.sync();
  }

  /** Cancels the calls and streams that are running. */
  cancel(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
  }

  call<N extends CallName>(
    name: N,
    input: Omit<CallInput<N>, 'clusterId'>,
  ): Promise<Result<CallOutput<N>>> {
    const complete = { ...input, clusterId: this.clusterId } as CallInput<N>;
    return this.lane.session.call(name, complete, this.#abort.signal);
  }

  collect<N extends StreamName>(
    name: N,
    input: Omit<StreamInput<N>, 'clusterId'>,
    isLast: (item: StreamItem<N>) => boolean = () => false,
  ): Promise<Streamed<StreamItem<N>>> {
    const complete = { ...input, clusterId: this.clusterId } as StreamInput<N>;
    return this.lane.session.collect(name, complete, { signal: this.#abort.signal, isLast });
  }

  /** Starts a command with --json: through the running app or, for the driver `standalone`, with an app of its own. */
  startCommand(...args: string[]): Command {
    const { app, servers } = this.world;
    const login = servers.user ? ['--user', `${servers.user.name}:${servers.user.password}`] : [];
    const endpoints = this.lane.route.endpoints.join(',');
    const target =
      this.episode.driver === 'standalone'
        ? [
            '--endpoints',
            endpoints,
            ...login,
            ...(servers.tls?.flags ?? []),
            '--data-dir',
            join(this.dir, 'app'),
          ]
        : ['--cluster', this.clusterId, '--data-dir', app.dataDir];
    const running = app.run([...args, ...target, '--json']);
    this.#command = { running, startMs: Date.now() };
    return running;
  }

  /** Runs a command. Its `error` is null only if it exits with 0. */
  async runCommand(...args: string[]): Promise<{ command: Command; error: string | null }> {
    const command = this.startCommand(...args);
    const code = await command.exit;
    const error = code === 0 ? null : `exit code ${code}: ${command.stderr.trim()}`;
    this.notes.push(
      `${args.slice(0, 2).join(' ')}: ${command.stdout.slice(0, 200)} ${error ?? ''}`,
    );
    return { command, error };
  }

  /** Records the end of a request. Only a fault that is not routine, or the loss of history, may make it fail. */
  recordEnd(error: { message: string } | string | null): void {
    const isExcused = this.faults.some((fault) => !kindOf(fault).isRoutine);
    const message = typeof error === 'string' ? error : error?.message;
    // Another lane may have compacted the keys of the action while they were being prepared.
    const isCompacted = this.history.compactions.length > this.#earlierCompactions;
    if (isExcused || (isCompacted && /compacted|no longer in the history/.test(message ?? '')))
      return;
    const isOverloaded = this.world.stalls.since(this.#start.atMs) > HARMFUL_STALL_MS;
    const isTimeout = isOverloaded && /time|respon/i.test(message ?? '');
    const verdict = message === undefined ? YES : (isTimeout ? doubt : fail)(`failed: ${message}`);
    this.record('routine event', verdict);
  }
}
