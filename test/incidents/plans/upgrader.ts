/** An operator who takes the printed steps of an upgrade on real etcd. Versions and flags come from the printed text. */
import { expect, onTestFinished } from 'vitest';
import { builtEtcd, builtEtcdutl } from '../../support/etcd-versions.ts';
import { ETCD, Lab, type Member } from '../startup/lab.ts';
import { Shell } from './shell.ts';

/** 3.5.4 neither stores a promotion nor deletes stale members. 3.6.11 is the oldest release that 3.7 accepts. */
export const PROGRAMS: Record<string, string | undefined> = {
  ...ETCD,
  '3.5.4': builtEtcd('3.5.4'),
  '3.6': builtEtcd('3.6.11'),
  etcdutl: builtEtcdutl('3.5.37'),
};

const PROBE_EVERY_MS = 500;

interface PrintedStep {
  id: string;
  text: string;
  members: string[];
  isFallback: boolean;
  command: string | null;
}

interface Report {
  code: number;
  summary: string;
  findings: { id: string; member: string }[];
  checks: { id: string; result: string; details: { members: string[]; text: string }[] }[];
  steps: PrintedStep[];
}

/** Returns the checks whose result is not yes. */
export function obstaclesOf({ checks }: Report): Record<string, string> {
  return Object.fromEntries(
    checks.filter(({ result }) => result !== 'yes').map(({ id, result }) => [id, result]),
  );
}

export class Upgrader {
  readonly shell = new Shell();
  readonly lab: Lab;
  readonly members: [Member, Member, Member];
  /** The ids of the fallbacks that applied. */
  readonly fallbacks: string[] = [];
  /** Whether /health is probed all the time. */
  isProbed = true;
  #hasV2Content = false;

  private constructor(lab: Lab, members: [Member, Member, Member]) {
    this.lab = lab;
    this.members = members;
  }

  static async start(
    version: string,
    count: number,
    flags: Record<string, string> = {},
    variables: Record<string, string> = {},
  ): Promise<Upgrader> {
    const lab = new Lab('3.7', flags);
    onTestFinished(() => lab.dispose());
    const members = await lab.prepare(count);
    for (const member of members) {
      member.program = PROGRAMS[version];
      Object.assign(member.variables, variables);
    }
    await Promise.all(members.map((member) => member.start()));
    await lab.write(members[0], '/key/', 3);
    const upgrader = new Upgrader(lab, members);
    const timer = setInterval(() => void upgrader.probeHealth(), PROBE_EVERY_MS);
    onTestFinished(() => clearInterval(timer));
    await upgrader.awaitClusterVersion(version);
    await upgrader.probeHealth();
    return upgrader;
  }

  /** Does what a kubelet or a load balancer does. On some versions, that writes a v2 request to the WAL. */
  async probeHealth(): Promise<void> {
    if (!this.isProbed) return;
    const probe = ({ clientUrl }: Member) =>
      fetch(`${clientUrl}/health`, { signal: AbortSignal.timeout(5_000) }).then((one) =>
        one.text(),
      );
    await Promise.allSettled(this.members.map(probe));
  }

  line(args: string, members: readonly Member[] = this.members): string {
    return this.shell.line(`${args} --endpoints ${members.map(({ clientUrl }) => clientUrl)}`);
  }

  /** Runs `doctor --upgrade`, or the given command. */
  async check(line: string = this.line('doctor --upgrade')): Promise<Report> {
    const { code, stdout, stderr } = await this.shell.paste(`${line} --json`);
    expect(stdout, stderr).toContain('"steps"');
    return { ...JSON.parse(stdout), code };
  }

