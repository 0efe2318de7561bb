import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import type { ScenarioProgress } from '#contract/raft/scenarios.ts';
import { featuresMessage } from '#messages/features.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import { leaderIn } from '../leader.ts';
import {
  allFollow,
  caughtUp,
  hasInspectedMember,
  isLeaderless,
  lagOf,
  refuserOf,
  snapshotInstalled,
  splitVote,
  successorOf,
  votersOf,
} from './conditions.ts';
import type { Action, Condition, Part, Scenario, ScenarioStep } from './schema.ts';
import { type ScenarioCluster, Stage } from './stage.ts';

const DEFAULT_WITHIN_MS = 30_000;
const POLL_MS = 250;
/** Restoring is retried, because restarted members need a moment before they respond. */
const RESTORE_ATTEMPTS = 20;
const RESTORE_PAUSE_MS = 1_000;

/**
 * Runs one scenario on a local cluster, reports its progress, and restores the cluster afterwards. It fails as soon as
 * anything else changes the faults or the members, because its sentences would no longer be true.
 */
export class ScenarioPlayer implements StreamSource {
  readonly #scenario: Scenario;
  readonly #stage: Stage;
  readonly #clock: Clock;
  readonly #sink: StreamSink<ScenarioProgress>;
  readonly #abort = new AbortController();
  readonly #ending = new AbortController();
  readonly #follow: StreamSource;
  readonly #onDone: () => void;
  readonly #cast = new Map<Part, string>();
  #rest: string[] = [];
  #view: RaftView | null = null;
  #progress: ScenarioProgress;
  /** Wall-clock time, as in the members' events. Earlier events are ignored. */
  #startedAtMs = 0;
  #oldTerm = 0;
  /** Ends the wait after a step. */
  #resume = () => {};
  readonly #played: Promise<void>;

