/** Times complete commands of Raftdeck and etcdctl, in turn, against a real etcd on loopback or behind a slow link. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { programPath } from '../../support/programs/find.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { authority } from '../client/call.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { runCommand, STDOUT_FILE } from '../command.ts';
import { NO_DELAY, Relays } from '../relays.ts';
import { EMPTY_NODE, ETCDCTL, jobMeasurement } from '../report/remote-tables.ts';
import type { Results } from '../report/table.ts';
import { inTurn } from '../run.ts';
import type { Sample } from '../workloads.ts';
import { Bastion } from './bastion.ts';
import { STORES, type StoreName } from './data.ts';
import type { Job, Step, Workspace } from './jobs.ts';
import type { Link } from './links.ts';
import { withOpenApp } from './open-app.ts';
import type { Run } from './selection.ts';

/** etcdctl's defaults of 2 and 5 s are too short for these links. */
const ETCDCTL_TIMEOUTS = ['--dial-timeout=30s', '--command-timeout=10m'];
const EMPTY_FILE = 'empty.cjs';
const CONNECTION = 'saved';

export interface RemotePlan {
  etcd: Engine;
  /** The `bin/raftdeck` of each build, by its name in the results. */
  builds: ReadonlyMap<string, string>;
  rounds: number;
  /** Also times an empty Node program in every round. */
  timesNode?: boolean;
  results: Results;
  say: (line: string) => void;
  /** Reports a measurement that failed. The others still run. */
  fail: (line: string) => void;
}

interface Server {
  cluster: Cluster;
  etcd: EtcdConnection;
  /** The relay whose address the member advertises, so that no client can bypass the link. */
  relays: Relays;
  /** The member's own address, which is only used on its side of the link. */
  address: string;
}

export async function runJobs(plan: RemotePlan, runs: readonly Run[]): Promise<void> {
  const bastion = runs.some(({ link }) => link.usesSsh) ? await Bastion.start() : undefined;
  try {
    for (const store of new Set(runs.map(({ job }) => job.store))) {
      const ofStore = runs.filter(({ job }) => job.store === store);
      const isRelayed = ofStore.some(({ link }) => link.speed !== null);
      await withServer(plan.etcd, store, isRelayed, async (server) => {
        for (const { job, link } of ofStore) {
          const speed = link.speed ?? NO_DELAY;
          server.relays.setSpeed(link.usesSsh ? NO_DELAY : speed);
          bastion?.relays.setSpeed(speed);
          const bench = { ...server, bastion: link.usesSsh ? bastion : undefined };
          await runRounds(plan, job, link, bench);
        }
      });
    }
  } finally {
    await bastion?.close();
  }
}

async function withServer(
  engine: Engine,
  store: StoreName,
  isRelayed: boolean,
  work: (server: Server) => Promise<void>,
): Promise<void> {
  const relays = new Relays();
  const cluster = await Cluster.start(engine, 1, isRelayed ? { clients: relays } : {});
  const address = authority(await cluster.leader());
  const etcd = new EtcdConnection([`http://${address}`], { timeoutMs: 60_000 });
  try {
    await STORES[store](etcd);
    await work({ cluster, etcd, relays, address });
  } finally {
    etcd.dispose();
    relays.close();
    await cluster.destroy();
  }
}

/** A server, and the sshd through which the commands reach it, if any. */
type Bench = Server & { bastion: Bastion | undefined };

