/** Runs several commands on one data folder while one of them, or the app, is interrupted, suspended or killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { readAddress } from '#hosts/control/address.ts';
import { canMakeContainers } from '#test/support/containers.ts';
import { fail, type RecordVerdict, type Verdict, YES } from '../oracles/verdict.ts';
import { Report } from '../report.ts';
import type { Target } from '../run.ts';
import type { Command } from '../system/app.ts';
import { countKeys, JOBS, type Job, type JobContext } from './jobs.ts';
import { ownPidOf, type Place, sendSignal, wrapperFor } from './places.ts';
import { describeRound, type Part, planRounds, type Round } from './rounds.ts';
import { type Stage, withStage } from './stage.ts';

/** Covers a start, the work, and the longest wait for another process. */
const END_MS = 30_000;
/** The limit of the commands that start while the app is suspended. It is below their own limit for a silent app. */
const LIMIT_SECONDS = 3;

interface Prepared extends JobContext {
  job: Job;
  place: Place;
  keysBefore: number;
}

interface Started extends Prepared {
  command: Command;
  hasLimit: boolean;
}

export function checkCommands(target: Target, seed: number, rounds: number): Promise<Report> {
  return withStage(target, async (stage) => {
    const report = new Report();
    stage.app.onCrash = (problem) => report.record('app survives', fail(problem));
    let hasApp = false;
    const hasContainers = canMakeContainers();
    if (!hasContainers) console.log('Skipped the commands in containers, because unshare failed.');
    for (const round of planRounds(seed, rounds, hasContainers)) {
      if (round.hasApp !== hasApp) await (hasApp ? stage.app.stop('SIGTERM') : stage.app.start());
      hasApp = round.hasApp;
      const notes = [describeRound(round)];
      target.log?.(describeRound(round));
      for (const { job, place } of [...round.before, ...round.after]) {
        report.countAction(`concurrent ${job}`);
        if (place !== 'host') report.countAction(`command in a ${place}`);
      }
      const record: RecordVerdict = (rule, verdict) =>
        report.record(rule, verdict, undefined, notes);
      const hasStruck = await new RoundCheck(stage, round, record).run();
      if (hasStruck) report.countFault(`${round.signal} among commands`);
    }
    return report;
  });
}

class RoundCheck {
  readonly #stage: Stage;
  readonly #round: Round;
  readonly #record: RecordVerdict;
  readonly #started: Started[] = [];

  constructor(stage: Stage, round: Round, record: RecordVerdict) {
    this.#stage = stage;
    this.#round = round;
    this.#record = record;
  }

