/** Times the large jobs of three nodes that hold a copy of production, and their effect on another client. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import {
  ClusterService,
  KVService,
  LeaseService,
  RangeRequest,
  WatchRequest,
  WatchService,
} from '#proto/etcd/rpc.ts';
import type { Address } from '../client/call.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { exitedChildrenCpuSeconds } from '../processes.ts';
import type { Plan } from '../run.ts';
import { besideBystander } from './bystander.ts';
import { call, readUntil } from './calls.ts';
import {
  type DataSize,
  LAST_KEY,
  SHARED_LEASE,
  sizeOf,
  VALUE_BYTES,
  valueKey,
  writeSnapshot,
} from './data.ts';
import {
  JOBS,
  type Job,
  MEGABYTES,
  ONLINE_JOBS,
  type OnlineJob,
  renewalOf,
  timeOf,
} from './rows.ts';

const ALL = { key: Buffer.from('/'), rangeEnd: Buffer.from('0') };
const TIMEOUT_MS = 300_000;
const POLL_MS = 50;
/** After these jobs the servers still index or flush, so the CPU time and the renewals include `AFTERMATH_MS` more. */
const JOBS_WITH_AFTERMATH: readonly Job[] = ['restart', 'delete', 'revoke', 'compact'];
const AFTERMATH_MS = 1_500;
/** Otherwise both servers reject a change of members until those have been connected for five seconds. */
const NO_RECONFIG_CHECK = '--strict-reconfig-check=false';

interface ProductionPlan extends Omit<Plan, 'generator'> {
  fail(line: string): void;
}

export async function runProduction(plan: ProductionPlan): Promise<void> {
  const sizes = MEGABYTES.filter((megabytes) => JOBS.some((job) => isWanted(plan, job, megabytes)));
  if (sizes.length === 0) throw new Error('--only matches no row; see --help');
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-bench-'));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  const snapshot = join(dir, 'snapshot.db');
  for (const megabytes of sizes) {
    await writeSnapshot(plan.engines.at(-1) as Engine, sizeOf(megabytes), snapshot);
    for (let round = 0; round < plan.scale.rounds; round++) {
      for (const engine of plan.engines) {
        await runRound(plan, engine, megabytes, snapshot).catch((error: unknown) =>
          plan.fail(`${engine.name}: ${errorMessage(error)}`),
        );
      }
    }
  }
}

function isWanted(plan: ProductionPlan, job: Job, megabytes: number): boolean {
  return plan.wants(timeOf(job, megabytes).id);
}

async function runRound(
  plan: ProductionPlan,
  engine: Engine,
  megabytes: number,
  snapshot: string,
): Promise<void> {
  let started: Cluster | undefined;
  const cpuSeconds = () => exitedChildrenCpuSeconds() + (started?.cpuSeconds() ?? 0);
  const timed = async (job: Job, work: () => Promise<unknown>): Promise<void> => {
    const [startedMs, cpuBefore] = [performance.now(), cpuSeconds()];
    await work();
    const value = (performance.now() - startedMs) / 1_000;
    if (JOBS_WITH_AFTERMATH.includes(job)) await sleep(AFTERMATH_MS);
    const cpu = cpuSeconds() - cpuBefore;
    plan.results.add(timeOf(job, megabytes), engine.name, { value, cpuUsPerOperation: cpu * 1e6 });
    plan.say(
      `${engine.name}: ${job}, ${megabytes} MB: ${value.toFixed(2)} s, ${cpu.toFixed(2)} s CPU`,
    );
  };
  try {
    await timed('restore', async () => {
      const args = [...engine.args, NO_RECONFIG_CHECK];
      started = await Cluster.start({ ...engine, args }, 3, { snapshot });
      await Promise.all(started.addresses.map(untilServing));
    });
    // Each job works on what the earlier ones have left, so only those after the last wanted one are skipped.
    const jobs = JOBS.slice(0, JOBS.findLastIndex((job) => isWanted(plan, job, megabytes)) + 1);
    if (!jobs.includes('restart')) return;
    const cluster = started as Cluster;
    const members = [...cluster.addresses];
    await cluster.stop();
    await timed('restart', () => {
      cluster.launch();
      return Promise.all(members.map(untilServing));
    });
    for (const job of ONLINE_JOBS.filter((one) => jobs.includes(one))) {
      const work = jobsOn(cluster, await cluster.leader(), sizeOf(megabytes))[job];
      const { slowestRenewalMs, incidents } = await besideBystander(members, () =>
        timed(job, work),
      );
      plan.results.add(renewalOf(job, megabytes), engine.name, { value: slowestRenewalMs });
      const report = engine.name === 'raftdeck' ? plan.fail : plan.say;
      for (const incident of incidents) report(`${engine.name}: during ${job}: ${incident}`);
      if (job === 'add a member') await removeLearner(cluster);
    }
  } finally {
    await started?.destroy();
  }
}

function jobsOn(
  cluster: Cluster,
  leader: Address,
  size: DataSize,
): Record<OnlineJob, () => Promise<unknown>> {
  const everything = { marker: LAST_KEY, minBytes: size.values * VALUE_BYTES };
  const requestUnion = { $case: 'createRequest' as const, value: { ...ALL, startRevision: 1 } };
  const register = (peerUrl: string) =>
    call(leader, ClusterService.memberAdd, { peerURLs: [peerUrl], isLearner: true });
  return {
    list: () => readUntil(leader, KVService.range, RangeRequest.create(ALL), everything),
    replay: () =>
      readUntil(leader, WatchService.watch, WatchRequest.create({ requestUnion }), everything),
    'add a member': async () => untilHasData(await cluster.addMember(register), true),
    async delete() {
      const request = { key: valueKey(0), rangeEnd: valueKey(size.deleted), prevKv: false };
      assert.equal((await call(leader, KVService.deleteRange, request)).deleted, size.deleted);
    },
    revoke: () => call(leader, LeaseService.leaseRevoke, { ID: SHARED_LEASE }),
    async compact() {
      const { header } = await call(
        leader,
        KVService.range,
        RangeRequest.create({ key: LAST_KEY }),
      );
      await call(leader, KVService.compact, { revision: header?.revision ?? 0, physical: true });
    },
  };
}

async function removeLearner(cluster: Cluster): Promise<void> {
  const leader = await cluster.leader();
  const { members } = await call(leader, ClusterService.memberList, { linearizable: true });
  const ID = members.find(({ isLearner }) => isLearner)?.ID ?? 0n;
  await cluster.killLast();
  await call(leader, ClusterService.memberRemove, { ID });
}

function untilServing(member: Address): Promise<void> {
  return untilHasData(member, false);
}

async function untilHasData(member: Address, serializable: boolean): Promise<void> {
  const request = RangeRequest.create({ key: LAST_KEY, serializable });
  for (
    const endMs = performance.now() + TIMEOUT_MS;
    performance.now() < endMs;
    await sleep(POLL_MS)
  ) {
    const response = await call(member, KVService.range, request).catch(() => undefined);
    if (response?.count === 1) return;
  }
  throw new Error(`the member on port ${member.port} does not serve the data`);
}
