// @module-tag full
import { expect, it, onTestFinished, vi } from 'vitest';
import { type Clock, systemClock } from '#base/clock.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import type { EndpointChannel } from '#remote/channel.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import { SUSPENDED_MS } from '#remote/watch/watch-progress.ts';
import { startMember } from '#test/support/cluster.ts';
import { KeyFollower } from '../keys/live/key-follower.ts';
import * as replayCost from '../keys/revisions/replay-cost.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import { StoreGrowth } from '../keys/revisions/store-growth.ts';
import { scanVersions } from '../storage/version-scan.ts';
import { Cable } from '../testing/cable.ts';
import { SAMPLE_INTERVAL_MS } from './backlog-guard.ts';
import { openWatch } from './watch.ts';

const key = Buffer.from('k');
const GIB = 1024 ** 3;
const clock: Clock = {
  nowMs: () => systemClock.nowMs(),
  setTimer: (ms, callback) => systemClock.setTimer(ms === SAMPLE_INTERVAL_MS ? 20 : ms, callback),
};

function sleepMachine(ms: number): void {
  const { now } = Date;
  const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() + ms);
  onTestFinished(() => spy.mockRestore());
}

/** Starts a server that counts as an etcd with a large database. */
async function startLargeStore() {
  const member = await startMember('raftdeck');
  const cable = new Cable(member.clientUrl);
  const etcd = new EtcdConnection([await cable.open()]);
  vi.spyOn(etcd, 'mayBe').mockImplementation(async (quirk) => quirk === 'replayLoadsAllHistory');
  let databaseBytes = GIB;
  const readSize = vi.spyOn(replayCost, 'readStoreSize');
  readSize.mockImplementation(async () => ({ databaseBytes }));
  onTestFinished(async () => {
    readSize.mockRestore();
    etcd.dispose();
    cable.close();
    await member.dispose();
  });
  /** Writes one event, and more revisions than are always replayed. */
  const write = async (grownBytes: number): Promise<void> => {
    await member.client.put('k', 'during');
    await Promise.all(Array.from({ length: 200 }, () => member.client.put('other', '')));
    databaseBytes += grownBytes;
  };
  return { member, cable, etcd, readSize, write };
}

async function startWatch(skipsBacklog = true) {
  const store = await startLargeStore();
  const record = vi.spyOn(StoreGrowth.prototype, 'record');
  onTestFinished(() => record.mockRestore());
  const seen: string[] = [];
  let openings = 0;
  const push = (item: WatchItem): void => {
    if (item.kind === 'events') seen.push(...item.events.map(({ value }) => String(value)));
    else if (item.kind === 'opened') openings += 1;
    else if (item.kind !== 'reconnecting') seen.push(item.kind);
  };
  const input = { clusterId: '', key, prevValue: false, packed: false, skipsBacklog };
  const watch = openWatch(store.etcd, input, { push, end() {} }, String, clock);
  onTestFinished(() => watch.dispose());
  await until('the watch is open', () => openings > 0);
  if (skipsBacklog) await until('the size is sampled', () => record.mock.calls.length > 0);
  const untilReopened = () => until('the watch has reopened', () => openings > 1);
  /** Returns what the watch reports before one more event. */
  const finish = async (): Promise<string[]> => {
    await store.member.client.put('k', 'after');
    await until('the last event arrives', () => seen.includes('after'));
    return seen.slice(0, -1);
  };
  return { ...store, watch, seen, untilReopened, finish };
}

it.each([
  ['skips a large backlog', true, GIB, 'skipped'],
  ['replays a small backlog', true, 1_000, 'during'],
  ['replays any backlog by default', false, GIB, 'during'],
])('%s after an outage', async (_, skipsBacklog, grownBytes, wanted) => {
  const { cable, write, untilReopened, finish } = await startWatch(skipsBacklog);
  cable.cut(true);
  await write(grownBytes);
  cable.heal();
  await untilReopened();
  expect(await finish()).toEqual([wanted]);
});

it('replays a small backlog although the first request for its size is lost', async () => {
  const { cable, write, readSize, untilReopened, finish } = await startWatch();
  cable.cut(true);
  await write(1_000);
  readSize.mockResolvedValueOnce({ databaseBytes: null });
  cable.heal();
  await untilReopened();
  expect(await finish()).toEqual(['during']);
});