  /** Returns false if the victim had exited before the fault. */
  async run(): Promise<boolean> {
    const round = this.#round;
    const before = await this.#prepare(round.before, 'a');
    const after = await this.#prepare(round.after, 'b');
    for (const one of before) {
      const { job, command } = this.#start(one, false);
      if (one === before.at(-1) && round.delayMs !== undefined) await sleep(round.delayMs);
      else await this.#waitFor(one, () => !command.isRunning || job.isAtWork?.(command) === true);
    }
    const victim = round.victim === 'app' ? undefined : this.#started[round.victim];
    const hasStruck = victim?.command.isRunning ?? true;
    const send = (signal: NodeJS.Signals) =>
      victim ? sendSignal(victim.command, signal) : this.#stage.app.signal(signal);
    send(round.signal);
    for (const one of after) this.#start(one, victim === undefined);
    const others = this.#started.filter((one) => one !== victim);
    // A watch outlasts a suspended app, as it does any outage, but must report it.
    const watches = others.filter(
      ({ job, route }) => !victim && job.finish && route.list === 'saved',
    );
    await this.#checkOutcomes(others.filter((one) => !watches.includes(one)));
    for (const one of watches) await this.#waitFor(one, () => this.#namesObstacle(one));
    send('SIGCONT');
    await this.#checkOutcomes(watches);
    if (victim && (await this.#finish(victim)) && round.signal === 'SIGSTOP') {
      // Its requests may have timed out meanwhile, but nothing may have cancelled it or deleted its files.
      const { stderr, exit } = victim.command;
      const isExcused = (await exit) !== 0 && /^raftdeck: /m.test(stderr) && !/ENOENT/.test(stderr);
      if (!isExcused) this.#record('own outcome', await this.#judge(victim));
    }
    for (const one of this.#started) if (one.job.needs === 'list') await this.#checkUndo(one);
    return hasStruck;
  }

  async #checkOutcomes(commands: readonly Started[]): Promise<void> {
    await Promise.all(
      commands.map(async (one) => {
        if (await this.#finish(one)) this.#record('own outcome', await this.#judge(one));
      }),
    );
  }

  async #prepare(parts: readonly Part[], group: string): Promise<Prepared[]> {
    const stage = this.#stage;
    const prepared: Prepared[] = [];
    for (const [index, part] of parts.entries()) {
      const name = `job-${this.#round.id}${group}${index}`;
      const context = { stage, route: stage.routes[part.route], name, prefix: `/${name}/` };
      const job = await JOBS[part.job](context);
      prepared.push({ ...context, job, place: part.place, keysBefore: countKeys(context) });
    }
    return prepared;
  }

  #start(one: Prepared, isLimited: boolean): Started {
    const { args, limit, isPaged } = one.job;
    // A command on an unsaved address does not need the app, so it must succeed however slow the machine is.
    const hasLimit = isLimited && limit !== undefined && one.route.list !== 'unsaved';
    const command = this.#stage.run(
      hasLimit ? [...args, limit[0], LIMIT_SECONDS + limit[1]] : args,
      wrapperFor(one.place, one.name),
    );
    if (isPaged) command.process.stdout?.pause();
    const started = { ...one, command, hasLimit };
    this.#started.push(started);
    return started;
  }

  async #waitFor({ job }: Prepared, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const findProblem = async () =>
      (await isDone()) ? null : `"${job.args.join(' ')}" is waiting`;
    this.#record('bounded wait', await this.#stage.stalls.within(END_MS, findProblem));
  }

  /** Returns false if the command had to be killed. */
  async #finish(one: Started): Promise<boolean> {
    const { job, command } = one;
    command.process.stdout?.resume();
    await job.finish?.(command);
    await this.#waitFor(one, () => !command.isRunning);
    const hasExited = !command.isRunning;
    sendSignal(command, 'SIGKILL');
    await command.exit;
    return hasExited;
  }

  /** A command either does all of its work, or names a process that has what it needs. */
  async #judge(one: Started): Promise<Verdict> {
    const { job, command, route } = one;
    const code = await command.exit;
    await route.witness.sync();
    const isRight = await (code === 0 ? job.isComplete(command) : this.#namesObstacle(one));
    return isRight ? YES : fail(`"${job.args.join(' ')}" exited with ${code}: ${command.stderr}`);
  }

  async #namesObstacle(one: Started): Promise<boolean> {
    const { job, route, command, hasLimit } = one;
    const names = (pid: number | undefined) => new RegExp(`process ${pid}\\b`).test(command.stderr);
    const needsApp = route.list !== 'unsaved' || job.needs === 'folder';
    if (
      this.#round.victim === 'app' &&
      needsApp &&
      names(readAddress(this.#stage.app.dataDir)?.pid)
    ) {
      return !hasLimit || command.stderr.includes(`within ${LIMIT_SECONDS} s`);
    }
    const rivals = this.#started
      .filter((other) => other !== one && job.needs !== undefined && other.job.needs === job.needs)
      .filter((other) => job.needs === 'folder' || other.route.list === route.list);
    // The app runs the operations of saved clusters itself, so no command's process is in the way.
    const isInApp =
      this.#round.hasApp &&
      route.list === 'saved' &&
      command.stderr.includes('another bulk operation');
    return rivals.some((other) => isInApp || names(ownPidOf(other.command)));
  }

  /** Whatever became of a bulk command, a later one finds its operation and undoes all of it. */
  async #checkUndo(one: Started): Promise<void> {
    const { route, name, keysBefore } = one;
    let listed: { id: string; isRunning: boolean }[] = [];
    await this.#waitFor(one, async () => {
      const listing = this.#stage.run(['keys', 'operations', '--json', ...route.flags]);
      await listing.exit;
      listed = listing.parseLines();
      return listed.every(({ isRunning }) => !isRunning);
    });
    await route.witness.sync();
    if (countKeys(one) === keysBefore) return;
    const id = listed.find((operation) => JSON.stringify(operation).includes(name))?.id;
    if (id === undefined) return this.#record('undone state', fail(`${name} is not listed`));
    const undo = this.#stage.run(['keys', 'undo', id, ...route.flags]);
    const code = await undo.exit;
    await route.witness.sync();
    const problem = `${name} has ${countKeys(one)} keys instead of ${keysBefore}: ${undo.stderr}`;
    this.#record('undone state', code === 0 && countKeys(one) === keysBefore ? YES : fail(problem));
  }
}
