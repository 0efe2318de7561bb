// @module-tag integration
/** Kills all members at the moment an administrative change is acknowledged, before any of them has flushed its state. */
import { describe, expect, test } from 'vitest';
import { MEMBER } from '#node/auth/types.ts';
import type { NodeServer } from '#node/server/node-server.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { InternalRequest } from '#proto/raftdeck/internal.ts';
import { Chance } from './chance.ts';
import { drawSettings, peerUrl, SimCluster } from './cluster.ts';
import type { SimMember } from './sim-member.ts';

const ELECTION_MS = 1_000;
/** The simulated time that a step may take. It is below the request timeout, which would hide a missed wake-up. */
const STEP_MS = 6_000;
const FLUSH_MS = 200;

type Request = NonNullable<Parameters<typeof InternalRequest.fromPartial>[0]['request']>;

const nodeOf = ({ node }: SimMember): NodeServer => node as NodeServer;

/** A simulated cluster without random faults, which a test runs step by step. */
class Script {
  readonly cluster: SimCluster;

  constructor(members: number) {
    this.cluster = new SimCluster(1, {
      ...drawSettings(Chance.of(1, 'settings')),
      members,
      electionTimeoutMs: ELECTION_MS,
      heartbeatIntervalMs: 100,
      preVote: true,
      snapshotCount: 20,
      quotaBytes: 0,
      corruptCheckIntervalMs: 0,
      strictReconfigCheck: false,
    });
    this.cluster.network.trouble.stallStream = 0;
  }

  get leader(): NodeServer {
    return nodeOf(this.cluster.leader() as SimMember);
  }

  get follower(): SimMember {
    return this.cluster.running().find(({ node }) => node !== this.leader) as SimMember;
  }

  async until(isDone: () => boolean): Promise<void> {
    const { world, recorder } = this.cluster;
    await world.run(world.nowMs + STEP_MS, isDone);
    expect(recorder.violations).toEqual([]);
    expect(isDone(), recorder.traceLines.slice(-20).join('\n')).toBe(true);
  }

  /** Runs the simulation up to the event that settles the promise. */
  async run<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    await this.until(() => isSettled);
    return promise;
  }

  /** Starts the members that are down, and waits until all are ready. */
  async start(): Promise<void> {
    const members = this.cluster.present();
    for (const member of members) member.start();
    await this.until(() => members.every(({ isRunning }) => isRunning));
    await this.run(Promise.all(members.map((member) => nodeOf(member).whenReady())));
  }

  flush(): Promise<void> {
    return this.run(this.cluster.world.sleep(FLUSH_MS));
  }

  /** Returns the restarted members. */
  async killAndStart(): Promise<NodeServer[]> {
    for (const member of this.cluster.members) member.crash(false);
    await this.start();
    return this.cluster.running().map(nodeOf);
  }

  /** Changes the port of a member in the cluster, and in all flags for the next start. */
  async move({ name, config, memberId = 0n }: SimMember): Promise<void> {
    const peerUrls = [`http://${name}:2381`];
    Object.assign(config, { listenPeerUrls: peerUrls, initialAdvertisePeerUrls: peerUrls });
    const listed = this.cluster.members.flatMap((member) => member.config.initialCluster);
    for (const entry of listed) if (entry.name === name) entry.peerUrls = peerUrls;
    await this.leader.memberUpdate(memberId, peerUrls);
  }

  async add(isLearner: boolean): Promise<bigint> {
    const { name } = this.cluster.newcomer();
    return (await this.run(this.leader.memberAdd([peerUrl(name)], isLearner))).ID;
  }
}

async function started(members: number): Promise<Script> {
  const script = new Script(members);
  await script.start();
  await script.flush();
  return script;
}

function propose(node: NodeServer, partial: Request): Promise<unknown> {
  const { request } = InternalRequest.fromPartial({ request: partial });
  return node.propose(request as NonNullable<typeof request>, undefined, MEMBER);
}

