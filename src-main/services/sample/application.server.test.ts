// @module-tag full
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import type { SamplePause } from '#contract/sample/sample.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { type Engine, startMember, type TestMember } from '#test/support/cluster.ts';
import { FIRST_FAILURE_MS, TTL_SECONDS } from './activity.ts';
import { SampleApplication, type SampleOptions, STEP_MS } from './application.ts';
import { describeCompany, LOCK_NAME } from './company.ts';
import { putOp, readKey } from './company-keys.ts';
import { CompanyLeases } from './company-leases.ts';
import { MARKER_KEY } from './marker.ts';

const COMPANY = describeCompany('small');
const SETTING = '/config/staging/eu-west-1/checkout/timeouts.json';
const CHANGING = '/config/production/eu-west-1/payments-gateway/logging.yaml';
const HEARTBEAT = '/status/production/eu-west-1/checkout/heartbeat';
const OTHER_HEARTBEAT = '/status/production/eu-west-1/inventory/heartbeat';

let server: TestMember;
let etcd: EtcdConnection;
let clock: FakeClock;
let sample: SampleApplication;
/** The state that the cluster reports. The application checks whether the cluster is read-only once in each round. */
let facts: { isReadOnly: boolean; isNearlyFull: boolean; isRunning: boolean; rounds: number };

/** Replaces the application without stopping it, as a killed and restarted app does. */
function open(options: Partial<SampleOptions> = {}): void {
  sample?.dispose();
  const cluster = {
    etcd,
    access: new Access(),
    endpoints: () => (facts.isRunning ? [server.clientUrl] : []),
    isServing: () => facts.isRunning,
    isReadOnly: async () => {
      facts.rounds++;
      return facts.isReadOnly;
    },
    isNearlyFull: () => facts.isNearlyFull,
  };
  sample = new SampleApplication(cluster, { clock, onChange: () => {}, ...options });
  sample.setActive(true);
}

/** Advances the clock by one step at a time until a condition holds. */
function runUntil(what: string, holds: () => boolean | Promise<boolean>): Promise<boolean> {
  return until(what, () => {
    clock.advance(STEP_MS);
    return holds();
  });
}

async function runRounds(count: number): Promise<void> {
  const target = facts.rounds + count;
  await runUntil(`${count} rounds have run`, () => facts.rounds > target);
}

const pausedFor = (reason: SamplePause) =>
  runUntil(reason, () => sample.status?.state === 'paused' && sample.status.reason === reason);
const range = (prefix: string) =>
  etcd.range({ key: Buffer.from(prefix), rangeEnd: prefixEnd(Buffer.from(prefix)) });
const names = async (prefix = '/') => (await range(prefix)).kvs.map(({ key }) => key.toString());
const revision = async () => (await range(MARKER_KEY)).header?.revision ?? 0;
const leaseIds = async () => (await etcd.leases()).leases.map(({ ID }) => ID).sort();
const versionOf = async (key: string) => (await readKey(etcd, key))?.version ?? 0;
const textOf = async (key: string) => (await readKey(etcd, key))?.value.toString();
const put = (key: string, value: string, lease = 0n) =>
  etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
const remove = (key: string) => etcd.deleteRange({ key: Buffer.from(key) });

/** Starts the application, and waits for its first round without advancing the clock. */
async function start(): Promise<void> {
  await sample.start();
  await until('all leases have keys', async () => (await names(LOCK_NAME)).length === 3);
}

describe('the sample application on our node', () => defineTests('raftdeck'));
describe.skipIf(!hasEtcd)('the sample application on etcd', () => defineTests('etcd'));

