/** Injects one fault into a cluster of three members, and records what the clients of one member see. */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#base/testing/wait.ts';
import { LeaseService } from '#proto/etcd/rpc.ts';
import { type ClusterOptions, TestCluster, type TestMember } from '../../support/cluster.ts';
import { AnyCaller } from '../access/caller.ts';
import { KeepAliveCall, WatchCall } from '../support/grpc.ts';
import { CALLS, FIRST_CALL, KEY, LONG_LEASE, REQUIRE_LEADER } from './calls.ts';
import { PeerSwitch } from './peer-switch.ts';

/** Twice etcd's default, so that a busy machine neither starts an election nor makes a quick call seem to wait. */
const ELECTION_MS = 2_000;
/** No election after a fault completes this soon. */
const WAITS_FROM_MS = ELECTION_MS / 2;
/** By this time a majority has a leader, and a minority has been without one for three election timeouts. */
const LATER_MS = 6 * ELECTION_MS;
/** etcd's reads can wait for two request timeouts of 9 s. */
const DEADLINE_MS = 25_000;
const HEAD_START_MS = 100;
const SHORT_TTL_SECONDS = 8;
/** Long enough for a majority to elect a leader, which restarts the TTLs, and for the short leases to expire. */
const FAULT_MS = 24_000;
const RENEWED_LEASE = 2n;
const IDLE_LEASE = 3n;

export interface Scene {
  cluster: TestCluster;
  leader: TestMember;
  follower: TestMember;
  /** The other follower. */
  third: TestMember;
  isolate(member: TestMember): Promise<void>;
  freeze(member: TestMember): void;
  /**
   * Ends the isolation, and restarts killed and frozen members. A frozen one is not resumed, so that it cannot act on
   * lease deadlines that passed meanwhile.
   */
  heal(): Promise<void>;
}

interface Fault {
  /** The member that the clients use. */
  asked: 'leader' | 'follower';
  inject(scene: Scene): unknown;
}

export const FAULTS = {
  'killed leader': { asked: 'follower', inject: ({ leader }) => leader.kill() },
  'frozen leader': { asked: 'follower', inject: ({ leader, freeze }) => freeze(leader) },
  'isolated leader': { asked: 'leader', inject: ({ leader, isolate }) => isolate(leader) },
  'isolated follower': { asked: 'follower', inject: ({ follower, isolate }) => isolate(follower) },
  'lost quorum': {
    asked: 'follower',
    inject: ({ leader, third }) => Promise.all([leader.kill(), third.kill()]),
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof FAULTS;

/** The outcome of each call, stream and lease, by name. */
export type Outcomes = Record<string, string>;

/** Runs `work` on a new cluster, and disposes of it afterwards. */
export async function withScene<T>(
  options: ClusterOptions,
  work: (scene: Scene) => Promise<T>,
): Promise<T> {
  using stack = new DisposableStack();
  const network = stack.adopt(new PeerSwitch(), (one) => one.close());
  const cluster = await TestCluster.start({
    count: 3,
    flags: ['--election-timeout', String(ELECTION_MS), '--heartbeat-interval', '100'],
    advertisePeer: network.advertise,
    ...options,
  });
  try {
    const leader = await cluster.leader();
    const [follower, third] = cluster.others(leader) as [TestMember, TestMember];
    const isolate = ({ process, peerUrl }: TestMember) => network.isolate(process.pid, peerUrl);
    let frozen: TestMember | undefined;
    const freeze = (member: TestMember) => {
      frozen = member;
      member.signal('SIGSTOP');
    };
    const heal = async () => {
      network.heal();
      await frozen?.kill();
      await cluster.start();
    };
    return await work({ cluster, leader, follower, third, isolate, freeze, heal });
  } finally {
    await cluster.dispose();
  }
}

export async function observe(scene: Scene, fault: Fault): Promise<Outcomes> {
  const member = scene[fault.asked];
  const { clients } = member;
  using stack = new DisposableStack();
  const caller = new AnyCaller(member.address, undefined, DEADLINE_MS);
  stack.defer(() => caller.close());
  await clients.put({ key: KEY });
  await clients.grant(LONG_LEASE, 600);
  const streams = await openStreams(member, stack);
  const watch = stack.adopt(new WatchCall(clients), (one) => one.close());
  watch.create({ key: KEY });
  await watch.responses(1);
  await clients.grant(RENEWED_LEASE, SHORT_TTL_SECONDS);
  await clients.grant(IDLE_LEASE, SHORT_TTL_SECONDS);
  const renew = () => caller.outcome(LeaseService.leaseKeepAlive, { ID: RENEWED_LEASE });
  await renew();

  await fault.inject(scene);
  const renewals = setInterval(renew, 1_000);
  stack.defer(() => clearInterval(renewals));
  const [first, later] = await Promise.all([
    callAll(caller, 'at first'),
    sleep(LATER_MS).then(() => callAll(caller, 'later')),
    sleep(FAULT_MS),
  ]);
  const outcomes = { ...first, ...later, ...streams };

  await scene.heal();
  const write = () => clients.put({ key: KEY }).catch(() => undefined);
  await until('the member serves a put again', write, 60_000);
  // A watch that was open throughout delivers that put.
  await watch.events(1);
  const fateOf = async (ID: bigint) => {
    const left = await caller.call(LeaseService.leaseTimeToLive, { ID, keys: false });
    return left?.TTL === -1 ? 'expires' : 'survives';
  };
  return {
    ...outcomes,
    'lease that is renewed': await fateOf(RENEWED_LEASE),
    'lease that is not renewed': await fateOf(IDLE_LEASE),
  };
}

async function callAll(caller: AnyCaller, when: 'at first' | 'later'): Promise<Outcomes> {
  const entries = Object.entries(CALLS).map(async ([name, call]) => {
    if (name !== FIRST_CALL) await sleep(HEAD_START_MS);
    const startedMs = performance.now();
    const outcome = await call(caller);
    const waits = performance.now() - startedMs >= WAITS_FROM_MS;
    // Around an election, etcd's message depends on the exact moment.
    const result = when === 'later' ? outcome : outcome.replace(/ .*/, '');
    return [`${name}, ${when}`, `${waits ? 'waits' : 'immediately'}: ${result}`];
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** Opens watches and keep-alive streams. The returned outcomes change when a stream closes. */
async function openStreams({ clients }: TestMember, stack: DisposableStack): Promise<Outcomes> {
  const outcomes: Outcomes = {};
  for (const [suffix, headers] of [
    ['', {}],
    [' that requires a leader', REQUIRE_LEADER],
  ] as const) {
    const watch = stack.adopt(new WatchCall(clients, headers), (one) => one.close());
    watch.create({ key: KEY });
    await watch.responses(1);
    const keepAlive = stack.adopt(new KeepAliveCall(clients, headers), (one) => one.close());
    const renewals = setInterval(() => keepAlive.send(LONG_LEASE), 1_000);
    stack.defer(() => clearInterval(renewals));
    for (const [name, { ended }] of [
      [`open watch${suffix}`, watch],
      [`open keep-alive stream${suffix}`, keepAlive],
    ] as const) {
      outcomes[name] = 'stays open';
      void ended.then(({ code }) => {
        outcomes[name] = `closes: ${code}`;
      });
    }
  }
  return outcomes;
}