async function runRounds(plan: RemotePlan, job: Job, link: Link, bench: Bench): Promise<void> {
  const measurement = jobMeasurement(job, link);
  const tools = [...plan.builds.keys(), ...(job.etcdctl.length > 0 ? [ETCDCTL] : [])];
  for (let round = 0; round < plan.rounds; round++) {
    if (plan.timesNode) plan.results.add(measurement, EMPTY_NODE, await runEmptyNode());
    for (const tool of inTurn(tools, round)) {
      const label = `round ${round + 1} ${measurement.id} ${tool}`;
      const workspace = { etcd: bench.etcd, dir: tempDir() };
      try {
        await job.prepare?.(workspace);
        const build = plan.builds.get(tool);
        const sample = await (build === undefined
          ? runEtcdctl(job, bench, workspace)
          : runRaftdeck(build, job, bench, workspace));
        plan.results.add(measurement, tool, sample);
        const cpuMs = (sample.cpuUsPerOperation ?? Number.NaN) / 1_000;
        plan.say(`${label}: ${sample.value.toFixed(2)} s, ${cpuMs.toFixed(0)} ms of etcd's CPU`);
      } catch (error) {
        // The failed round makes the median unknown, so it cannot be published.
        plan.results.add(measurement, tool, { value: Number.NaN });
        plan.fail(`${label} failed: ${errorMessage(error)}`);
      } finally {
        removeDir(workspace.dir);
      }
    }
  }
}

/** Runs an empty file, because `node -e` starts differently. */
async function runEmptyNode(): Promise<Sample> {
  const dir = tempDir();
  try {
    writeFileSync(join(dir, EMPTY_FILE), '');
    return { value: await runCommand([process.execPath], { args: [EMPTY_FILE] }, dir) };
  } finally {
    removeDir(dir);
  }
}

/** Each command has a new data folder. Only a saved connection can use SSH, so that is added first. */
async function runRaftdeck(
  build: string,
  job: Job,
  { cluster, address, bastion }: Bench,
  workspace: Workspace,
): Promise<Sample> {
  const run = (invocation: Pick<Step, 'args'>) =>
    runCommand([process.execPath, build], invocation, workspace.dir, bastion?.variables);
  let target = ['--endpoints', cluster.clientUrls.join()];
  if (bastion !== undefined || job.isSaved) {
    const settings = bastion ? ['--endpoints', address, '--ssh', bastion.destination] : target;
    await run({ args: ['connections', 'add', CONNECTION, ...settings, '--no-test'] });
    target = ['--cluster', CONNECTION];
  }
  const measure = () => runSteps([job.raftdeck], target, run, cluster, workspace);
  return job.hasApp ? withOpenApp(build, workspace.dir, measure) : measure();
}

/** Through SSH, the time includes one login, as Raftdeck's does. */
async function runEtcdctl(
  job: Job,
  { cluster, address, bastion }: Bench,
  workspace: Workspace,
): Promise<Sample> {
  const run = (step: Step) => runCommand([programPath('etcdctl')], step, workspace.dir);
  const runAt = (endpoint: string) =>
    runSteps(job.etcdctl, ['--endpoints', endpoint, ...ETCDCTL_TIMEOUTS], run, cluster, workspace);
  if (bastion === undefined) return runAt(cluster.clientUrls.join());
  const startedMs = performance.now();
  return bastion.withForward(address, async (local) => {
    const loginSeconds = (performance.now() - startedMs) / 1_000;
    const sample = await runAt(local);
    return { ...sample, value: loginSeconds + sample.value };
  });
}

/** Returns the seconds of all steps, and the CPU time that etcd used meanwhile. Throws if a result is incomplete. */
async function runSteps(
  steps: readonly Step[],
  flags: readonly string[],
  run: (step: Step) => Promise<number>,
  cluster: Cluster,
  workspace: Workspace,
): Promise<Sample> {
  const sample = { value: 0, cpuUsPerOperation: 0 };
  for (const step of steps) {
    const cpuBefore = cluster.threadCpuSeconds();
    sample.value += await run({ ...step, args: [...step.args, ...flags] });
    sample.cpuUsPerOperation += (cluster.threadCpuSeconds() - cpuBefore) * 1e6;
    await step.check(readFileSync(join(workspace.dir, STDOUT_FILE), 'utf8'), workspace);
  }
  return sample;
}
