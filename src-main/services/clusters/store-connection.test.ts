/** How often ZooKeeper or Consul is probed while only the list shows it, on a fake clock. */
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import type { KeyStore } from '#remote/stores/key-store.ts';
import { StoreOpener } from '#remote/stores/open-store.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { StoreConnection } from './store-connection.ts';

function listStore() {
  const clock = new FakeClock();
  const probe = vi.fn(async () => ({ version: null }));
  vi.spyOn(StoreOpener.prototype, 'open').mockResolvedValue({ probe } as unknown as KeyStore);
  const traits = () => ({ name: 'zk' }) as ClusterTraits;
  const profile = { id: 'zk', url: 'zookeeper://zk.invalid:2181', settings: {}, traits };
  const times = { clock, wallClockMs: () => clock.nowMs() };
  const store = new StoreConnection(profile, {} as ValueDecoder, times);
  onTestFinished(() => store.dispose());
  store.monitor.follow(() => {}, 'listed');
  const countProbes = async (seconds: number): Promise<number> => {
    probe.mockClear();
    for (let second = 0; second < seconds; second++) {
      await new Promise(setImmediate);
      clock.advance(1_000);
    }
    return probe.mock.calls.length;
  };
  return { store, countProbes };
}

afterEach(() => vi.restoreAllMocks());

it('waits for its first check, and is then probed every 30 seconds', async () => {
  const { store, countProbes } = listStore();
  expect(await countProbes(10)).toBe(0);
  store.monitor.check();
  expect(await countProbes(100)).toBe(4);
  expect(store.description.health).toBe('healthy');
});

it('is probed immediately and often once it is used, and shows no old health meanwhile', async () => {
  const { store, countProbes } = listStore();
  store.monitor.check();
  await countProbes(20);
  store.monitor.use();
  expect(store.description.health).toBe('starting');
  expect(await countProbes(1)).toBe(1);
  expect(await countProbes(30)).toBe(6);
});
