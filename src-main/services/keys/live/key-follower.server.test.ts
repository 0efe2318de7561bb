import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import type { FollowedKeys } from '#contract/keys/live.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { creations } from '../../testing/bulk.ts';
import { runBulk } from '../bulk/bulk-runner.ts';
import { CHECK_MS, KeyFollower, MAX_EVENTS, MIN_PAUSE_MS } from './key-follower.ts';

let server: TestMember;
beforeAll(async () => {
  server = await startMember(ANY_ENGINE);
});
afterAll(() => server.dispose());

/** Follows prefixes, each with its row limit. */
async function follow(limits: Record<string, number>) {
  const etcd = new EtcdConnection([server.clientUrl]);
  const clock = new FakeClock();
  const items: FollowedKeys[] = [];
  const end = vi.fn();
  const spans = Object.entries(limits).map(([prefix, limit]) => {
    const from = Buffer.from(prefix);
    return { from, until: prefixEnd(from), limit };
  });
  const follower = new KeyFollower(etcd, spans, { push: (item) => items.push(item), end }, clock);
  onTestFinished(() => {
    follower.dispose();
    etcd.dispose();
    expect(clock.pendingTimers).toBe(0);
  });
  await until('the first item', () => items[0]);
  const next = (afterMs = MIN_PAUSE_MS) => {
    const { length } = items;
    clock.advance(afterMs);
    return until('the next item', () => items[length]);
  };
  return { etcd, clock, items, end, next };
}

it('sends one item for a burst of writes, and does not count a folder again after an update', async () => {
  await server.client.put('/folder/a', '');
  const { items, next } = await follow({ '/burst/': 10, '/folder/': 0 });
  await server.client.put('/folder/a', 'updated');
  for (let i = 0; i < 20; i++) await server.client.put('/burst/a', `${i}`);
  const [burst, folder] = (await next()).contents;
  expect(items).toHaveLength(2);
  expect(burst?.rows).toMatchObject([{ version: 20 }]);
  expect(folder).toBe(items[0]?.contents[1]);
});

it('counts a folder again after a deletion', async () => {
  await server.client.put('/gone/a', '');
  const { next } = await follow({ '/gone/': 0 });
  await server.client.delete('/gone/a');
  expect((await next()).contents).toMatchObject([{ count: 0 }]);
});

it('polls after a flood of events', async () => {
  expectToCross('live rows: flood of events');
  const { etcd, next } = await follow({ '/flood/': 5 });
  const keys = Array.from({ length: 3 * MAX_EVENTS }, (_, i) => `/flood/${i}`);
  await runBulk(etcd, creations(keys));
  // Without further writes, only polling produces items.
  for (let i = 0; i < 5; i++) {
    expect((await next()).contents).toMatchObject([{ count: keys.length, rows: { length: 5 } }]);
  }
});

it('pauses only after two slow reads, and reports that a change then waits', async () => {
  const { etcd, clock, items, next } = await follow({ '/slow/': 5 });
  const range = etcd.range.bind(etcd);
  vi.spyOn(etcd, 'range').mockImplementation(async (...request) => {
    const response = await range(...request);
    clock.advance(600);
    return response;
  });
  await server.client.put('/slow/a', '');
  expect((await next()).isBehind).toBe(false);
  await server.client.put('/slow/a', 'again');
  expect((await next()).isBehind).toBe(false);
  vi.restoreAllMocks();
  await server.client.put('/slow/b', '');
  await until('the warning', () => items.at(-1)?.isBehind);
  expect(await next(2_400)).toMatchObject({ isBehind: false, contents: [{ count: 2 }] });
});

it.skipIf(process.platform === 'win32')('ends when the watched member hangs', inFull, async () => {
  const { clock, end } = await follow({ '/hung/': 5 });
  server.signal('SIGSTOP');
  onTestFinished(() => server.signal('SIGCONT'));
  await until('the end', () => {
    clock.advance(CHECK_MS);
    return end.mock.calls.length > 0;
  });
  expect(end).toHaveBeenCalledExactlyOnceWith(expect.any(Error));
});