const PUT: Request = { $case: 'put', value: { key: Buffer.from('k') } };
const { ACTIVATE, DEACTIVATE } = AlarmRequest_AlarmAction;
const REQUESTS: Request[] = [
  PUT,
  { $case: 'compaction', value: { revision: 2 } },
  { $case: 'alarm', value: { action: ACTIVATE, memberID: 1n, alarm: AlarmType.NOSPACE } },
  { $case: 'alarm', value: { action: DEACTIVATE, memberID: 1n, alarm: AlarmType.NOSPACE } },
  { $case: 'userAdd', value: { name: 'root', options: { noPassword: true } } },
  { $case: 'roleAdd', value: { name: 'root' } },
  { $case: 'userGrantRole', value: { user: 'root', role: 'root' } },
  { $case: 'authEnable', value: {} },
  { $case: 'authDisable', value: {} },
  { $case: 'userDelete', value: { name: 'root' } },
];

function settingsOf({ state }: NodeServer): unknown[] {
  const { users, revision, compactRevision } = state;
  return [revision, compactRevision, state.alarms(), users.enabled, users.users(), users.roles()];
}

describe.each([1, 2, 3])('a kill of all %i members keeps', (count) => {
  test('new peer URLs of every member', async () => {
    const script = await started(count);
    await script.run(Promise.all(script.cluster.members.map((member) => script.move(member))));
    const members = script.leader.members();
    for (const node of await script.killAndStart()) expect(node.members()).toEqual(members);
  });

  test('an added learner, its promotion and an added voter', async () => {
    const script = await started(count);
    const learner = await script.add(true);
    await script.killAndStart();
    await script.flush();
    await script.run(script.leader.memberPromote(learner));
    await script.killAndStart();
    await script.add(false);
    for (const node of await script.killAndStart()) {
      expect(node.raftStatus().confState.voters).toHaveLength(count + 2);
    }
  });

  test('compactions, alarms, users, roles and authentication', async () => {
    const script = await started(count);
    for (const request of REQUESTS) {
      await script.run(propose(script.leader, request));
      const settings = settingsOf(script.leader);
      for (const node of await script.killAndStart()) expect(settingsOf(node)).toEqual(settings);
    }
  });
});

test('the remaining member of two leads immediately after a kill that follows the removal', async () => {
  const script = await started(2);
  const { follower, cluster } = script;
  await script.run(script.leader.memberRemove(nodeOf(follower).memberId));
  follower.lose('it was removed');
  const killedAtMs = cluster.world.nowMs;
  await script.killAndStart();
  expect(cluster.world.nowMs - killedAtMs).toBeLessThan(ELECTION_MS / 2);
});

test('a member catches up although the others moved while it was down', async () => {
  const script = await started(3);
  script.follower.crash(false);
  await script.run(Promise.all(script.cluster.running().map((member) => script.move(member))));
  const members = script.leader.members();
  for (const node of await script.killAndStart()) expect(node.members()).toEqual(members);
});

test('a member publishes its client URLs if only the log has different ones', async () => {
  const script = await started(1);
  const { config } = script.cluster.members[0] as SimMember;
  for (const advertiseClientUrls of [['http://m1:1234'], config.advertiseClientUrls]) {
    Object.assign(config, { advertiseClientUrls });
    await script.killAndStart();
    expect(script.leader.members()[0]?.clientURLs).toEqual(advertiseClientUrls);
  }
});

test('a snapshot wakes the requests whose entries it replaces', async () => {
  const script = await started(3);
  const { follower, cluster, leader } = script;
  const heal = cluster.network.cut((cluster.leader() as SimMember).name, follower.name, 'drop');
  const put = propose(nodeOf(follower), PUT).catch((error: unknown) => error);
  const added = nodeOf(follower).memberAdd([peerUrl('learner')], true);
  for (let i = 0; i < 60; i++) await script.run(propose(leader, PUT));
  const { commitIndex } = leader.status();
  heal();
  await script.run(added);
  // The change was not proposed a second time.
  expect(leader.status().commitIndex).toBe(commitIndex);
  expect(await script.run(put)).toMatchObject({ code: 'Timeout' });
});

test('a joining member is ready although its published URLs arrive in the snapshot', async () => {
  const script = await started(1);
  const { cluster, leader } = script;
  const isPublished = (): boolean => leader.members().every(({ name }) => name !== '');
  await script.add(true);
  cluster.network.trouble.cutStream = 1;
  cluster.members[1]?.start();
  await script.until(isPublished);
  cluster.network.trouble.cutStream = 0;
  await script.start();
});