  /** Takes the steps, and returns the report of the last one, which examines the cluster again. */
  async follow(report: Report): Promise<Report> {
    for (const step of report.steps.slice(0, -1)) {
      if (step.command !== null) await this.shell.succeed(step.command);
      else if (!step.isFallback) await this.#take(step, report);
      else if (this.#hasV2Content) await this.#cureV2(step, report);
    }
    expect(this.#hasV2Content, 'etcdutl finds v2 content after the steps').toBe(false);
    return this.check(report.steps.at(-1)?.command ?? '');
  }

  /** Follows a plan that ends with the upgrade, and expects a healthy cluster with its keys. */
  async finish(report: Report, version: string): Promise<void> {
    expect(report.steps.at(-2)?.id).toBe('upgrade-minor');
    const { findings } = await this.follow(report);
    // A busy machine can cause other findings.
    expect(findings.filter(({ id }) => /^(member-|version-|diverged)/.test(id))).toEqual([]);
    await this.expectIntact(version);
  }

  async expectIntact(version: string): Promise<void> {
    await this.awaitClusterVersion(version);
    for (const member of this.members) {
      expect(await this.lab.keys(member)).toEqual(['/key/0', '/key/1', '/key/2']);
      const { members } = await this.lab.connect(member).memberList();
      expect(members.map(({ isLearner }) => isLearner)).toEqual(this.members.map(() => false));
    }
  }

  async awaitClusterVersion(version: string): Promise<void> {
    const enabled = new RegExp(`enabled capabilities for version.*[ "]${version.slice(0, 3)}`);
    for (const member of this.members) await member.logs(enabled);
  }

  async install(version: string, members: readonly Member[] = this.members): Promise<void> {
    expect(PROGRAMS).toHaveProperty([version]);
    for (const member of members) member.program = PROGRAMS[version];
    await this.#restart(members);
  }

  /** Sends the request of `etcdctl downgrade`, which Debian's etcdctl does not have yet. */
  async requestDowngrade(action: string, version = ''): Promise<void> {
    const body = JSON.stringify({ action: action.toUpperCase(), version });
    const url = `${this.members[0].clientUrl}/v3/maintenance/downgrade`;
    const response = await fetch(url, { method: 'POST', body });
    expect(response.status, await response.text()).toBe(200);
  }

  /** Adds and starts a learner, and returns it with its ID. */
  async addLearner(): Promise<[Member, string]> {
    const [member] = await this.lab.prepare(1);
    const add = this.line(`members add --peer-urls ${member.peerUrl} --name ${member.name} --json`);
    const { id, settings } = JSON.parse(await this.shell.succeed(add));
    member.flags['initial-cluster'] = settings.ETCD_INITIAL_CLUSTER;
    member.flags['initial-cluster-state'] = 'existing';
    member.program = this.members[0].program;
    await member.start();
    return [member, id];
  }

  async #take({ id, text, members: names }: PrintedStep, report: Report): Promise<void> {
    // A member that shares its name with a stale one has a suffix.
    const members = this.members.filter(({ name }) => names.some((one) => one.startsWith(name)));
    switch (id) {
      case 'upgrade':
      case 'upgrade-minor':
      case 'downgrade':
        return this.install(/latest release of etcd (3\.\d)/.exec(text)?.[1] ?? '', members);
      case 'cancel-downgrade':
        return this.requestDowngrade(/etcdctl downgrade (\w+)/.exec(text)?.[1] ?? '');
      case 'change-flags':
        for (const member of members) changeFlags(member, report);
        return this.#restart(members);
      case 'check-variables':
        for (const [, name = ''] of text.matchAll(/Unset (\w+)=/g))
          for (const member of members) delete member.variables[name];
        return;
      case 'clear-v2':
        await fetch(`${this.members[0].clientUrl}/v2/keys/k`, { method: 'DELETE' });
        return;
      case 'snapshot-v2':
      case 'prepare-removal':
        return this.#forceSnapshot(members, text);
      case 'remove-stale': {
        const [, args = '', at = ''] =
          /run raftdeck (.+) with only the address of (\S+)/.exec(text) ?? [];
        await this.shell.succeed(
          this.line(
            args,
            this.members.filter(({ name }) => at.startsWith(name)),
          ),
        );
        return;
      }
      case 'check-v2':
        return this.#checkV2(text);
      default:
        expect(id).toBe('restart-members');
        return this.#restart(members);
    }
  }

  async #checkV2(text: string): Promise<void> {
    const args = /Run etcdutl (.+?) DIR/.exec(text)?.[1];
    this.#hasV2Content = false;
    for (const { dataDir } of this.members) {
      const copy = `${dataDir}-checked`;
      await this.shell.succeed(`rm -rf ${copy} && cp -r ${dataDir} ${copy}`);
      const { code, stdout, stderr } = await this.shell.paste(
        `${PROGRAMS.etcdutl} ${args} ${copy}`,
      );
      if (code !== 0) expect(stdout + stderr).toMatch(/v2 ?store|v2 /i);
      this.#hasV2Content ||= code !== 0;
    }
  }

  /** Takes a fallback for v2 content, and repeats the check. */
  async #cureV2(step: PrintedStep, report: Report): Promise<void> {
    const find = (wanted: string) => report.steps.find(({ id }) => id === wanted) as PrintedStep;
    this.fallbacks.push(step.id);
    if (step.id === 'clear-v2') {
      const [member] = this.members;
      const [, flag = ''] = /Restart one member with --([\w-]+)/.exec(step.text) ?? [];
      member.flags[flag] = 'true';
      await this.#restart([member]);
      await this.#take(step, report);
      delete member.flags[flag];
      await this.#restart([member]);
    }
    await this.#take(find('snapshot-v2'), report);
    await this.#take(find('check-v2'), report);
  }

  async #forceSnapshot(members: readonly Member[], text: string): Promise<void> {
    const [, flag = '', value = '', line = ''] =
      /with --(\S+)=(\d+).* logs "(.+?)"/.exec(text) ?? [];
    for (const member of members) {
      member.flags[flag] = value;
      await this.#restart([member]);
      await member.logs(new RegExp(line));
      delete member.flags[flag];
    }
    await this.#restart(members);
  }

  async #restart(members: readonly Member[]): Promise<void> {
    for (const member of members) {
      await member.stop();
      await member.start();
      await this.lab.keys(member);
      await this.probeHealth();
    }
  }
}

function changeFlags({ name, flags, variables }: Member, { checks }: Report): void {
  const details = checks.find(({ id }) => id === 'flags')?.details ?? [];
  const text = details.find(({ members }) => members.includes(name))?.text ?? '';
  for (const [, variable = ''] of text.matchAll(/Remove (ETCD_\w+)/g)) delete variables[variable];
  for (const [, old = '', added, value] of text.matchAll(
    /(?:Remove|Replace) --([\w-]+)(?: with --([\w-]+)(?:=(\S+))?)?\./g,
  )) {
    if (added !== undefined) flags[added] = value ?? flags[old] ?? '';
    delete flags[old];
  }
}
