import { expect, it, vi } from 'vitest';
import { featureOf } from '../testing/features.ts';
import { trackUse } from './cluster-use.ts';

const CONTEXT = { signal: new AbortController().signal };
const SINK = { push: () => {}, end: () => {} };

/** Returns handlers that all run `handle`, and the clusters that are in use. */
function track(handle: () => unknown) {
  const inUse = new Set<string>();
  const inner = featureOf({ 'keys.count': handle }, { 'watch.open': { open: handle } });
  const handlers = trackUse(inner, (id) => {
    inUse.add(id);
    return { dispose: () => void inUse.delete(id) };
  });
  return { handlers, inUse };
}

it('counts a cluster as used while a call runs, also if the call fails', async () => {
  const { handlers, inUse } = track(() => Promise.reject(new Error('failed')));
  const call = handlers.calls['keys.count']({ clusterId: 'a' } as never, CONTEXT);
  expect([...inUse]).toEqual(['a']);
  await expect(call).rejects.toThrow('failed');
  expect([...inUse]).toEqual([]);
});

it('counts every cluster that a stream names until it closes, and passes on its backpressure', async () => {
  const source = { pause: vi.fn(), resume: vi.fn(), dispose: vi.fn() };
  const { handlers, inUse } = track(() => source);
  const input = { clusterId: 'a', right: { clusterId: 'b' }, revision: null };
  const opened = await handlers.streams['watch.open'].open(input as never, SINK, {});
  expect([...inUse]).toEqual(['a', 'b']);
  opened.pause?.();
  opened.resume?.();
  opened.dispose();
  expect(Object.values(source).map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
  expect([...inUse]).toEqual([]);
});

it('releases the cluster of a stream that fails to open', async () => {
  const { handlers, inUse } = track(() => Promise.reject(new Error('denied')));
  const opened = handlers.streams['watch.open'].open({ clusterId: 'a' } as never, SINK, {});
  await expect(opened).rejects.toThrow('denied');
  expect([...inUse]).toEqual([]);
});
