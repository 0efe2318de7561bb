import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';
import { FakeClient, node, overview, summary } from '#testing/fake-client.ts';
import { ClustersStore } from './clusters.svelte.ts';
import { ConnectionStore } from './connection.svelte.ts';
import { COUNT_KEYS_MS, OverviewStore } from './overview.svelte.ts';
import { SettingsStore } from './settings.svelte.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

class Memory {
  readonly map = new Map<string, string>();
  getItem(key: string): string | null {
    return this.map.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    this.map.set(key, value);
  }
}

describe('ClustersStore', () => {
  it('holds the newest list split into local and remote, and reopens its stream after an error', () => {
    const fake = new FakeClient();
    const store = new ClustersStore(fake.client);
    expect(store.loaded).toBe(false);
    const remote = summary({ id: 'c2', kind: 'remote' });
    fake.lastStream('clusters.follow').push([remote, summary()]);
    expect(store.loaded).toBe(true);
    expect(store.locals.map((c) => c.id)).toEqual(['c1']);
    expect(store.remotes.map((c) => c.id)).toEqual(['c2']);
    expect(store.byId('c2')).toEqual(remote);
    expect(store.byId('nope')).toBeNull();
    fake.lastStream('clusters.follow').end(new ContractCallError('Internal', 'broke'));
    expect(store.error?.message).toBe('broke');
    vi.advanceTimersByTime(5_000);
    expect(fake.streams).toHaveLength(2);
    fake.lastStream('clusters.follow').push([]);
    expect(store.error).toBeNull();
    expect(store.list).toEqual([]);
    store.dispose();
  });
});

describe('OverviewStore', () => {
  const led = () => overview([node('n1', { role: 'leader' }), node('n2'), node('n3')]);

  it('follows one cluster at a time', () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    store.followCluster('c1');
    expect(fake.streams).toHaveLength(1);
    fake.lastStream('cluster.overview').push(led());
    expect(store.current?.leader).toBe('n1');
    const first = fake.streams[0];
    store.followCluster('c2');
    expect(first?.closed).toBe(true);
    expect(store.current).toBeNull();
    store.followCluster(null);
    expect(fake.streams.every((stream) => stream.closed)).toBe(true);
  });

  it('counts keys immediately, then only after a new revision and throttled', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    const stream = fake.lastStream('cluster.overview');
    stream.push(led());
    await vi.advanceTimersByTimeAsync(0);
    fake.lastCall('keys.count').resolve({ count: 5, revision: 48 });
    await vi.advanceTimersByTimeAsync(0);
    expect(store.keyCount).toBe(5);
    stream.push(led());
    await vi.advanceTimersByTimeAsync(2 * COUNT_KEYS_MS);
    expect(fake.calls).toHaveLength(1);
    stream.push({ ...led(), revision: 49 });
    stream.push({ ...led(), revision: 50 });
    await vi.advanceTimersByTimeAsync(COUNT_KEYS_MS);
    expect(fake.calls).toHaveLength(2);
    store.dispose();
  });

  it('discards the counts when the user changes', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    const stream = fake.lastStream('cluster.overview');
    stream.push(led());
    await vi.advanceTimersByTimeAsync(0);
    fake.lastCall('keys.count').resolve({ count: 20, revision: 48 });
    fake.lastStream('leases.count').push({ total: 2 });
    await vi.advanceTimersByTimeAsync(0);
    expect([store.keyCount, store.leaseCount]).toEqual([20, 2]);
    stream.push({ ...led(), cluster: summary({ user: 'mia' }) });
    await vi.advanceTimersByTimeAsync(0);
    expect(fake.calls).toHaveLength(2);
    fake.lastCall('keys.count').reject(new ContractCallError('PermissionDenied', 'denied'));
    await vi.advanceTimersByTimeAsync(0);
    expect([store.keyCount, store.leaseCount]).toEqual([null, null]);
    store.dispose();
  });

  it('spends at most 2% of the time on slow counts, and counts again after the revision decreases', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    const stream = fake.lastStream('cluster.overview');
    stream.push(led());
    await vi.advanceTimersByTimeAsync(200);
    stream.push({ ...led(), revision: 60 });
    fake.lastCall('keys.count').resolve({ count: 1_000_000, revision: 50 });
    await vi.advanceTimersByTimeAsync(9_700);
    expect(fake.calls).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(100);
    expect(fake.calls).toHaveLength(2);
    fake.lastCall('storage.keyCount').resolve({ count: 7, revision: 60 });
    await vi.advanceTimersByTimeAsync(COUNT_KEYS_MS);
    stream.push({ ...led(), revision: 2 });
    await vi.advanceTimersByTimeAsync(0);
    expect(fake.calls).toHaveLength(3);
    store.dispose();
  });

  it('takes the shared count for a large database, and repeats it while that is outdated', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    const nodes = [node('n1', { dbSizeInUseBytes: 1e9 })];
    fake.lastStream('cluster.overview').push({ ...led(), nodes, revision: 60 });
    await vi.advanceTimersByTimeAsync(0);
    fake.lastCall('storage.keyCount').resolve({ count: 220_000, revision: 50 });
    await vi.advanceTimersByTimeAsync(1_000);
    expect(store.keyCount).toBe(220_000);
    expect(fake.calls.map(({ name }) => name)).toEqual(['storage.keyCount', 'storage.keyCount']);
    store.dispose();
  });

  it('does not count without a leader, and discards a late count of the previous cluster', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    fake.lastStream('cluster.overview').push({ ...led(), leader: null });
    await vi.advanceTimersByTimeAsync(COUNT_KEYS_MS);
    expect(fake.calls).toEqual([]);
    fake.lastStream('cluster.overview').push(led());
    await vi.advanceTimersByTimeAsync(COUNT_KEYS_MS);
    const call = fake.lastCall('keys.count');
    store.followCluster('c2');
    expect(call.signal?.aborted).toBe(true);
    call.resolve({ count: 9, revision: 48 });
    await vi.advanceTimersByTimeAsync(0);
    expect(store.keyCount).toBeNull();
    store.dispose();
  });

  it('counts again after a failed count', async () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    const stream = fake.lastStream('cluster.overview');
    stream.push(led());
    await vi.advanceTimersByTimeAsync(0);
    fake.lastCall('keys.count').reject(new ContractCallError('Timeout', 'slow'));
    await vi.advanceTimersByTimeAsync(0);
    stream.push({ ...led(), revision: 60 });
    await vi.advanceTimersByTimeAsync(COUNT_KEYS_MS);
    expect(fake.calls).toHaveLength(2);
    store.dispose();
  });

  it('reopens its stream after an error, but not for a removed cluster', () => {
    const fake = new FakeClient();
    const store = new OverviewStore(fake.client);
    store.followCluster('c1');
    fake.lastStream('cluster.overview').end(new ContractCallError('Internal', 'broke'));
    vi.advanceTimersByTime(5_000);
    expect(fake.streams).toHaveLength(2);
    fake.lastStream('cluster.overview').end(new ContractCallError('NotFound', 'gone'));
    vi.advanceTimersByTime(60_000);
    expect(fake.streams).toHaveLength(2);
  });
});