function defineTests(engine: Engine): void {
  beforeAll(async () => {
    server = await startMember(engine);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(() => {
    clock = new FakeClock();
    facts = { isReadOnly: false, isNearlyFull: false, isRunning: true, rounds: 0 };
    open();
  });
  afterEach(async () => {
    sample.dispose();
    for (const id of await leaseIds()) await etcd.leaseRevoke(id).catch(() => {});
    await etcd.deleteRange({ key: Buffer.from([0]), rangeEnd: Buffer.from([0]) });
  });

  it('creates its keys and leases, keeps writing, and leaves nothing behind', async () => {
    await start();
    const count = (await names()).length;
    expect(count).toBeGreaterThan(COMPANY.keys.length + COMPANY.holders.length);
    expect(await versionOf('/reports/daily/eu-west-1/reconciliation-summary.json')).toBe(8);
    await runUntil('a setting changes', async () => (await versionOf(CHANGING)) > 1);
    expect(await versionOf(HEARTBEAT)).toBeGreaterThan(1);

    expect(await sample.stop()).toEqual({ removed: count, kept: 0 });
    expect([await names(), await leaseIds(), sample.status]).toEqual([[], [], null]);
  });

  it('neither overwrites nor removes a key that existed, even one with its own value', async () => {
    const same = COMPANY.keys.find(({ key }) => key === HEARTBEAT)?.valueAt(1) ?? '';
    await put(HEARTBEAT, same);
    await put(SETTING, 'mine');
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    await put('/services/checkout/instances/mine', '', ID);
    await start();
    await runUntil('the heartbeats repeat', async () => (await versionOf(OTHER_HEARTBEAT)) > 2);
    expect(await sample.stop()).toMatchObject({ kept: 0 });
    expect(await names()).toEqual([SETTING, '/services/checkout/instances/mine', HEARTBEAT]);
    expect([await textOf(SETTING), await versionOf(HEARTBEAT)]).toEqual(['mine', 1]);
    expect(await leaseIds()).toEqual([ID]);
  });

  it('stops writing a key that the user has edited, and keeps it', async () => {
    await start();
    // This is the change that the application would make next.
    const edited = (await textOf(CHANGING))?.replace('info', 'debug') ?? '';
    await put(CHANGING, edited);
    await put(HEARTBEAT, 'mine');
    // An undone deletion has the application's value and version, but is the user's write.
    const restored = (await textOf(SETTING)) ?? '';
    await remove(SETTING);
    await put(SETTING, restored);
    await runRounds(14);
    expect(await sample.stop()).toMatchObject({ kept: 3 });
    expect(await names()).toEqual([CHANGING, SETTING, HEARTBEAT]);
    expect([await textOf(CHANGING), await textOf(HEARTBEAT)]).toEqual([edited, 'mine']);
  });

  it('does not revoke one of its leases if the user has attached a key', async () => {
    await start();
    const [lease = 0n] = await leaseIds();
    await put('/mine', '', lease);
    await sample.stop();
    expect([await names(), await leaseIds()]).toEqual([['/mine'], [lease]]);
  });

  it('finds its keys and leases after a restart of the app, and resumes or removes them', async () => {
    await start();
    const leases = await leaseIds();
    open();
    await until('the keys are found', () => sample.status?.state === 'stopped');
    const version = await versionOf(HEARTBEAT);
    await sample.start();
    await runUntil('it writes again', async () => (await versionOf(HEARTBEAT)) > version);
    expect(await leaseIds()).toEqual(leases);

    open();
    await sample.stop();
    expect([await names(), await leaseIds()]).toEqual([[], []]);
  });

  it('gives an instance another lease if its name is taken', async () => {
    // The first two draws give both instances of a service the same name.
    const draws = [0x658a0f, 0x21a363, 1];
    const random = { below: () => draws.shift() ?? 0 };
    const leases = new CompanyLeases(etcd, COMPANY.holders);
    const first = await leases.grant(4, TTL_SECONDS, random);
    const second = await leases.grant(5, TTL_SECONDS, random);
    expect(draws).toEqual([]);
    expect(await names()).toHaveLength(2);
    expect(await leaseIds()).toEqual([first.id, second.id].sort());
  });

  it('does not take a copy of its keys for its own', async () => {
    await start();
    const copies = await Promise.all([MARKER_KEY, SETTING].map((key) => readKey(etcd, key)));
    await sample.stop();
    const puts = copies.map((kv) => putOp(`${kv?.key}`, `${kv?.value}`));
    await etcd.txn({ success: puts });
    await expect(sample.start()).rejects.toMatchObject({ code: 'FailedPrecondition' });
    expect(await sample.stop()).toEqual({ removed: 0, kept: 0 });
    expect(await names()).toEqual([SETTING, MARKER_KEY]);
  });

  it('ends when its marker is deleted, and leaves the other keys to the user', async () => {
    await start();
    await remove(MARKER_KEY);
    await runUntil('it has ended', () => sample.status === null);
    expect([(await names()).length, await leaseIds()]).toEqual([COMPANY.keys.length, []]);
  });

  it.each([
    ['readOnly', { isReadOnly: true }],
    ['space', { isNearlyFull: true }],
    ['unavailable', { isRunning: false }],
  ] as const)('writes nothing during a pause for "%s", and resumes', async (reason, change) => {
    await start();
    const before = { ...facts };
    Object.assign(facts, change);
    await pausedFor(reason);
    const paused = await revision();
    await runRounds(2);
    expect(await revision()).toBe(paused);
    Object.assign(facts, before);
    await runUntil('it writes again', async () => (await revision()) > paused);
  });

  it('stops writing at the limit of its history without compacting, and resumes after a compaction', async () => {
    const first = (await put('/mine', 'old')).header?.revision ?? 0;
    await put('/mine', 'new');
    open({ maxRevisions: 75 });
    await start();
    await pausedFor('history');
    const paused = await revision();
    expect(paused - first).toBeGreaterThan(75);
    expect(paused - first).toBeLessThan(90);
    await runRounds(2);
    expect(await revision()).toBe(paused);
    const past = await etcd.range({ key: Buffer.from('/mine'), revision: first });
    expect(past.kvs[0]?.value.toString()).toBe('old');

    await etcd.compact({ revision: paused, physical: false });
    await runUntil('it writes again', async () => (await revision()) > paused);
  });

  it('pauses on a full database, and can still be removed from it', async () => {
    await start();
    const memberID = (await etcd.status(server.clientUrl)).header?.memberId ?? 0n;
    const alarm = { memberID, alarm: AlarmType.NOSPACE };
    await etcd.alarm({ ...alarm, action: AlarmRequest_AlarmAction.ACTIVATE });
    try {
      await pausedFor('space');
      await sample.stop();
      expect([await names(), await leaseIds()]).toEqual([[], []]);
      await expect(sample.start()).rejects.toMatchObject({ code: 'NoSpace' });
      expect(sample.status).toBeNull();
    } finally {
      await etcd.alarm({ ...alarm, action: AlarmRequest_AlarmAction.DEACTIVATE });
    }
  });

  it('hands the lock to the oldest waiter', async () => {
    await start();
    const queue = async () =>
      (await range(LOCK_NAME)).kvs
        .sort((a, b) => a.createRevision - b.createRevision)
        .map(({ key }) => key.toString());
    const [, waiter] = await queue();
    await runUntil('the lock has changed hands', async () => (await queue())[0] === waiter);
  });

  it('lets one instance expire within the first minute, and replaces it', async () => {
    expect(FIRST_FAILURE_MS + TTL_SECONDS * 1_000).toBeLessThan(60_000);
    open({ ttlSeconds: 6 });
    await start();
    const before = await names('/services/');
    await runUntil('its turn has come', () => clock.nowMs() > FIRST_FAILURE_MS + 2 * STEP_MS);
    // Leases expire in real time, so the clock must not reach the next failure meanwhile.
    const added = await until('an instance has been replaced', async () => {
      clock.advance(50);
      const now = await names('/services/');
      const fresh = now.filter((key) => !before.includes(key));
      return now.length === before.length && fresh.length > 0 && fresh;
    });
    expect(added).toEqual([expect.stringContaining('/notification-dispatcher/')]);
  });
}
