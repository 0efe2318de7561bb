import { expect, it, onTestFinished, vi } from 'vitest';
import { type Clock, systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { WatchSubscription } from '#remote/watch.ts';
import { startMember } from '#test/support/cluster.ts';
import * as replayCost from '../keys/history/replay-cost.ts';
import { replayHistory } from '../storage/history-replay.ts';
import { Cable } from '../testing/cable.ts';
import { LONG_OUTAGE_MS, SAMPLE_INTERVAL_MS } from './backlog-guard.ts';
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

/** Starts a server that counts as an etcd with a large database. test/bench/replay-memory.ts uses a real one. */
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

async function startWatch(afterOutage: 'skip' | 'warn' | undefined) {
  const store = await startLargeStore();
  const seen: string[] = [];
  let openings = 0;
  const push = (item: WatchItem): void => {
    if (item.kind === 'events') seen.push(...item.events.map(({ value }) => String(value)));
    else if (item.kind === 'opened') openings += 1;
    else if (item.kind !== 'reconnecting') seen.push(item.kind);
  };
  const input = { clusterId: '', key, prevValue: false, packed: false, afterOutage };
  const watch = openWatch(store.etcd, input, { push, end() {} }, String, clock);
  onTestFinished(() => watch.dispose());
  await until('the watch is open', () => openings > 0);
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
  ['skip', LONG_OUTAGE_MS, 0, ['skipped']],
  ['skip', 0, GIB, ['skipped']],
  ['skip', 0, 1_000, ['during']],
  ['warn', 0, GIB, ['expensive', 'during']],
  [undefined, LONG_OUTAGE_MS, GIB, ['during']],
] as const)(
  'with afterOutage %s, reports an outage of %i ms and %i written bytes as %j',
  async (afterOutage, ms, grownBytes, wanted) => {
    const { cable, write, untilReopened, finish } = await startWatch(afterOutage);
    cable.cut();
    cable.hold();
    await write(grownBytes);
    sleepMachine(ms);
    cable.heal();
    await untilReopened();
    expect(await finish()).toEqual(wanted);
  },
);

it.each([
  ['skip', ['skipped']],
  ['warn', ['expensive', 'during']],
] as const)('with afterOutage %s, reports a slow reader’s backlog as %j', async (mode, wanted) => {
  const { watch, write, seen, finish } = await startWatch(mode);
  watch.pause?.();
  await write(GIB);
  await until('the backlog is reported', () => seen.length > 0);
  watch.resume?.();
  expect(await finish()).toEqual(wanted);
});

it('keeps the small backlog of a slow reader on a large database', async () => {
  const { watch, write, readSize, finish } = await startWatch('skip');
  watch.pause?.();
  await write(1_000);
  readSize.mockClear();
  await until('the backlog has been checked', () => readSize.mock.calls.length > 2);
  watch.resume?.();
  expect(await finish()).toEqual(['during']);
});

it('checks a stream that has stayed open while the machine slept', async () => {
  const { cable, write, untilReopened, finish } = await startWatch('skip');
  cable.hold();
  await write(0);
  sleepMachine(LONG_OUTAGE_MS);
  cable.heal();
  await untilReopened();
  expect(await finish()).toContain('skipped');
});

it('does not resume the expensive replay of a scan', async () => {
  const { cable, etcd, write } = await startLargeStore();
  await write(0);
  const onEvents = (): number => {
    cable.cut();
    return 0;
  };
  const { signal } = new AbortController();
  const scan = { key, rangeEnd: Buffer.alloc(0), first: 2, last: 300, clock, signal, onEvents };
  await expect(replayHistory(etcd, scan)).rejects.toThrow('replaying this large history again');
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
