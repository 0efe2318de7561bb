// @module-tag full
/** Every call, sent to a node whose copy of the state is behind the cluster's in one way or another. */
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import { ClusterService, KVService, MaintenanceService, PutRequest } from '#proto/etcd/rpc.ts';
import { FaultLabService, FaultSet } from '#proto/raftdeck/inspect.ts';
import { type ClusterOptions, TestCluster, type TestMember } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { hasPostgres } from '../../support/postgres.ts';
import { AnyCaller, type Method } from './caller.ts';
import { CALLS, type Call, type Kind, type Login } from './every-call.ts';
import { bytes, logIn, moveIn, PASSWORD } from './people.ts';

const FLAGS = ['--bcrypt-cost', '4', '--enable-v2', '--experimental-fault-lab'];
const READY = 'ready to serve client requests';
const NEW_ETCD = builtEtcd('3.7.4');
/** Timeouts for calls that must and must not get a response. A slow machine breaks neither. */
const RESPONSE_MS = 30_000;
const SILENCE_MS = 1_500;
const UNDECIDED = /no leader|timed out|^4 |TimeoutError/;
/** The response of Observe to any failure is an empty stream. */
const EMPTY_STREAM = /^undefined undefined$|^200 $/;
const DENIED = /user name is empty|invalid auth token|auth store is old|Insufficient credentials/;
const RESTARTED: readonly Kind[] = ['probe', 'status', 'stale'];

async function prepare(options: ClusterOptions = {}): Promise<TestCluster> {
  const cluster = await TestCluster.prepare({ fastElections: true, flags: FLAGS, ...options });
  onTestFinished(() => cluster.dispose());
  return cluster;
}

async function start(options?: ClusterOptions): Promise<TestCluster> {
  const cluster = await prepare(options);
  await cluster.start();
  for (const { client } of cluster.members) await client.put('k', 'v');
  return cluster;
}

function callerOf({ address }: TestMember): AnyCaller {
  const caller = new AnyCaller(address);
  onTestFinished(() => caller.close());
  return caller;
}

/** Returns a function that calls a method as root, with a new login. */
function asRoot(member: TestMember) {
  const caller = callerOf(member);
  return async <Request>(method: Method<Request, unknown>, request: Request) =>
    caller.call(method, request, await logIn(caller, 'root'));
}

/** Enables auth, and returns the login of a second user with the root role. */
async function secure(member: TestMember): Promise<Login> {
  const caller = callerOf(member);
  const admin = { name: 'admin', password: PASSWORD, hashedPassword: '', options: undefined };
  await caller.call(AuthService.userAdd, admin);
  await caller.call(AuthService.userGrantRole, { user: 'admin', role: 'root' });
  await moveIn(caller);
  return { token: await logIn(caller, 'admin'), basic: `admin:${PASSWORD}` };
}

function statusOf(member: TestMember, { token }: Login) {
  return callerOf(member).call(MaintenanceService.status, {}, token);
}

/** Waits until one of these members leads. */
function leaderAmong(members: TestMember[], login: Login): Promise<TestMember> {
  return until('a leader', async () => {
    const statuses = await Promise.all(members.map((member) => statusOf(member, login)));
    return members[statuses.findIndex((status) => status?.leader === status?.header?.memberId)];
  });
}

/** Returns the faults that disturb the links to these members. */
async function linksTo(members: TestMember[], login: Login, fault: object): Promise<FaultSet> {
  const statuses = await Promise.all(members.map((member) => statusOf(member, login)));
  const links = statuses.map((status) => ({ peer: status?.header?.memberId ?? 0n, ...fault }));
  return FaultSet.fromPartial({ links });
}

/** Returns the calls that the member decided, whether it allowed them or not. */
async function decided(member: TestMember, calls: readonly Call[], login: Login, ms: number) {
  const outcomes = await Promise.all(calls.map(({ send }) => send(member, login, ms)));
  return calls
    .map(({ name }, i) => ({ name, outcome: outcomes[i] ?? '' }))
    .filter(({ outcome }) => !UNDECIDED.test(outcome) && !EMPTY_STREAM.test(outcome));
}

/** Calls of these kinds succeed, and all others wait or fail for lack of a quorum. */
async function expectServes(member: TestMember, kinds: readonly Kind[], login: Login = {}) {
  const others = CALLS.filter(({ kind }) => !kinds.includes(kind));
  expect(await decided(member, others, login, SILENCE_MS)).toEqual([]);
  // These come last, because they replace the injected faults.
  const served = CALLS.filter(({ kind }) => kinds.includes(kind));
  expect(await decided(member, served, login, RESPONSE_MS)).toEqual(
    served.map(({ name }) => ({ name, outcome: 'ok' })),
  );
}

