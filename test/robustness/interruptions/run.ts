/** Runs a schedule on a new cluster and a new app. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterOptions } from '#test/support/cluster.ts';
import { ROOT } from '#test/support/tools.ts';
import { actionOf } from './actions/actions.ts';
import { addBallast, judgeThresholds } from './ballast.ts';
import { type EpisodeContext, EpisodeRun } from './episode.ts';
import type { Counts } from './injector.ts';
import { Lane } from './lane.ts';
import { LateWatch } from './late-watch.ts';
import { findLeftovers, RECOVERY_MS, type Resources } from './oracles/limits.ts';
import { fail, type RecordVerdict, YES } from './oracles/verdict.ts';
import { describeFinding, Report } from './report.ts';
import {
  describeEpisode,
  type Episode,
  findShared,
  type Round,
  type Schedule,
} from './schedule.ts';
import { AppProcess } from './system/app.ts';
import { Servers } from './system/servers.ts';
import { Stalls } from './system/stalls.ts';
import type { World } from './world.ts';

const MEMBERS = 3;
/** The second client writes to every busy watch at this interval, which also shows when the cluster stalls. */
const BEAT_MS = 400;
/** A slower write counts as a stall of the cluster. */
const USUAL_WRITE_MS = 100;
const NO_COUNTS: Counts = { requests: 0, writes: 0 };

export interface Target {
  /** The folder of a built checkout. */
  app: string;
  server: ClusterOptions;
  /** Receives a description of each episode that has ended. */
  log?: ((text: string) => void) | undefined;
}

/** The counts of the actions that have been rehearsed. Runs on the same target may share them. */
export type Rehearsals = Map<string, Counts>;

export async function runSchedule(
  schedule: Schedule,
  target: Target,
  rehearsals: Rehearsals = new Map(),
): Promise<Report> {
  const stalls = new Stalls();
  const app = new AppProcess(target.app, stalls);
  const starting = Servers.start(target.server, MEMBERS, schedule.hasAuth, schedule.hasTls);
  try {
    const [servers] = await Promise.all([starting, app.startFirst()]);
    const world = { app, servers, witness: servers.witness, stalls };
    if (schedule.isLarge) await addBallast(servers.witness);
    const report = await new Run(world, schedule, rehearsals, target.log).run();
    report.countSides(schedule.isLarge, app.thresholds);
    // A part of a schedule may lack the restore, and an older app reports no thresholds.
    const hasRestore = schedule.rounds.some((round) => findShared(round)?.name === 'restore');
    const isReporting = target.app === ROOT || app.thresholds.below.size > 0;
    if (schedule.isLarge && hasRestore && isReporting) {
      report.record('thresholds crossed', judgeThresholds(app.thresholds.beyond));
    }
    return report;
  } finally {
    stalls.dispose();
    await app.dispose();
    await (await starting.catch(() => undefined))?.dispose();
  }
}

class Run {
  readonly #world: World;
  readonly #schedule: Schedule;
  readonly #rehearsals: Rehearsals;
  readonly #log: Target['log'];
  readonly #report = new Report();
  readonly #lanes: Lane[] = [];
  #isBeating = true;

  constructor(world: World, schedule: Schedule, rehearsals: Rehearsals, log: Target['log']) {
    this.#log = log;
    this.#world = world;
    this.#schedule = schedule;
    this.#rehearsals = rehearsals;
  }