it('skips a backlog whose size a compaction has hidden', async () => {
  expectToCross('watch: backlog in a large database', 'watch: long backlog');
  const { member, cable, write, untilReopened, finish } = await startWatch();
  cable.cut(true);
  await write(1_000);
  await member.client.compact(2);
  cable.heal();
  await untilReopened();
  expect(await finish()).toEqual(['skipped']);
});

it('skips the large backlog of a slow reader', async () => {
  expectToCross('replay: expensive history');
  const { watch, write, seen, finish } = await startWatch();
  watch.pause?.();
  await write(GIB);
  await until('the backlog is reported', () => seen.length > 0);
  watch.resume?.();
  expect(await finish()).toEqual(['skipped']);
});

it('keeps the small backlog of a slow reader on a large database', async () => {
  const { watch, write, readSize, finish } = await startWatch();
  watch.pause?.();
  await write(1_000);
  readSize.mockClear();
  await until('the backlog has been checked', () => readSize.mock.calls.length > 2);
  watch.resume?.();
  expect(await finish()).toEqual(['during']);
});

it('checks a stream that has stayed open while the machine slept', async () => {
  expectToCross('watch: suspended process');
  const { cable, write, untilReopened, finish } = await startWatch();
  cable.hold();
  await write(GIB);
  sleepMachine(SUSPENDED_MS);
  cable.heal();
  await untilReopened();
  expect(await finish()).toEqual(['skipped']);
});

it('replaces the watch of the key list after the machine has slept', async () => {
  const { etcd, write } = await startLargeStore();
  const sink = { push: vi.fn(), end: vi.fn() };
  const follower = new KeyFollower(
    etcd,
    [{ from: key, until: Buffer.from('l'), limit: 1 }],
    sink,
    clock,
  );
  onTestFinished(() => follower.dispose());
  await until('the keys are read', () => sink.push.mock.calls.length > 0);
  const duplex = vi.spyOn(etcd.candidates()[0] as EndpointChannel, 'duplex');
  sleepMachine(SUSPENDED_MS);
  await write(0);
  await until('the new key is listed', () => sink.push.mock.lastCall?.[0].contents[0].count === 1);
  expect(duplex).toHaveBeenCalled();
  expect(sink.end).not.toHaveBeenCalled();
});

/** Scans a large store, and cuts the connection at the first events. Resolves with the number of versions. */
async function scanWithCut(policy: ReplayPolicy): Promise<number> {
  const { member, cable, etcd, write } = await startLargeStore();
  // These values exceed the sockets' buffers, so the revisions of `write` are still due after the cut.
  await Promise.all(Array.from({ length: 200 }, () => member.client.put('k', 'v'.repeat(100_000))));
  await write(0);
  const { signal } = new AbortController();
  const options = { prefix: Buffer.alloc(0), isPaced: false, clock, signal, policy };
  let versions = 0;
  const add = (): void => {
    if (++versions === 1) cable.cut();
  };
  await scanVersions(etcd, options, () => ({ add }));
  return versions;
}

it('does not resume the expensive replay of a scan that may replay once', async () => {
  await expect(scanWithCut({ stopsIfCut: true })).rejects.toThrow(
    'replaying this large history again',
  );
});

it('resumes the expensive replay of a scan with the empty policy', async () => {
  expect(await scanWithCut({})).toBe(401);
});

it('does not check an accepted replay after a failed dial or a compaction', async () => {
  const { member, cable, etcd } = await startLargeStore();
  for (const value of 'abc') await member.client.put('k', value);
  await member.client.compact(4);
  cable.cut(true);
  const kinds: string[] = [];
  const resumeGuard = { check: vi.fn(async (from: number) => from) };
  const options = { key, rangeEnd: Buffer.alloc(0), startRevision: 2, prevKv: false, resumeGuard };
  const watch = new WatchSubscription(etcd, options, ({ kind }) => kinds.push(kind));
  onTestFinished(() => watch.dispose());
  await until('a dial fails', () => kinds.includes('reconnecting'));
  cable.heal();
  await until('an event arrives', () => kinds.includes('events'));
  expect(kinds).toContain('compacted');
  expect(resumeGuard.check).not.toHaveBeenCalled();
});
