/**
 * The checks of Restraint that take minutes. They have their own app and a one-member cluster, so that they can run
 * beside the lanes, whose faults would reset what they measure.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#base/testing/wait.ts';
import type { CallInput } from '#contract/calls.ts';
import { hasSshd, startSshd, type TestSshd } from '#remote/testing/sshd.ts';
import { Cable } from '#services/testing/cable.ts';
import { Route, type RouteKind } from './network/route.ts';
import { judgeDials, judgeLogins, RECOVERY_MS, RESTRAINT_MS } from './oracles/limits.ts';
import { doubt, type Verdict } from './oracles/verdict.ts';
import { Report } from './report.ts';
import type { Target } from './run.ts';
import { AppProcess } from './system/app.ts';
import { Servers } from './system/servers.ts';
import { Stalls } from './system/stalls.ts';

/** Long enough for the app to take it for a sleep, and too short for the next regular dial to be due. */
const SLEEP_MS = 20_000;
const SELECT_MS = 1_500;
/** The dials of one attempt are over after this time. */
const ATTEMPT_MS = 6_000;
/** The third delay of an unused cluster, with time to spare. */
const NEXT_DIAL_MS = 170_000;

type Via = CallInput<'clusters.addRemote'>['via'];

/** A login that works until `reject` is called. */
interface Login {
  name: string;
  reject(): Promise<void> | void;
  countAttempts(): number;
}

export async function checkRestraint(target: Target): Promise<Report> {
  const sshd = hasSshd ? await startSshd() : undefined;
  const stalls = new Stalls();
  const app = new AppProcess(target.app, stalls, sshd?.path);
  const starting = Servers.start(target.server, 1, true);
  try {
    const [servers] = await Promise.all([starting, app.startFirst()]);
    const check = new RestraintCheck(app, servers, stalls);
    return await check.run(sshd).finally(() => check.dispose());
  } finally {
    stalls.dispose();
    await app.dispose();
    await sshd?.close();
    await (await starting.catch(() => undefined))?.dispose();
  }
}

class RestraintCheck {
  readonly #app: AppProcess;
  readonly #servers: Servers;
  readonly #stalls: Stalls;
  readonly #report = new Report();
  readonly #opened: { close(): void }[] = [];

  constructor(app: AppProcess, servers: Servers, stalls: Stalls) {
    this.#app = app;
    this.#servers = servers;
    this.#stalls = stalls;
  }

  async run(sshd: TestSshd | undefined): Promise<Report> {
    const report = this.#report;
    this.#app.session(0).open('clusters.follow', {}, () => {});
    const unused = await this.#openRoute('balancer');
    const unusedId = await this.#connect('unused', unused);
    const [{ cable }] = unused.relays as [Route['relays'][number]];
    const logins = [await this.#logInToProxy(), await this.#logInToEtcd()];
    if (sshd === undefined) report.record('rejected login', doubt('SSH: there is no sshd'));
    else logins.unshift(await this.#logInToSsh(sshd));
    const cutAtMs = Date.now();
    cable.cut(true);
    const verdicts = await Promise.all(logins.map((login) => this.#judgeLogin(login)));
    for (const verdict of verdicts) report.record('rejected login', verdict);
    report.record('unused cluster', judgeDials(cable.dialsAtMs.map((atMs) => atMs - cutAtMs)));
    await this.#checkDialsOnDemand(cable, unusedId);
    return report;
  }

  dispose(): void {
    for (const one of this.#opened) one.close();
  }

  async #judgeLogin({ name, reject, countAttempts }: Login): Promise<Verdict> {
    const before = countAttempts();
    await reject();
    this.#report.countFault('rejectedLogin');
    await sleep(RESTRAINT_MS);
    return judgeLogins(countAttempts() - before, name);
  }

  /** Each check starts just after a dial, so that the next regular one cannot pass it. */
  async #checkDialsOnDemand(cable: Cable, clusterId: string): Promise<void> {
    const expectDial = async (boundMs: number, what: string, act: () => void): Promise<void> => {
      const count = cable.dialsAtMs.length;
      act();
      const findProblem = () => (cable.dialsAtMs.length > count ? null : `no dial after ${what}`);
      this.#report.record('dial on demand', await this.#stalls.within(boundMs, findProblem));
    };
    await expectDial(NEXT_DIAL_MS, 'the last one', () => {});
    await sleep(ATTEMPT_MS);
    this.#app.signal('SIGSTOP');
    await sleep(SLEEP_MS);
    await expectDial(RECOVERY_MS, 'a sleep', () => this.#app.signal('SIGCONT'));
    await sleep(ATTEMPT_MS);
    await expectDial(SELECT_MS, 'selecting the cluster', () => {
      this.#app.session(0).open('cluster.overview', { clusterId }, () => {});
    });
  }

  async #logInToProxy(): Promise<Login> {
    const route = await this.#openRoute('tunnel');
    await this.#show(await this.#connect('proxy', route, route.via));
    const reject = (): void => {
      route.rejectsLogins = true;
      for (const { cable } of route.relays) cable.cut();
    };
    return { name: 'proxy', reject, countAttempts: () => route.loginCount };
  }

  async #logInToEtcd(): Promise<Login> {
    const { witness } = this.#servers;
    const route = await this.#openRoute('balancer');
    await this.#show(await this.#connect('password', route));
    let count = 0;
    route.intercept = ({ method }) => {
      if (method === 'Authenticate') count += 1;
      return undefined;
    };
    const reject = async (): Promise<void> => {
      witness.stopRecording();
      await witness.changePassword('another password');
      for (const { cable } of route.relays) cable.cut();
    };
    return { name: 'etcd', reject, countAttempts: () => count };
  }

  /** A cable in front of sshd counts the logins, and cuts the session. */
  async #logInToSsh({ dir }: TestSshd): Promise<Login> {
    const configFile = join(dir, 'ssh_config');
    const config = await readFile(configFile, 'utf8');
    const cable = new Cable(`ssh://127.0.0.1:${/Port (\d+)/.exec(config)?.[1]}`);
    this.#opened.push(cable);
    const { port } = new URL(await cable.open());
    await writeFile(configFile, `Port ${port}\nStrictHostKeyChecking no\n${config}`);
    const route = await this.#openRoute('balancer');
    await this.#show(await this.#connect('ssh', route, { kind: 'ssh', host: 'bastion' }));
    const reject = async (): Promise<void> => {
      await writeFile(join(dir, 'plain.pub'), '');
      cable.cut();
    };
    return { name: 'SSH', reject, countAttempts: () => cable.dialsAtMs.length };
  }

  async #openRoute(kind: RouteKind): Promise<Route> {
    const route = await Route.open(kind, this.#servers);
    this.#opened.push(route);
    return route;
  }

  async #connect(name: string, { endpoints }: Route, via?: Via): Promise<string> {
    const profile = { name, endpoints, via, user: this.#servers.user };
    return (await this.#app.session(0).require('clusters.addRemote', profile)).id;
  }

  /** Opens an overview and a watch, which both keep trying, and waits until the watch is open. */
  async #show(clusterId: string): Promise<void> {
    const session = this.#app.session(0);
    let isOpen = false;
    session.open('cluster.overview', { clusterId }, () => {});
    session.open('watch.open', { clusterId, key: Buffer.from('/key') }, ({ kind }) => {
      isOpen ||= kind === 'opened';
    });
    await until(`the watch of ${clusterId} is open`, () => isOpen);
  }
}
