// @module-tag integration
import { beforeEach, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { LiveBackend } from '../../api/testing/live-backend.ts';
import { V2History, type Waiter } from './history.ts';
import { LAST_CHANGE } from './layout.ts';
import { Fields, parseRequest, type V2Change } from './request.ts';
import { V2Store } from './store.ts';

let backend: LiveBackend;
let store: V2Store;
beforeEach(() => {
  backend = new LiveBackend();
  store = new V2Store(backend);
});

async function put(path: string, value: string): Promise<number> {
  const { change } = parseRequest('PUT', path, new Fields(`value=${value}`), Date.now());
  return (await store.change(change as V2Change)).index;
}

/** Watches a directory recursively and collects the notifications. */
function listen(history: V2History, waitIndex: number, path = '/'): string[] {
  const received: string[] = [];
  const waiter: Waiter = {
    path,
    recursive: true,
    take: (line) => {
      const { action, node } = JSON.parse(line);
      return received.push(`${action} ${node.key}=${node.value}`) > 0;
    },
    end: () => received.push('the end'),
  };
  history.wait(waiter, history.since(waitIndex));
  return received;
}

it('rebuilds the event history after a restart', async () => {
  const first = await put('/a', '1');
  await put('/b', '2');
  const history = new V2History(backend.state, silentLogger);
  const received = listen(history, first);
  backend.machine.tasks.drain();
  await put('/c', '3');
  expect(received).toEqual(['set /a=1', 'set /b=2', 'set /c=3']);
});

it('rejects a wait at a compacted index, unless no v2 key has changed since then', async () => {
  const first = await put('/a', '1');
  const last = await put('/b', '2');
  for (let i = 0; i < 5; i++) backend.machine.put('other');
  backend.machine.compact(backend.state.revision);
  const history = new V2History(backend.state, silentLogger);
  backend.machine.tasks.drain();
  expect(() => history.since(first)).toThrow('outdated and cleared');
  const received = listen(history, last + 1);
  await put('/c', '3');
  expect(received).toEqual(['set /c=3']);
});

it('notifies waiters of changes made through the v3 API', () => {
  const received = listen(new V2History(backend.state, silentLogger), 0, '/shop');
  backend.machine.put('/v2/keys/shop/a', '1');
  backend.machine.put('/v2/keys/other', '1');
  backend.machine.put('/shop/a', '1');
  backend.machine.delete('/v2/keys/shop/a');
  expect(received).toEqual(['set /shop/a=1', 'delete /shop/a=undefined']);
});

it('evicts old events sooner if values are large', async () => {
  const history = new V2History(backend.state, silentLogger);
  const value = 'x'.repeat(4 * 1024 * 1024);
  backend.machine.put('/v2/keys/first');
  const first = backend.state.revision;
  expect(history.since(first)).toBe(first);
  for (let i = 0; i < 9; i++) backend.machine.put(`/v2/keys/${i}`, value);
  expect(() => history.since(first)).toThrow('outdated and cleared');
  expect(listen(history, backend.state.revision)).toHaveLength(1);
});

it('keeps delivering events after the last-change key is overwritten with invalid data', async () => {
  const received = listen(new V2History(backend.state, silentLogger), 0);
  const event = { action: 'set', node: { key: '/a' } };
  for (const record of [null, [], 1, { ...event, node: 5 }, { ...event, prevNode: 'x' }]) {
    backend.machine.put(LAST_CHANGE, JSON.stringify(record));
    backend.machine.put(LAST_CHANGE, '\xff{');
  }
  await put('/b', '1');
  expect(received).toEqual(['set /a=undefined', 'set /b=1']);
});
