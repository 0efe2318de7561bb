/** One saved connection with its own route, key prefix and views. It checks their recovery after each fault. */
import { until } from '#base/testing/wait.ts';
import type { CallInput } from '#contract/calls.ts';
import { Route } from './network/route.ts';
import { RECOVERY_MS, STALE_MS } from './oracles/limits.ts';
import type { RecordVerdict, Verdict } from './oracles/verdict.ts';
import { type Fault, routeOf } from './schedule.ts';
import { type Mark, SCREEN_STREAMS, Screen } from './screen.ts';
import type { Session } from './system/session.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

/** "A few round trips": connecting, identifying the cluster, logging in, opening a stream and reading. */
const ROUND_TRIPS = 8;
/** Through the relay, the app and the contract, on a machine that is not idle. */
const ROUND_TRIP_MS = 50;
/** A shorter fault cannot show a stale view. */
const MIN_STALE_CHECK_MS = 6_000;
const MAX_FAULT_MS = 300_000;

export class Lane {
  readonly index: number;
  readonly prefix: string;
  readonly route: Route;
  readonly clusterId: string;
  readonly screen: Screen;
  /** Attributes a verdict to the current episode. */
  record: RecordVerdict = () => {};
  /** The faults that have affected this lane so far, including those of other lanes that all share. */
  readonly faults: Fault[] = [];
  /** The watches of the current action. */
  readonly watchers = new Set<Watcher>();
  /** When the last fault ended. */
  calmSinceMs = Date.now();
  readonly #world: World;
  #activeCount = 0;
  #checks: Promise<unknown> = Promise.resolve();
  #hasRecovered = true;

  private constructor(world: World, index: number, route: Route, clusterId: string) {
    this.#world = world;
    this.index = index;
    this.prefix = `/lane-${index}/`;
    this.route = route;
    this.clusterId = clusterId;
    this.screen = new Screen(world, this.prefix, clusterId);
  }

  static async open(world: World, index: number): Promise<Lane> {
    const route = await Route.open(routeOf(index), world.servers);
    const profile = toProfile(world, index, route);
    try {
      const { id } = await world.app.session(index).require('clusters.addRemote', profile);
      return new Lane(world, index, route, id);
    } catch (error) {
      route.close();
      throw error;
    }
  }

  get session(): Session {
    return this.#world.app.session(this.index);
  }

  get isCalm(): boolean {
    return this.#activeCount === 0;
  }

  get recoveryMs(): number {
    return RECOVERY_MS + ROUND_TRIPS * (ROUND_TRIP_MS + this.route.latencyMs);
  }

  /** Opens the views, and waits until they are live. */
  async openScreen(): Promise<void> {
    this.screen.open(this.session);
    const isOpen = () => this.screen.watchers.slice(-2).every((one) => one.liveSinceMs !== null);
    await until('the watches are open', isOpen);
    const mark = await this.screen.writeMark();
    await until('the views are live', () => this.screen.findUnrecovered(mark) === null);
    this.calmSinceMs = Date.now();
  }

  /** A restarted app has forgotten its passwords, so the user enters them again. */
  async resumeAfterRestart(): Promise<void> {
    const profile = toProfile(this.#world, this.index, this.route);
    if (profile.user !== undefined || profile.via !== undefined) {
      await this.session.require('profiles.edit', {
        ...profile,
        clusterId: this.clusterId,
        only: ['user', 'via'],
      });
    }
    this.screen.open(this.session);
  }

  noteFaultStart(fault: Fault): void {
    if (this.isCalm) {
      for (const watcher of [...this.screen.watchers.slice(-2), ...this.watchers]) {
        watcher.noteFault(this.calmSinceMs);
      }
    }
    this.#activeCount += 1;
    this.faults.push(fault);
    if (fault.ms >= MIN_STALE_CHECK_MS) this.#addCheck(this.#checkStaleness());
  }

  noteFaultEnd(): void {
    this.#activeCount -= 1;
    if (!this.isCalm) return;
    this.calmSinceMs = Date.now();
    this.#addCheck(this.#checkRecovery());
  }

  waitForCalm(): Promise<unknown> {
    return until('the faults are over', () => this.isCalm, MAX_FAULT_MS);
  }

  /** Waits until the faults are over, and the views have recovered or failed to. */
  async waitForRecovery(): Promise<void> {
    for (let checks: unknown; checks !== this.#checks;) {
      await this.waitForCalm();
      checks = this.#checks;
      await checks;
    }
  }

  /** Does what **Try again** does. Older apps lack this call, and keep trying anyway. */
  async retry(): Promise<void> {
    await this.session.call('clusters.retry', { clusterId: this.clusterId });
  }

  /** Judges the views after an episode, and gives the next one a clean start if they have not recovered. */
  async finishEpisode(): Promise<void> {
    await this.waitForRecovery();
    await this.screen.judge(this.record);
    const streams = await this.judgeStreams(SCREEN_STREAMS);
    if (streams !== null) this.record('server streams', streams);
    if (this.#hasRecovered && streams?.result !== 'no') return;
    this.#hasRecovered = true;
    for (const { cable } of this.route.relays) cable.cut();
    await this.retry();
    await this.openScreen();
  }

  /** Returns null with TLS, which hides the streams. */
  async judgeStreams(expected: number): Promise<Verdict | null> {
    if (this.#world.servers.tls !== undefined) return null;
    return this.#world.stalls.within(this.recoveryMs, () => {
      const methods = this.route.streams.map(({ method }) => method);
      if (methods.length <= expected) return null;
      return `${methods.length} streams (${[...new Set(methods)]}), of which ${expected} are in use`;
    });
  }

  #addCheck(check: Promise<void>): void {
    this.#checks = Promise.all([this.#checks, check]);
    // `waitForRecovery` reports the error.
    this.#checks.catch(() => {});
  }

  /** The next fault ends the check, which then counts only if it had already missed its bound. */
  async #checkRecovery(): Promise<void> {
    const { calmSinceMs, faults, screen } = this;
    const count = faults.length;
    let mark: Mark | undefined;
    const writing = screen.writeMark().then((written) => {
      mark = written;
    });
    const findProblem = (): string | null => {
      if (faults.length > count) return null;
      return mark === undefined ? 'the second client' : screen.findUnrecovered(mark);
    };
    const waiting = this.#world.stalls.within(this.recoveryMs, findProblem, calmSinceMs);
    const [verdict] = await Promise.all([waiting, writing]);
    if (faults.length > count && verdict.result === 'yes') return;
    this.record('live again', verdict);
    if (verdict.result === 'no') this.#hasRecovered = false;
  }

  async #checkStaleness(): Promise<void> {
    const mark = await this.screen.writeMark();
    const findStale = () => (this.isCalm ? null : this.screen.findStale(mark));
    this.record('stale view', await this.#world.stalls.within(STALE_MS, findStale));
  }
}

function toProfile(
  { servers }: World,
  index: number,
  { endpoints, via }: Route,
): Omit<CallInput<'profiles.edit'>, 'clusterId'> {
  return { name: `lane-${index}`, endpoints, via, user: servers.user, tls: servers.tls?.settings };
}