  constructor(options: {
    scenario: Scenario;
    cluster: ScenarioCluster;
    clock: Clock;
    wallClockMs: () => number;
    sink: StreamSink<ScenarioProgress>;
    /** Called after the attempt to restore the cluster, whether or not the scenario succeeded. */
    onDone: () => void;
  }) {
    const { scenario, cluster, clock } = options;
    this.#scenario = scenario;
    this.#clock = clock;
    this.#sink = options.sink;
    this.#onDone = options.onDone;
    this.#stage = Stage.of(cluster, clock, this.#ending.signal);
    this.#startedAtMs = options.wallClockMs();
    this.#progress = {
      id: scenario.id,
      state: 'playing',
      words: {},
      error: null,
      waitsAfter: null,
      steps: scenario.steps.map(() => ({ state: 'waiting', tookMs: null })),
    };
    this.#follow = cluster.raft.follow({
      push: (view) => {
        this.#view = view;
        this.#stage.take(view);
      },
      end: () => {},
    });
    this.#abort.signal.addEventListener('abort', () => this.#resume());
    this.#played = this.#play();
  }

  /** Continues if the scenario is waiting after this step. */
  next(after: number): void {
    if (this.#progress.waitsAfter === after) this.#resume();
  }

  /** Stops the scenario. The cluster is restored in the background. */
  dispose(): void {
    this.#abort.abort();
  }

  /** Stops the scenario without restoring or starting anything, because the cluster is shutting down. */
  abandon(): void {
    this.#ending.abort();
    this.#abort.abort();
  }

  /** Settles when the player has finished. After `abandon`, it waits only for the current request. */
  get ended(): Promise<void> {
    return this.#played;
  }

  async #play(): Promise<void> {
    let problem: string | null = null;
    try {
      await this.#begin();
      for (const [i, step] of this.#scenario.steps.entries()) {
        await this.#playStep(i, step);
        await this.#waitAfter(i);
      }
    } catch (error) {
      if (!this.#abort.signal.aborted) problem = errorMessage(error);
    }
    this.#report({ state: 'healing', waitsAfter: null, error: problem });
    const left = await this.#restore();
    this.#follow.dispose();
    this.#onDone();
    const error = problem ?? left;
    const end = this.#abort.signal.aborted ? 'stopped' : 'done';
    this.#report({ state: error === null ? end : 'failed', error });
    this.#sink.end();
  }

  async #waitAfter(i: number): Promise<void> {
    this.#abort.signal.throwIfAborted();
    const resumed = new Promise<true>((resolve) => {
      this.#resume = () => resolve(true);
    });
    this.#report({ waitsAfter: i });
    while (!(await Promise.race([resumed, this.#stage.delay(POLL_MS)]))) await this.#stage.verify();
    this.#report({ waitsAfter: null });
    this.#abort.signal.throwIfAborted();
  }

  /** Checks the preconditions and assigns the scenario's parts to members. */
  async #begin(): Promise<void> {
    this.#report({});
    const unfit = () => failure('Unsupported', featuresMessage('noFaultInjection'));
    if (!this.#stage.supportsFaults) throw unfit();
    const view = await this.#until(DEFAULT_WITHIN_MS, async (seen) =>
      allFollow(seen) && hasInspectedMember(seen) ? seen : null,
    );
    if (view === null) {
      throw failure('FailedPrecondition', featuresMessage('scenarioNeedsHealthy'));
    }
    const { members } = this.#scenario;
    const voters = votersOf(view).map(({ name }) => name);
    if (voters.length < members) {
      throw failure('FailedPrecondition', featuresMessage('scenarioNeedsNodes', { n: members }));
    }
    if (!view.faultLab) throw unfit();
    await this.#stage.begin();
    const leader = leaderIn(view);
    const [first = '', second = ''] = voters.filter((name) => name !== leader?.name).sort();
    this.#setPart('leader', leader?.name ?? '');
    this.#setPart('first', first);
    this.#setPart('second', second);
    this.#rest = view.members
      .map(({ name }) => name)
      .filter((name) => ![leader?.name, first, second].includes(name));
    this.#oldTerm = leader?.term ?? 0;
    this.#setParams({
      oldTerm: String(this.#oldTerm),
      quorum: String(view.quorum),
      voters: String(voters.length),
    });
  }

  async #playStep(i: number, step: ScenarioStep): Promise<void> {
    const startedMs = this.#clock.nowMs();
    const tookMs = () => Math.round(this.#clock.nowMs() - startedMs);
    this.#reportStep(i, 'doing', null);
    await this.#do(step.do ?? []);
    const { until, instead } = step;
    if (until === undefined) {
      await this.#stage.verify();
      return this.#reportStep(i, 'seen', tookMs());
    }
    this.#reportStep(i, 'watching', null);
    const withinMs = step.withinMs ?? DEFAULT_WITHIN_MS;
    const found = await this.#until(withinMs, async (view) => {
      const seen = await this.#check(until, view);
      if (seen !== null || instead === undefined) return seen;
      if ((await this.#check(instead.seen, view)) !== null) await this.#do(instead.do);
      return null;
    });
    if (found === null) {
      this.#reportStep(i, 'missed', tookMs());
      throw failure('FailedPrecondition', featuresMessage('notObserved', { n: withinMs / 1_000 }));
    }
    this.#setParams(found);
    this.#reportStep(i, 'seen', tookMs());
  }

  async #do(actions: readonly Action[]): Promise<void> {
    for (const action of actions) {
      this.#abort.signal.throwIfAborted();
      await this.#stage.verify();
      await this.#stage.act(action, this.#nodesOf(action), this.#abort.signal);
      if (action.kind === 'recast') await this.#begin();
    }
  }

  /** Returns the text parameters if the condition holds, or null if it does not yet. */
  async #check(until: Condition, view: RaftView): Promise<Record<string, string> | null> {
    const yes = (is: boolean) => (is ? {} : null);
    switch (until.kind) {
      case 'newLeader': {
        const old = { name: this.#nodeOf('leader'), term: this.#oldTerm };
        const successor = successorOf(view, old);
        if (successor === null) return null;
        this.#setPart('successor', successor.name);
        return { newTerm: String(successor.term) };
      }
      case 'noLeader':
        return yes(isLeaderless(view));
      case 'allFollow':
        return yes(allFollow(view));
      case 'caughtUp':
        return yes(caughtUp(view));
      case 'splitVote': {
        const split = splitVote(view, this.#startedAtMs);
        return split && { splitTerm: String(split.term), candidates: split.candidates.join(', ') };
      }
      default:
        return this.#checkNode(until, this.#nodeOf(until.node), view);
    }
  }

  async #checkNode(
    until: Extract<Condition, { node: Part }>,
    node: string,
    view: RaftView,
  ): Promise<Record<string, string> | null> {
    const yes = (is: boolean) => (is ? {} : null);
    const stage = this.#stage;
    const member = view.members.find(({ name }) => name === node);
    switch (until.kind) {
      case 'leadsNoMore':
        return yes(member?.source === 'inspect' && member.role !== 'leader');
      case 'stillLeads':
        return yes(member?.role === 'leader');
      case 'snapshotInstalled': {
        const event = snapshotInstalled(view.events, node, this.#startedAtMs);
        return event && { snapshotIndex: String(event.index) };
      }
      case 'uncommitted': {
        const index = member?.lastIndex ?? 0;
        return index > (member?.commit ?? 0) ? { index: String(index) } : null;
      }
      case 'refused': {
        const voter = refuserOf(view.events, node, this.#startedAtMs);
        return voter === null ? null : { voter };
      }
      case 'behind': {
        const lag = lagOf(view, node);
        return lag >= until.entries ? { lag: String(lag) } : null;
      }
      case 'writeFails': {
        const problem = await stage.writeProblem(node);
        return problem === null ? null : { problem };
      }
      case 'writeWorks':
        return yes((await stage.writeProblem(node)) === null);
      case 'readFails': {
        const problem = await stage.readProblem(node);
        return problem === null ? null : { problem };
      }
      case 'staleRead':
        return yes((await stage.read(node, true)) === until.value);
      case 'reads':
        return yes((await stage.read(node, false)) === until.value);
    }
  }

  /** Polls until `check` returns a value, or returns null after `withinMs`. */
  async #until<T>(
    withinMs: number,
    check: (view: RaftView) => Promise<T | null>,
  ): Promise<T | null> {
    const deadlineMs = this.#clock.nowMs() + withinMs;
    while (this.#clock.nowMs() < deadlineMs) {
      this.#abort.signal.throwIfAborted();
      const found = this.#view === null ? null : await check(this.#view);
      // A result counts only if the cluster was still in the expected state when it was observed.
      await this.#stage.verify();
      if (found !== null) return found;
      await this.#stage.delay(POLL_MS);
    }
    return null;
  }

  async #restore(): Promise<string | null> {
    let problem: string | null = null;
    for (let i = 0; i < RESTORE_ATTEMPTS && !this.#ending.signal.aborted; i++) {
      try {
        await this.#stage.restore();
        return null;
      } catch (error) {
        problem = errorMessage(error);
      }
      if (!this.#ending.signal.aborted) await this.#stage.delay(RESTORE_PAUSE_MS);
    }
    return problem;
  }

  #nodesOf(action: Action): string[] {
    const nodesOf = (part: Part | 'rest') => (part === 'rest' ? this.#rest : this.#nodeOf(part));
    if ('nodes' in action) return action.nodes.flatMap(nodesOf);
    if ('between' in action) return action.between.flatMap(nodesOf);
    return [];
  }

  #nodeOf(part: Part): string {
    const node = this.#cast.get(part);
    if (node === undefined)
      throw failure('FailedPrecondition', featuresMessage('partUnassigned', { part }));
    return node;
  }

  #setPart(part: Part, node: string): void {
    this.#cast.set(part, node);
    this.#setParams({ [part]: node });
  }

  #setParams(words: Record<string, string>): void {
    this.#report({ words: { ...this.#progress.words, ...words } });
  }

  #reportStep(i: number, state: ScenarioProgress['steps'][number]['state'], tookMs: number | null) {
    this.#report({
      steps: this.#progress.steps.map((one, at) => (at === i ? { state, tookMs } : one)),
    });
  }

  #report(changes: Partial<ScenarioProgress>): void {
    this.#progress = { ...this.#progress, ...changes };
    this.#sink.push(this.#progress);
  }
}
