/** Measures the cost of an idle cluster, and how long it takes to elect a new leader after losing one. */
import { setTimeout as sleep } from 'node:timers/promises';
import { StatusRequest, StatusResponse } from '#proto/etcd/rpc.ts';
import { FaultSet } from '#proto/raftdeck/inspect.ts';
import { LOCAL_TIMING } from '#supervisor/definition.ts';
import { type Address, callOn, callOnce } from './client/call.ts';
import { ClientConnection } from './client/connection.ts';
import { framed, Path } from './client/messages.ts';
import { Cluster, type Engine } from './cluster.ts';
import type { Results } from './report/table.ts';
import type { Measurement } from './workloads.ts';

export interface IdleScale {
  /** The delay between the first election and the measurement, so that JIT compilers and garbage collectors settle. */
  restMs: number;
  durationMs: number;
  /** The number of trials for each kind of leader loss. */
  tries: number;
}

export interface IdlePlan {
  engines: Engine[];
  scale: IdleScale;
  results: Results;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

const NODES = 3;
const IDLE = '3 idle nodes';
const CPU: Measurement = {
  id: 'idle-cpu',
  title: `${IDLE}, CPU time`,
  unit: '% of a core',
};
const WAKE_UPS: Measurement = {
  id: 'idle-wake-ups',
  title: `${IDLE}, wake-ups`,
  unit: '/s',
};
const MEMORY: Measurement = {
  id: 'idle-memory',
  title: `${IDLE}, memory`,
  unit: 'MiB',
};

export const IDLE_ROWS = [CPU, WAKE_UPS, MEMORY];

/** A kind of leader failure, and how to repair it. */
interface Loss extends Measurement {
  /** Whether this failure can also be injected into etcd. */
  ofAll: boolean;
  lose(cluster: Cluster, leader: Address): Promise<void>;
  mend(cluster: Cluster, leader: Address): Promise<void>;
}

const FAULTS_PATH = '/raftdeck.inspect.FaultLab/Set';
const FAULT_LAB = '--experimental-fault-lab';
/** The timing that the app uses for its own clusters. */
const TIMING = [
  ...['--heartbeat-interval', String(LOCAL_TIMING.heartbeatMs)],
  ...['--election-timeout', String(LOCAL_TIMING.electionMs)],
];

const LOSSES: readonly Loss[] = [
  {
    id: 'loss-kill',
    title: 'no leader after kill -9',
    unit: 'ms',
    ofAll: true,
    lose: (cluster, leader) => cluster.signal(leader, 'SIGKILL'),
    mend: async (cluster) => cluster.launch(),
  },
  {
    id: 'loss-stop',
    title: 'no leader after SIGSTOP',
    unit: 'ms',
    ofAll: true,
    lose: (cluster, leader) => cluster.signal(leader, 'SIGSTOP'),
    mend: (cluster, leader) => cluster.signal(leader, 'SIGCONT'),
  },
  {
    id: 'loss-cut',
    title: 'no leader after its links are cut',
    unit: 'ms',
    ofAll: false,
    lose: async (cluster, leader) => {
      const ids = await Promise.all(cluster.addresses.map(async (a) => (await statusOf(a)).id));
      const links = ids.map((peer) => ({ peer, cutOutgoing: true, cutIncoming: true }));
      await setFaults(leader, FaultSet.fromPartial({ links }));
    },
    mend: (_cluster, leader) => setFaults(leader, FaultSet.create()),
  },
];

/** The pause between failures. It lets the leader go idle and randomizes the failure within the heartbeat cycle. */
const CALM_MS = { from: 1_500, to: 2_500 };
const LOSS_TIMEOUT_MS = 30_000;
const LOOK_MS = 2;

export async function runIdle(given: IdlePlan): Promise<void> {
  const engines = given.engines.map((engine) => ({ ...engine, args: [...engine.args, ...TIMING] }));
  const plan = { ...given, engines };
  if (plan.wants('idle')) await runRest(plan);
  for (const loss of LOSSES) if (plan.wants(loss.id)) await runLosses(plan, loss);
}

/** Measures all servers concurrently, since only their own CPU time counts, not when they are scheduled. */
async function runRest({ engines, scale, results, say }: IdlePlan): Promise<void> {
  const clusters: Cluster[] = [];
  try {
    for (const engine of engines) clusters.push(await Cluster.start(engine, NODES));
    await sleep(scale.restMs);
    const before = clusters.map(countersOf);
    await sleep(scale.durationMs);
    for (const [i, cluster] of clusters.entries()) {
      const { atMs, cpuSeconds, wakeUps } = before[i] as ReturnType<typeof countersOf>;
      const now = countersOf(cluster);
      const seconds = (now.atMs - atMs) / 1000;
      const { name } = cluster.engine;
      const figures = [
        [CPU, (100 * (now.cpuSeconds - cpuSeconds)) / seconds],
        [WAKE_UPS, (now.wakeUps - wakeUps) / seconds],
        [MEMORY, cluster.proportionalMib()],
      ] as const;
      for (const [measurement, value] of figures) {
        results.add(measurement, name, { value });
        say(`${measurement.id} ${name}: ${value.toFixed(2)} ${measurement.unit}`);
      }
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
  }
}

function countersOf(cluster: Cluster) {
  return {
    atMs: performance.now(),
    cpuSeconds: cluster.cpuSeconds(),
    wakeUps: cluster.wakeUps(),
  };
}

async function runLosses({ engines, scale, results, say }: IdlePlan, loss: Loss): Promise<void> {
  const able = engines.filter(({ name }) => loss.ofAll || name !== 'etcd');
  await Promise.all(
    able.map(async (engine) => {
      const args = loss.ofAll ? engine.args : [...engine.args, FAULT_LAB];
      const cluster = await Cluster.start({ ...engine, args }, NODES);
      try {
        for (let i = 0; i < scale.tries; i++) {
          const value = await loseLeader(cluster, loss);
          results.add(loss, engine.name, { value });
          say(`${loss.id} ${engine.name}: ${value.toFixed(0)} ms`);
        }
      } finally {
        await cluster.destroy();
      }
    }),
  );
}

/** Returns the milliseconds until another member reports that it is the leader. */
async function loseLeader(cluster: Cluster, loss: Loss): Promise<number> {
  await allFollow(cluster);
  await sleep(CALM_MS.from + Math.random() * (CALM_MS.to - CALM_MS.from));
  const leader = await cluster.leader();
  // Persistent connections keep the cost of polling low for the members.
  const others = await Promise.all(
    cluster.addresses
      .filter((address) => address !== leader)
      .map(async (address) => ({
        address,
        connection: await ClientConnection.connect(address),
      })),
  );
  const lostMs = performance.now();
  await loss.lose(cluster, leader);
  const leads = () =>
    Promise.all(others.map(({ connection, address }) => isLeading(connection, address)));
  while (!(await leads()).includes(true)) {
    if (performance.now() - lostMs > LOSS_TIMEOUT_MS) throw new Error('no other leader');
    await sleep(LOOK_MS);
  }
  const tookMs = performance.now() - lostMs;
  for (const { connection } of others) connection.close();
  await loss.mend(cluster, leader);
  return tookMs;
}

async function isLeading(connection: ClientConnection, address: Address): Promise<boolean> {
  const answer = await callOn(connection, address, Path.status, ASK);
  const { leader, header } = StatusResponse.decode(answer);
  return leader !== 0n && leader === header?.memberId;
}

async function allFollow(cluster: Cluster): Promise<void> {
  for (;;) {
    const all = await Promise.all(
      cluster.addresses.map((address) => statusOf(address).catch(() => undefined)),
    );
    const [first] = all;
    const agree = all.every((one) => one !== undefined && one.leader === first?.leader);
    if (agree && first?.leader !== 0n) return;
    await sleep(50);
  }
}

const ASK = framed(StatusRequest.encode(StatusRequest.create()).finish());

async function statusOf(address: Address): Promise<{ id: bigint; leader: bigint }> {
  const { header, leader } = StatusResponse.decode(await callOnce(address, Path.status, ASK));
  return { id: header?.memberId ?? 0n, leader };
}

async function setFaults(address: Address, faults: FaultSet): Promise<void> {
  await callOnce(address, FAULTS_PATH, framed(FaultSet.encode(faults).finish()));
}
