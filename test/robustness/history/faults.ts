import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import type { Random } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import type { Engine, TestCluster } from '../../support/cluster.ts';
import type { TestPostgres } from '../../support/postgres.ts';
import { databaseFaults, engineFaults } from './database-faults.ts';
import { fillQuota } from './fill.ts';
import type { Network } from './network.ts';
import type { PeerProxy } from './peer-proxy.ts';
import type { Recorder } from './recorder.ts';
import { replaceMember } from './replace.ts';

/** The time that a member or the cluster may take to respond after a fault is repaired, on a busy machine. */
const HEAL_MS = 120_000;
/** A member detects a full disk on its next write. */
const NOTICE_MS = 3_000;
const MAX_ROOM_BYTES = 16_384;
const MAX_DELAY_MS = 150;
/** One chunk in this many is lost. */
const LOSS = 50;
/** The amount of stderr to report for an unresponsive member. */
const STDERR_CHARACTERS = 2_000;

export interface Scene {
  recorder: Recorder;
  cluster: TestCluster;
  network: Network;
  engine: Engine;
  random: Random;
  /** Only set for the `database` engine, unless TEST_DATABASE_URL names its server. */
  postgres?: TestPostgres | undefined;
}

/** Injects a fault into member i. The fault lasts until the promise resolves. */
type Fault = (i: number) => Promise<void>;

/** Returns all faults, ordered so that a short run covers the widest variety. */
function faultsOf(scene: Scene): Fault[] {
  const { recorder, cluster, network, engine, random, postgres } = scene;
  const { proxies } = network;
  const count = cluster.members.length;
  const all = Array.from({ length: count }, (_, i) => i);
  const name = (i: number) => `m${i}`;
  const pause = () => sleep(500 + random.below(1_500));
  const restart = async (hit: number[], kind: string): Promise<void> => {
    recorder.fault(kind, hit.map(name));
    await Promise.all(hit.map((i) => cluster.at(i).kill('SIGKILL')));
    await sleep(random.below(1_500));
    for (const i of hit) cluster.at(i).run();
  };
  const forAWhile = async (kind: string, i: number, begin: () => void, end: () => void) => {
    recorder.fault(kind, [name(i)]);
    begin();
    await pause();
    end();
  };
  const everywhere = async (kind: string, begin: (proxy: PeerProxy) => void) => {
    recorder.fault(kind, all.map(name));
    for (const proxy of proxies) begin(proxy);
    await pause();
  };
  const signal = (i: number, which: NodeJS.Signals) => cluster.at(i).signal(which);
  const silently = async (kind: string, i: number, isDeaf: boolean) => {
    const { header } = await cluster.at(i).client.status();
    const id = header?.memberId ?? 0n;
    const begin = () => {
      network.mute(id);
      if (isDeaf) proxies[i]?.stall();
    };
    await forAWhile(kind, i, begin, () => network.release(id));
  };
  const kill: Fault = (i) => restart([i], 'kill');
  const killAll: Fault = () => restart(all, 'kill all');
  const stop: Fault = (i) =>
    forAWhile(
      'stop',
      i,
      () => signal(i, 'SIGSTOP'),
      () => signal(i, 'SIGCONT'),
    );
  if (postgres !== undefined) {
    return [kill, ...databaseFaults(postgres, recorder, random), stop, killAll];
  }
  if (cluster.database !== undefined) {
    return [kill, ...engineFaults(cluster.database, recorder, random), stop, killAll];
  }
  const ours: Fault[] = [
    (i) => silently('mute: outgoing traffic blocked', i, false),
    (i) => silently('isolate: all traffic of one member blocked', i, true),
    (i) => fillDisk(scene, i),
  ];
  const [mute, isolate, full] = ours as [Fault, Fault, Fault];
  const faults: Fault[] = [
    kill,
    (i) =>
      forAWhile(
        'gap: bytes dropped',
        i,
        () => proxies[i]?.discard(),
        () => {},
      ),
    stop,
    (i) =>
      forAWhile(
        'deaf: incoming traffic blocked',
        i,
        () => proxies[i]?.cut(),
        () => {},
      ),
    full,
    (i) => restart([i, (i + 1) % count], 'kill two'),
    isolate,
    (i) => replaceMember(scene, i),
    (i) =>
      forAWhile(
        'stall: incoming traffic delayed',
        i,
        () => proxies[i]?.stall(),
        () => {},
      ),
    killAll,
    () =>
      everywhere('slow: all traffic delayed', (proxy) =>
        proxy.slow(() => random.below(MAX_DELAY_MS)),
      ),
    () => everywhere('partition: all traffic blocked', (proxy) => proxy.cut()),
    mute,
    () => everywhere('lossy: links break', (proxy) => proxy.lose(() => random.below(LOSS) === 0)),
    () => fillQuota(scene),
  ];
  if (engine !== 'raftdeck') return faults.filter((fault) => !ours.includes(fault));
  return network.canMute ? faults : faults.filter((fault) => fault !== mute && fault !== isolate);
}

/**
 * Injects faults one at a time until aborted. After each fault, everything is repaired and the cluster must respond in
 * time; otherwise the promise rejects.
 */
export async function injectFaults(scene: Scene, signal: AbortSignal): Promise<void> {
  const { recorder, cluster, network, random } = scene;
  const count = cluster.members.length;
  const faults = faultsOf(scene);
  for (let turn = 0; !signal.aborted; turn++) {
    const leader = cluster.members.indexOf(await cluster.leader(undefined, HEAL_MS));
    const i = random.below(2) === 0 ? leader : random.below(count);
    await faults[turn % faults.length]?.(i);
    network.heal();
    const healedMs = recorder.nowMs;
    await waitUntilServing(cluster);
    const fault = recorder.history.faults.at(-1);
    if (fault !== undefined) fault.healedInMs = recorder.nowMs - healedMs;
  }
}

/** Waits until every member serves a linearizable read. */
async function waitUntilServing(cluster: TestCluster): Promise<void> {
  for (const { name, client, process } of cluster.members) {
    const read = () => client.get('any', false, 1_000).catch(() => undefined);
    try {
      await until(`${name} responds after all faults are healed`, read, HEAL_MS);
    } catch (error) {
      const { hasEnded, stderr } = process;
      const state = hasEnded ? 'the process has exited' : 'the process is running';
      throw new Error(`${errorMessage(error)}; ${state}: ${stderr.slice(-STDERR_CHARACTERS)}`);
    }
  }
}

/** Simulates a full disk by limiting the process's file size to slightly more than its current WAL segment. */
async function fillDisk({ recorder, cluster, random }: Scene, i: number): Promise<void> {
  const member = cluster.at(i);
  const node = member.process;
  const room = random.below(MAX_ROOM_BYTES);
  const limit = newestBytes(join(member.dataDir, 'member', 'wal')) + room;
  const set = spawnSync('prlimit', [`--pid=${node.pid}`, `--fsize=${limit}`], { encoding: 'utf8' });
  // The process may already have exited. That indicates a problem, which the next start will reveal.
  if (set.status !== 0 && !node.hasEnded) throw new Error(`prlimit: ${set.stderr}`);
  const full = recorder.fault('disk full', [`m${i}`], `no file beyond ${limit} bytes`);
  await Promise.race([node.exit, sleep(NOTICE_MS)]);
  full.detail += node.hasEnded ? ': the member exited' : ': the member kept running';
  await member.kill();
  member.run();
}

/** Returns the size of the file currently being written, which is the last by name. */
function newestBytes(dir: string): number {
  const last = readdirSync(dir).sort().at(-1);
  return last === undefined ? 0 : statSync(join(dir, last)).size;
}
