/** Runs one action in a lane while its faults are injected. */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#base/testing/wait.ts';
import { actionOf } from './actions/actions.ts';
import { rushRevisions } from './ballast.ts';
import { type FaultSite, kindOf } from './faults.ts';
import { type Counts, Injector } from './injector.ts';
import type { Lane } from './lane.ts';
import { ENCRYPTED, type Request } from './network/relay.ts';
import { judgeAttempts, MAX_REJECTIONS } from './oracles/limits.ts';
import type { RecordVerdict } from './oracles/verdict.ts';
import { Scene } from './scene.ts';
import type { Episode, Fault } from './schedule.ts';
import type { World } from './world.ts';

/** An action must end this long after the last fault, apart from its own waiting. */
const ACTION_MS = 45_000;
/** The views send a request at least this often, at which a remaining fault can start. */
const LAST_FAULT_WAIT_MS = 3_000;
const MAX_FAULT_MS = 300_000;
/** On the large side, the faults of one episode in this many span a long history. */
const RUSH_ODDS = 4;

export interface EpisodeContext {
  world: World;
  lanes: readonly Lane[];
  lane: Lane;
  /** Names the keys and files of this run of the episode. */
  name: string;
  rehearsed: Counts;
  isLarge: boolean;
  record: RecordVerdict;
  /** Resolves when the other lanes are ready too, if they must be. */
  waitForStart(): Promise<void>;
  onInjected(fault: Fault): void;
}

export class EpisodeRun {
  readonly #episode: Episode;
  readonly #context: EpisodeContext;
  readonly #scene: Scene;
  readonly #injector: Injector;
  /** How often each request was rejected for its size. */
  readonly #rejections = new Map<string, number>();
  #begunAtMs: number | undefined;
  #isAbandoned = false;
  #error: unknown;

  constructor(episode: Episode, context: EpisodeContext) {
    const { world, lane, name, rehearsed, record } = context;
    this.#episode = episode;
    this.#context = context;
    this.#scene = new Scene(world, lane, episode, name, {
      record: (rule, verdict) => !this.#isAbandoned && record(rule, verdict),
      begin: () => this.#begin(),
      settle: () => this.#settle(),
    });
    this.#injector = new Injector(episode.faults, rehearsed, {
      isOwn: (request) => this.#isOwn(request),
      onOwnWrite: ({ body }) => this.#scene.sentWrites.add(body.toString('latin1')),
      hasCommand: () => this.#scene.command !== undefined,
      inject: (fault, request, release) => this.#inject(fault, request, release),
    });
  }

  get counts(): Counts {
    return this.#injector.counts;
  }

  /** The faults as they struck, and what the app reported. */
  get notes(): string[] {
    return [...this.#injector.log, ...this.#scene.notes];
  }

  /** Resolves when the action and its faults are over. */
  async run(): Promise<void> {
    const { lane, record } = this.#context;
    const injector = this.#injector;
    lane.record = record;
    lane.route.intercept = (request) => injector.intercept(request);
    await this.#act();
    injector.endAction();
    while (injector.isBusy) {
      await this.#settle();
      const hasMoved = () => injector.isActive || !injector.isBusy;
      await until('a request', hasMoved, LAST_FAULT_WAIT_MS).catch(() => injector.dropPending());
    }
    if (this.#error !== undefined) throw this.#error;
    if (this.#rejections.size === 0) return;
    const most = Math.max(...this.#rejections.values());
    record('rejected request', judgeAttempts(most, MAX_REJECTIONS, 'a request after HTTP 413'));
  }

  /** Runs the action, and abandons it if it hangs. */
  async #act(): Promise<void> {
    const { lane, world, record } = this.#context;
    const { run, waitMs = 0 } = actionOf(this.#episode);
    let isOver = false;
    const acting = run(this.#scene).finally(() => {
      isOver = true;
    });
    acting.catch(() => {});
    while (!isOver && this.#begunAtMs === undefined) await sleep(25);
    for (let faultCount = -1; faultCount !== lane.faults.length;) {
      await lane.waitForCalm();
      faultCount = lane.faults.length;
      const isWaiting = () => !isOver && faultCount === lane.faults.length;
      const findProblem = () => (isWaiting() ? 'the action is running' : null);
      const verdict = await world.stalls.within(ACTION_MS + waitMs, findProblem);
      if (!isOver && !isWaiting()) continue;
      record('action ends', verdict);
      if (isOver) return acting;
    }
    this.#isAbandoned = true;
    this.#scene.command?.process.kill('SIGKILL');
    this.#scene.cancel();
  }

  async #begin(): Promise<void> {
    await this.#context.waitForStart();
    this.#begunAtMs = Date.now();
    this.#injector.startAction();
  }

  async #settle(): Promise<void> {
    if (this.#isAbandoned && this.#injector.isBusy === false) throw new Error('abandoned');
    const isCalm = () => !this.#injector.isActive && this.#context.lane.isCalm;
    await until('the faults are over', isCalm, MAX_FAULT_MS);
  }

  #isOwn({ method, body, connectedAtMs }: Request): boolean {
    const { prefix, standaloneSinceMs } = this.#scene;
    const { methods = [] } = actionOf(this.#episode);
    // Only its connection can tell encrypted data apart from that of the views.
    if (method === ENCRYPTED && this.#episode.driver !== 'standalone') return true;
    return connectedAtMs >= standaloneSinceMs || methods.includes(method) || body.includes(prefix);
  }

  /** With TLS, only the history shows a write. */
  #hasWritten(): boolean {
    if (this.#context.world.servers.tls === undefined) return this.counts.writes > 0;
    const { history, prefix } = this.#scene;
    return history.log.some(({ by, key }) => by === 'app' && key.startsWith(prefix));
  }

  async #inject(fault: Fault, request: Request, release: () => void): Promise<void> {
    const { lane, lanes, onInjected } = this.#context;
    const affected = kindOf(fault).scope === 'shared' ? lanes : [lane];
    for (const one of affected) one.noteFaultStart(fault);
    try {
      if (this.#hasWritten()) await this.#scene.interfere();
      const site = this.#describeSite(fault, request, release);
      await Promise.all([kindOf(fault).inject(site), this.#rush(fault)]);
      onInjected(fault);
    } catch (error) {
      this.#error ??= error;
    } finally {
      for (const one of affected) one.noteFaultEnd();
    }
  }

  async #rush(fault: Fault): Promise<void> {
    const { isLarge, world } = this.#context;
    const isOutage = kindOf(fault).scope === 'link' && fault.ms > 0;
    if (isLarge && isOutage && this.#episode.seed % RUSH_ODDS === 0)
      await rushRevisions(world.witness);
  }

  #describeSite(fault: Fault, request: Request, release: () => void): FaultSite {
    const { world, lane, lanes } = this.#context;
    return {
      fault,
      request,
      release,
      route: lane.route,
      relays: fault.isPartial ? [request.relay] : lane.route.relays,
      allRelays: lanes.flatMap(({ route }) => route.relays),
      servers: world.servers,
      app: world.app,
      command: this.#scene.command,
      cancel: () => this.#scene.cancel(),
      retry: () => lane.retry(),
      onRejected: ({ body }) => {
        const name = body.toString('latin1');
        this.#rejections.set(name, (this.#rejections.get(name) ?? 0) + 1);
      },
      onRestarted: () => Promise.all(lanes.map((one) => one.resumeAfterRestart())),
    };
  }
}