/** Sends the calls that need a permission and current state, and returns those that were not denied. */
async function notDenied(member: TestMember, login: Login, calls = CALLS) {
  const checked = calls.filter(({ kind }) => kind === 'current' || kind === 'open');
  const outcomes = await decided(member, checked, login, RESPONSE_MS);
  return outcomes.filter(({ outcome }) => !DENIED.test(outcome));
}

test('every method of every service and every JSON route is classified', async () => {
  const files = readdirSync('src-main/proto', { recursive: true, encoding: 'utf8' });
  const modules: object[] = await Promise.all(
    files
      .filter((file) => /(?<!\.test)\.ts$/.test(file))
      .map((file) => import(resolve('src-main/proto', file))),
  );
  const defined = modules
    .flatMap((module) => Object.entries(module))
    .filter(([name]) => name.endsWith('Service'))
    .flatMap(([, service]) => Object.values<{ path: string }>(service).map(({ path }) => path));
  expect(new Set(CALLS.flatMap(({ path }) => path ?? []))).toEqual(new Set(defined));
  const routes = CALLS.map(({ name }) => name.split(' ')[0]);
  expect(HTTP_ROUTES.filter(([route]) => !routes.includes(route))).toEqual([]);
});

async function expectJoinerWaits(isLearner: boolean): Promise<void> {
  const first = (await start()).at(0);
  await secure(first);
  const joiner = (await prepare()).at(0);
  await asRoot(first)(ClusterService.memberAdd, { peerURLs: [joiner.peerUrl], isLearner });
  joiner.setFlag('name', 'joiner');
  joiner.setFlag('initial-cluster', `m0=${first.peerUrl},joiner=${joiner.peerUrl}`);
  joiner.setFlag('initial-cluster-state', 'existing');
  // The joiner does not listen on the address to which the leader sends the snapshot.
  const [port] = await freePorts(1);
  await joiner
    .run('--listen-peer-urls', `http://127.0.0.1:${port}`)
    .process.waitForLog('serving clients');
  await expectServes(joiner, ['probe']);
  expect(joiner.log).not.toContain(READY);

  await joiner.kill();
  await joiner.run().process.waitForLog('serving clients');
  const allowed = (await notDenied(joiner, {})).filter(({ outcome }) => !/learner/.test(outcome));
  expect(allowed).toEqual([]);
  await joiner.process.waitForLog(READY);
}

test('a joining voter serves only probes until it has the state', () => expectJoinerWaits(false));

test('a joining learner serves only probes until it has the state', () => expectJoinerWaits(true));

test('a founding member that has never met the others serves only probes and its status', async () => {
  const late = (await prepare({ count: 3 })).at(0);
  await late.run().process.waitForLog('serving clients');
  await expectServes(late, ['probe', 'status']);
});

test('a restarted member without a quorum serves only probes, its status and stale reads', async () => {
  const cluster = await start({ count: 2 });
  const member = cluster.at(0);
  await cluster.kill();
  await member.run().process.waitForLog('serving clients');
  await expectServes(member, RESTARTED);
  expect(member.process.stderr).not.toContain(READY);
  await cluster.start();
  await member.process.waitForLog(READY);
});

test('a crash right after enabling auth does not reopen stale reads', async () => {
  const cluster = await start({ count: 2 });
  const member = cluster.at(0);
  const caller = callerOf(member);
  const options = { noPassword: true };
  await caller.call(AuthService.userAdd, {
    name: 'root',
    password: '',
    hashedPassword: '',
    options,
  });
  await caller.call(AuthService.userGrantRole, { user: 'root', role: 'root' });
  await caller.call(AuthService.authEnable, {});
  await cluster.kill();
  await member.run().process.waitForLog('serving clients');
  const stale = CALLS.filter(({ kind }) => kind === 'stale');
  const outcomes = await decided(member, stale, {}, RESPONSE_MS);
  expect(outcomes.filter(({ outcome }) => !DENIED.test(outcome))).toEqual([]);
});