describe('SettingsStore', () => {
  const dark = {
    ...DEFAULT_SETTINGS,
    theme: 'dark',
    language: 'zh',
    density: 'comfortable',
  } as const;

  it('starts with the cached settings, or with the defaults if they are malformed', () => {
    const memory = new Memory();
    memory.setItem('raftdeck.settings', JSON.stringify(dark));
    expect(new SettingsStore(new FakeClient().client, memory).current).toEqual(dark);
    memory.setItem('raftdeck.settings', '{"theme":7}');
    expect(new SettingsStore(new FakeClient().client, memory).current.theme).toBe('system');
    memory.setItem('raftdeck.settings', 'not json');
    expect(new SettingsStore(new FakeClient().client, memory).current.theme).toBe('system');
  });

  it('applies a change immediately, follows other windows, and rolls back only a rejected change', async () => {
    const fake = new FakeClient();
    const memory = new Memory();
    const store = new SettingsStore(fake.client, memory);
    const kept = store.set({ theme: 'dark' });
    expect(store.current.theme).toBe('dark');
    fake.lastCall('settings.set').resolve({ ...dark, language: 'system' });
    await kept;
    expect(memory.getItem('raftdeck.settings')).toContain('dark');
    const refused = store.set({ theme: 'light' });
    fake.lastStream('settings.follow').push(dark);
    expect(store.current).toEqual({ ...dark, theme: 'light' });
    fake.lastCall('settings.set').reject(new ContractCallError('DataDir', 'disk full'));
    await refused;
    expect(store.current).toEqual(dark);
    expect(store.call.error).toMatchObject({ code: 'DataDir' });
  });
});

describe('ConnectionStore', () => {
  it('records when the connection to the main process was first lost', () => {
    let report: (state: 'connecting' | 'open' | 'closed') => void = () => {};
    const client = {
      onState: (listener: typeof report) => {
        report = listener;
        return () => {};
      },
    };
    let now = 1_000;
    const store = new ConnectionStore(client as never, () => now);
    report('connecting');
    expect(store.lostSinceMs).toBeNull();
    report('open');
    report('closed');
    now = 5_000;
    report('connecting');
    report('closed');
    expect(store.lostSinceMs).toBe(1_000);
    report('open');
    expect(store.lostSinceMs).toBeNull();
  });

  it('detects an unresponsive main process, and its recovery', async () => {
    const fake = new FakeClient();
    let nowMs = 0;
    const store = new ConnectionStore(fake.client, () => nowMs);
    const pass = (seconds: number) => {
      for (let i = 0; i < seconds; i++) {
        nowMs += 1_000;
        store.tick();
      }
    };
    pass(6);
    expect([fake.calls.length, store.lostSinceMs]).toEqual([1, null]);
    pass(1);
    expect([store.isSilent, store.lostSinceMs]).toEqual([true, 3_000]);
    fake.calls[0]?.resolve({});
    await Promise.resolve();
    expect([store.isSilent, store.lostSinceMs]).toEqual([false, null]);
    pass(3);
    expect(fake.calls).toHaveLength(2);
  });

  it('sends no liveness probe while other frames arrive', () => {
    const fake = new FakeClient();
    const store = new ConnectionStore(fake.client, () => 0);
    for (let second = 0; second < 10; second++) {
      if (second % 2 === 0) fake.received++;
      store.tick();
    }
    expect(fake.calls).toEqual([]);
    store.tick();
    store.tick();
    expect(fake.calls).toHaveLength(1);
  });
});