  async run(): Promise<Report> {
    const { app } = this.#world;
    const { rounds } = this.#schedule;
    const crash = new Promise<void>((resolve) => {
      app.onCrash = (stderr) => resolve(this.#report.record('app survives', fail(stderr)));
    });
    app.onBlocked = (verdict) => this.#report.record('app responds', verdict);
    const baseline = await app.countResources();
    const work = async (): Promise<void> => {
      for (const index of new Set(rounds.flat().map(({ lane }) => lane))) {
        this.#lanes.push(await Lane.open(this.#world, index));
      }
      await Promise.all(this.#lanes.map((lane) => lane.openScreen()));
      for (const round of rounds) await this.#runRound(round);
      await this.#checkLeftovers(baseline);
      this.#report.record('app survives', YES);
      if (!this.#report.findings.some(({ rule }) => rule === 'app responds')) {
        this.#report.record('app responds', YES);
      }
    };
    try {
      await Promise.race([work(), this.#beat(), crash]);
      return this.#report;
    } finally {
      this.#isBeating = false;
      for (const { screen, route } of this.#lanes) {
        screen.close();
        route.close();
      }
    }
  }

  async #beat(): Promise<void> {
    const { witness, stalls } = this.#world;
    for (let count = 0; this.#isBeating; count++) {
      const fromMs = Date.now() + USUAL_WRITE_MS;
      await witness.write(this.#lanes.map(({ prefix }) => [`${prefix}busy`, String(count)]));
      stalls.add({ fromMs, toMs: Date.now() });
      await sleep(BEAT_MS);
    }
  }

  async #runRound(round: Round): Promise<void> {
    const shared = findShared(round);
    if (shared !== undefined) return this.#runSharedRound(round, shared.name === 'restore');
    const runLane = async (lane: Lane): Promise<void> => {
      for (const episode of round.filter((one) => one.lane === lane.index)) {
        await this.#rehearse(episode);
        await this.#runEpisode(episode);
        await lane.finishEpisode();
      }
    };
    await Promise.all(this.#lanes.map(runLane));
  }

  /** All actions start together, so that the shared fault strikes in the middle of several. */
  async #runSharedRound(round: Round, needsSnapshot: boolean): Promise<void> {
    await Promise.all(round.map((episode) => this.#rehearse(episode)));
    const lateWatches = needsSnapshot
      ? this.#lanes.map((lane) => new LateWatch(this.#world, lane))
      : [];
    await Promise.all(lateWatches.map((watch) => watch.createKeys()));
    const waiting: (() => void)[] = [];
    const waitForStart = async (): Promise<void> => {
      const started = new Promise<void>((resolve) => waiting.push(resolve));
      if (waiting.length === round.length) {
        if (needsSnapshot) await this.#world.servers.saveSnapshot();
        await Promise.all(lateWatches.map((watch) => watch.open()));
        for (const start of waiting) start();
      }
      return started;
    };
    await Promise.all(round.map((episode) => this.#runEpisode(episode, { waitForStart })));
    await Promise.all(lateWatches.map((watch) => watch.finish()));
    await Promise.all(this.#lanes.map((lane) => lane.finishEpisode()));
  }

  /** Runs an action once without faults, which checks it too, and counts its requests so that one is known as the last. */
  async #rehearse(episode: Episode): Promise<void> {
    const name = nameVariant(episode);
    if (this.#rehearsals.has(name) || actionOf(episode).waitMs !== undefined) return;
    const changes = { name: `rehearsal-${episode.id}` };
    this.#rehearsals.set(name, await this.#runEpisode({ ...episode, faults: [] }, changes));
  }

  async #runEpisode(episode: Episode, changes: Partial<EpisodeContext> = {}): Promise<Counts> {
    const report = this.#report;
    const record: RecordVerdict = (rule, verdict) => {
      report.record(rule, verdict, episode, run.notes);
      if (verdict.result !== 'yes')
        this.#log?.(describeFinding({ rule, ...verdict, episode, notes: [] }));
    };
    const run: EpisodeRun = new EpisodeRun(episode, {
      world: this.#world,
      lanes: this.#lanes,
      lane: this.#lanes.find(({ index }) => index === episode.lane) as Lane,
      name: `episode-${episode.id}`,
      rehearsed: this.#rehearsals.get(nameVariant(episode)) ?? NO_COUNTS,
      isLarge: this.#schedule.isLarge,
      record,
      waitForStart: async () => {},
      onInjected: ({ name }) => report.countFault(name),
      ...changes,
    });
    const startMs = Date.now();
    await run.run();
    const notes = run.notes.map((note) => `    ${note}`);
    this.#log?.(
      [describeEpisode(episode), ...notes, `  took ${Date.now() - startMs} ms`].join('\n'),
    );
    report.countAction(episode.action);
    return run.counts;
  }

  /** Closes the views, and then removes the connections. Nothing of either may remain. */
  async #checkLeftovers(baseline: Resources): Promise<void> {
    const { app, stalls } = this.#world;
    const report = this.#report;
    const closeLane = async (lane: Lane): Promise<void> => {
      const { screen, session, clusterId, route } = lane;
      screen.close();
      const streams = await lane.judgeStreams(0);
      if (streams !== null) report.record('server streams', streams);
      await session.require('clusters.remove', { clusterId, deleteData: false });
      const findSockets = () =>
        route.socketCount === 0 ? null : `${route.socketCount} sockets in lane ${lane.index}`;
      report.record('app resources', await stalls.within(RECOVERY_MS, findSockets));
    };
    await Promise.all(this.#lanes.map(closeLane));
    const findRest = async () => findLeftovers(baseline, await app.countResources());
    report.record('app resources', await stalls.within(RECOVERY_MS, findRest));
  }
}

function nameVariant({ action, driver, size }: Episode): string {
  return `${action} ${driver} ${size}`;
}