test.for([
  ['follower', 'auth is enabled'],
  ['leader', 'a role is revoked'],
] as const)(
  'a %s that is partitioned while %s does not authorize calls that need current state',
  async ([role, change]) => {
    const cluster = await start({ count: 3 });
    const leader = await cluster.leader();
    const member = role === 'leader' ? leader : (cluster.others(leader)[0] as TestMember);
    const login = await secure(member);
    const enables = change === 'auth is enabled';
    if (enables) await asRoot(member)(AuthService.authDisable, {});
    const cut = await linksTo(cluster.others(member), login, {
      cutIncoming: true,
      cutOutgoing: true,
    });
    await callerOf(member).call(FaultLabService.set, cut, login.token);
    const next = await leaderAmong(cluster.others(member), login);
    if (enables) await callerOf(next).call(AuthService.authEnable, {});
    else await asRoot(next)(AuthService.userRevokeRole, { name: 'admin', role: 'root' });
    // Without a quorum the member cannot catch up when the last calls heal its links.
    await Promise.all(cluster.others(member).map((other) => other.kill()));
    await expectServes(member, [...RESTARTED, 'running'], enables ? {} : login);
  },
);

test('a follower that lags behind a change of password rejects the old login', async () => {
  const slow = ['--election-timeout', '10000', '--heartbeat-interval', '100'];
  const cluster = await start({ count: 3, flags: [...FLAGS, ...slow] });
  const leader = await cluster.leader();
  const member = cluster.others(leader)[0] as TestMember;
  const login = await secure(member);
  const delay = await linksTo(cluster.others(member), login, { delayMs: 1_500 });
  await callerOf(member).call(FaultLabService.set, delay, login.token);
  const change = { name: 'admin', password: 'another', hashedPassword: '' };
  await asRoot(leader)(AuthService.userChangePassword, change);
  const allowed = await notDenied(member, login);
  expect(allowed).toEqual([]);
});

test('a member that was down while auth was enabled rejects anonymous calls', async () => {
  const cluster = await start({ count: 3, flags: [...FLAGS, '--snapshot-count', '10'] });
  const leader = await cluster.leader();
  const member = cluster.others(leader)[0] as TestMember;
  await member.kill();
  await secure(leader);
  await asRoot(leader)(KVService.put, PutRequest.fromPartial({ key: bytes('k') }));
  await member.run().process.waitForLog('serving clients');
  expect(await notDenied(member, {})).toEqual([]);
});

test.runIf(hasPostgres)(
  'a database-backed node enforces auth right after another node enables it',
  async () => {
    const cluster = await start({ engine: 'database', count: 2, flags: ['--bcrypt-cost', '4'] });
    const [first, second] = [cluster.at(0), cluster.at(1)];
    await second.process.waitForLog('serving clients');
    await secure(first);
    const [root, anonymous] = [asRoot(first), callerOf(first)];
    // A node on a database has no fault lab.
    const served = CALLS.filter(({ path }) => path !== undefined && !path.includes('FaultLab'));
    // Any one call brings the node up to date, so each needs its own change.
    for (const call of served) {
      await root(AuthService.authDisable, {});
      await second.client.get('k');
      await anonymous.call(AuthService.authEnable, {});
      expect(await notDenied(second, {}, [call])).toEqual([]);
    }
    await second.process.waitForLog(READY);
  },
);

test('a member without users still serves a snapshot after it loses quorum', async () => {
  const cluster = await start({ count: 2 });
  await cluster.at(1).kill();
  await until('no leader', async () => (await cluster.at(0).client.status()).leader === 0n);
  await expectServes(cluster.at(0), [...RESTARTED, 'running', 'open']);
});

test.runIf(NEW_ETCD)('etcd 3.7 without a quorum differs as the manual describes', async () => {
  const command = [NEW_ETCD ?? ''] as const;
  const cluster = await TestCluster.start({
    engine: 'etcd',
    count: 2,
    command,
    fastElections: true,
  });
  onTestFinished(() => cluster.dispose());
  const [member, other] = [cluster.at(0), cluster.at(1)];
  await member.client.put('k', 'v');
  await other.kill();
  await until('no leader', async () => (await member.client.status()).leader === 0n);
  const calls = CALLS.filter(({ path }) => path !== undefined && !path.includes('raftdeck'));
  // etcd also counts a transaction that only compares as serializable.
  const isLocal = ({ kind, name }: Call) =>
    !['current', 'login'].includes(kind) || /Txn comparing/.test(name);
  const allowed = async (some: readonly Call[], ms: number) =>
    (await decided(member, some, {}, ms)).flatMap(({ name, outcome }) =>
      outcome === 'ok' ? [name] : [],
    );
  const [local, others] = [calls.filter(isLocal), calls.filter((call) => !isLocal(call))];
  expect(await allowed(local, RESPONSE_MS)).toEqual(local.map(({ name }) => name));
  expect(await allowed(others, SILENCE_MS)).toEqual([]);

  await member.kill();
  await member.run().process.waitForLog('now serving peer/client/metrics');
  expect(await allowed(calls, SILENCE_MS)).toEqual([]);
});
