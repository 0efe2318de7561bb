/**
 * Follows the plans that `doctor` prints literally, under a writer, and checks what they did to the cluster. Like a
 * service manager, it starts a member only from its stored flags, and it ends by restarting every member.
 */
import { cpSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { posixWord } from '#common/shell/posix.ts';
import type { stepsJson } from '#hosts/cli/doctor/steps-report.ts';
import type { AccessSettings } from '#remote/access.ts';
import { causesOf, isHarmless } from '#services/diagnosis/testing/recordings.ts';
import type { TestMember } from '../../support/cluster.ts';
import { expectCauses, isFromOtherTests, type StagedIncident } from '../name-causes.ts';
import { readFlags, readSwitch } from '../printed-settings.ts';
import type { Report } from '../scene.ts';
import { Shell } from './shell.ts';
import { type Period, WRITTEN, Writer } from './writer.ts';

export type PrintedStep = ReturnType<typeof stepsJson>[number];

/** Does by hand what a step describes. `members` are those that the step names. */
export type Hand = (members: TestMember[], step: PrintedStep) => unknown;

interface Printed extends Report {
  steps: PrintedStep[];
  notes: string[];
}

export interface Following {
  /** The flags of `doctor`. Default: the addresses of all members. */
  flags?: string;
  /** The first `doctor` must name exactly its causes. */
  incident?: StagedIncident | undefined;
  /** By the step's id. They replace the usual ones. A fallback is taken only if it has one. */
  hands?: Record<string, Hand>;
  /** The finding outlasts its cause, so the last step is repeated until it has gone. */
  lingers?: true;
  /** Restarts the members that the operator was not given. */
  restartOthers?: () => Promise<unknown>;
}

const MAX_PLANS = 3;
const LINGER_MS = 200_000;
const FAILING = /^(member-(down|stalled|isolated)|peer-disconnected|no-quorum)$/;

/** A test that stages a slow link also has a hand that repairs it. */
function isUnstaged(cause: string, { hands = {} }: Following): boolean {
  return isFromOtherTests(cause) && hands['measure-network'] === undefined;
}

function isRepaired({ code, findings }: Report, following: Following): boolean {
  if (code === 0) return true;
  const causes = causesOf(findings).filter((cause) => !isHarmless(cause));
  return causes.length > 0 && causes.every((cause) => isUnstaged(cause, following));
}

export class Operator {
  readonly shell: Shell = new Shell();
  readonly writer: Writer;
  /** The members that must have every acknowledged write at the end. */
  urls: string[];
  /** Everything that `doctor` has printed. */
  readonly reports: Printed[] = [];
  readonly #members: readonly TestMember[];
  readonly #announced: Period[] = [];
  readonly #starting = new Set<TestMember>();
  #lastOutput = '';

  constructor(members: readonly TestMember[], urls?: string[], access?: AccessSettings) {
    this.#members = members;
    this.urls = urls ?? members.map(({ clientUrl }) => clientUrl);
    this.writer = new Writer(this.urls, access);
  }

  /** Resolves with the ids of the steps that were taken. */
  async follow(following: Following = {}): Promise<string[]> {
    const { flags = `--endpoints ${this.urls.join()}` } = following;
    const first = this.#examine(this.shell.line(`doctor ${flags}`));
    if (following.incident !== undefined) await expectCauses(following.incident, first);
    let report = await first;
    for (const note of report.notes) {
      const command = /: (\S*raftdeck connections edit .*)$/.exec(note)?.[1];
      if (command !== undefined) await this.shell.succeed(command);
    }
    const startedAt = this.writer.now;
    const taken: string[] = [];
    for (let plans = 1; !isRepaired(report, following); plans++) {
      expect(plans, this.#describe(taken)).toBeLessThanOrEqual(MAX_PLANS);
      const last = report.steps.at(-1);
      expect(last?.command, this.#describe(taken)).toMatch(/ doctor\b/);
      for (const step of report.steps.slice(0, -1)) {
        if (await this.#take(step, following)) taken.push(step.id);
      }
      await this.#awaitStarts();
      const examine = async () => {
        report = await this.#examine(last?.command ?? '');
        return isRepaired(report, following);
      };
      await (following.lingers ? until('the finding has gone', examine, LINGER_MS) : examine());
      if (last?.id === 'verify')
        expect(isRepaired(report, following), this.#describe(taken)).toBe(true);
    }
    expect(report.health === 'healthy').toBe(report.code === 0);
    await this.#checkOutages(startedAt);
    await this.#restartAll();
    await following.restartOthers?.();
    await this.#checkWrites();
    return taken;
  }

  /** Copies the writer's keys from a snapshot or a database file to a cluster. */
  async copyWrites(file: string, to: string): Promise<void> {
    const { shell } = this;
    const exporting = shell.line(`keys export --prefix ${WRITTEN} --snapshot ${posixWord(file)}`);
    await shell.succeed(
      `${exporting} | ${shell.line(`keys import --overwrite --endpoints ${to}`)}`,
    );
  }

  /** Starts a member without waiting, because its quorum may need the next one. */
  start(member: TestMember): void {
    this.#starting.add(member.run());
  }

  /** Stops a member, and moves its data to the folder DATA_DIR.aside. */
  async setAside(member: TestMember): Promise<void> {
    await member.kill('SIGTERM');
    mkdirSync(`${member.dataDir}.aside`);
    renameSync(join(member.dataDir, 'member'), join(`${member.dataDir}.aside`, 'member'));
  }

  /** Stores the flags in a text, by default the output of the last command, and starts the member. */
  async join(member: TestMember, text: string = this.#lastOutput): Promise<void> {
    for (const [name, value] of Object.entries(readFlags(text))) {
      member.setFlag(name, value.replace(/\bNAME=/, `${member.flag('name')}=`));
    }
    await member.start();
    this.writer.resume();
  }

  /** Adds a stopped member that the cluster no longer lists. */
  async replace(member: TestMember, through: TestMember): Promise<void> {
    const run = (args: string) =>
      this.shell.succeed(this.shell.line(`members ${args} --endpoints ${through.clientUrl}`));
    await this.setAside(member);
    await this.join(member, await run(`add --name ${member.name} --peer-urls ${member.peerUrl}`));
    await run(`promote ${member.name}`);
  }

  /** Returns the hands that take the fallbacks for a lost quorum. */
  lastResortOn(survivor: TestMember): Record<string, Hand> {
    return {
      'save-survivors': async () => {
        await survivor.kill('SIGTERM');
        cpSync(survivor.dataDir, `${survivor.dataDir}.copy`, { recursive: true });
      },
      'force-new-cluster': (_, { text }) => {
        survivor.setFlag(readSwitch('Add', text), true);
        return survivor.start();
      },
      'end-forced-start': (_, step) => this.#usualHands['end-forced-start']?.([survivor], step),
      'rejoin-others': async () => {
        for (const one of this.#members) if (one !== survivor) await this.replace(one, survivor);
      },
    };
  }

  /** Restarts members one at a time, the leader last. */
  async restart(members: readonly TestMember[], change: (member: TestMember) => unknown) {
    const leads = await Promise.all(members.map((member) => member.leads()));
    const leader = members[leads.indexOf(true)];
    for (const member of [
      ...members.filter((one) => one !== leader),
      ...(leader ? [leader] : []),
    ]) {
      await member.kill('SIGTERM');
      await change(member);
      await member.start();
      await until(
        `${member.name} serves`,
        passes(() => member.client.get('/', false, 1_000)),
      );
    }
  }

  async #take(step: PrintedStep, following: Following): Promise<boolean> {
    const { hands = {} } = following;
    if (step.id === 'measure-network' && isUnstaged('slow-peer', following)) return false;
    if (step.isFallback && hands[step.id] === undefined) return false;
    const from = this.writer.now;
    if (step.command === null) {
      const hand = hands[step.id] ?? this.#usualHands[step.id];
      if (hand === undefined) expect.unreachable(`nobody can do ${step.id}: ${step.text}`);
      await hand(
        this.#members.filter(({ name }) => step.members.includes(name)),
        step,
      );
    } else if (step.id === 'confirm-working') {
      await this.#awaitStarts();
      const { findings } = await this.#examine(step.command);
      const failing = findings.filter(({ id }) => FAILING.test(id));
      const plan = this.reports.at(-2)?.steps.map(({ id, members }) => `${id} ${members}`);
      expect(failing, `in the plan ${plan?.join('; ')}`).toEqual([]);
    } else {
      this.#lastOutput = await this.shell.succeed(step.command);
      await hands[step.id]?.([], step);
    }
    if (step.interrupts === 'cluster') this.#announced.push({ from, to: this.writer.now });
    return true;
  }

  readonly #usualHands: Record<string, Hand> = {
    'start-member': (members) => {
      for (const member of members) member.hasEnded ? this.start(member) : member.signal('SIGCONT');
    },
    'start-others': (_, { text }) => {
      for (const member of this.#members) if (text.includes(member.clientUrl)) this.start(member);
    },
    'save-folders': (members) => {
      for (const { dataDir } of members) cpSync(dataDir, `${dataDir}.copy`, { recursive: true });
    },
    'set-aside': (members) => Promise.all(members.map((member) => this.setAside(member))),
    'start-empty': ([member]) => member && this.join(member),
    'remove-force-flag': ([member], { text }) => member?.setFlag(readSwitch('Remove', text), null),
    'end-forced-start': (members, { text }) =>
      this.restart(members, (member) => member.setFlag(readSwitch('Remove', text), null)),
  };

  async #awaitStarts(): Promise<void> {
    await Promise.all([...this.#starting].map((member) => member.waitUntilReady()));
    this.#starting.clear();
  }

  async #examine(line: string): Promise<Printed> {
    const { code, stdout, stderr } = await this.shell.paste(`${line} --json`);
    expect(code, `${line}\n${stdout}${stderr}`).toBeLessThan(2);
    expect(stdout).not.toContain('secret');
    const report = { ...JSON.parse(stdout), code };
    this.reports.push(report);
    return report;
  }

  async #checkOutages(startedAt: number): Promise<void> {
    const { writer } = this;
    const endedAt = writer.now;
    await until('the cluster accepts writes', () => writer.hasWrittenSince(endedAt));
    const isAnnounced = (outage: Period) =>
      this.#announced.some(({ from, to }) => from <= outage.to && outage.from <= to);
    const unannounced = writer.outagesSince(startedAt).filter((outage) => !isAnnounced(outage));
    expect(unannounced, 'outages that the plan did not announce').toEqual([]);
  }

  /** The others take a write while a member is down, which a setting that was left behind would then destroy. */
  async #restartAll(): Promise<void> {
    const { writer } = this;
    for (const member of this.#members) {
      await member.kill('SIGTERM');
      const stoppedAt = writer.now;
      if (this.#members.length > 2) {
        await until('the others accept a write', () => writer.hasWrittenSince(stoppedAt));
      }
      await member.start();
      await until(
        `${member.name} serves`,
        passes(() => writer.missingAt(member.clientUrl)),
      );
    }
  }

  async #checkWrites(): Promise<void> {
    const { writer } = this;
    const restartedAt = writer.now;
    await until('the cluster accepts writes', () => writer.hasWrittenSince(restartedAt));
    await writer.stop();
    expect(this.#members.filter(({ hasEnded }) => hasEnded).map(({ log }) => log)).toEqual([]);
    for (const url of this.urls) expect(await writer.missingAt(url), `lost at ${url}`).toEqual([]);
  }

  #describe(taken: readonly string[]): string {
    const { findings, steps } = this.reports.at(-1) ?? {};
    return `after ${taken.join(', ')}: ${JSON.stringify({ findings, steps })}`;
  }
}

/** The steps that replace a member of a remote cluster. */
export const REJOIN: string[] = ['add-member', 'start-empty', 'promote-member'];
