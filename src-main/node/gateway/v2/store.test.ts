import { beforeEach, describe, expect, it } from 'vitest';
import { LiveBackend } from '../../api/testing/live-backend.ts';
import { LAST_CHANGE } from './layout.ts';
import { Fields, parseRequest, type V2Change } from './request.ts';
import { V2Store } from './store.ts';

let backend: LiveBackend;
let store: V2Store;
beforeEach(() => {
  backend = new LiveBackend();
  store = new V2Store(backend);
});

function changeOf(method: string, path: string, form = ''): V2Change {
  const { change } = parseRequest(method, path, new Fields(form), Date.now());
  return change as V2Change;
}

const change = (method: string, path: string, form = '') =>
  store.change(changeOf(method, path, form));

async function read(path: string, form = 'recursive=true') {
  const request = parseRequest('GET', path, new Fields(form), Date.now());
  return (await store.read(request.read)).event.node;
}

/** Runs `act` just before the next change is applied. */
function beforeNext(act: () => void): void {
  backend.beforeApply = () => {
    backend.beforeApply = () => {};
    act();
  };
}

describe('v2 keys in the v3 key space', () => {
  it('are stored as ordinary keys with their plain values', async () => {
    await change('PUT', '/shop/name', 'value=Ada');
    expect(backend.machine.read('/v2/keys/', '/v2/keys0')).toEqual([
      '/v2/keys/shop/=',
      '/v2/keys/shop/name=Ada',
    ]);
  });

  it('can be written by v3 clients without creating directories', async () => {
    backend.machine.put('/v2/keys/shop/a/b', '1');
    expect(await read('/shop')).toMatchObject({
      nodes: [{ key: '/shop/a', dir: true, nodes: [{ key: '/shop/a/b', value: '1' }] }],
    });
    await expect(change('DELETE', '/shop', 'dir=true')).rejects.toThrow('Directory not empty');
    expect((await change('DELETE', '/shop', 'recursive=true')).event.action).toBe('delete');
    expect(backend.machine.read('/v2/keys/', '/v2/keys0')).toEqual([]);
  });

  it('stay usable if their metadata is overwritten with invalid data', async () => {
    await change('PUT', '/a', 'value=1&ttl=500');
    for (const text of ['no JSON', 'null', '[]', '{"expiration":"soon","createdIndex":"x"}']) {
      backend.machine.put('/v2/about/a', text);
      backend.machine.put(LAST_CHANGE, text);
      const { value, ttl } = await read('/a');
      expect([value, ttl]).toEqual(['1', undefined]);
    }
    expect((await change('PUT', '/a', 'value=2')).event.prevNode?.value).toBe('1');
  });
});

describe('a v2 change', () => {
  it('is retried if a concurrent write changes its key', async () => {
    await change('PUT', '/a', 'value=1');
    beforeNext(() => backend.machine.put('/v2/keys/a', 'theirs'));
    expect((await change('PUT', '/a', 'value=2')).event.prevNode?.value).toBe('theirs');
    beforeNext(() => backend.machine.put('/v2/keys/a', 'theirs'));
    await expect(change('PUT', '/a', 'value=3&prevValue=2')).rejects.toMatchObject({
      errorCode: 101,
      reason: '[2 != theirs]',
    });
  });

  it('handles a directory that is concurrently deleted or filled', async () => {
    await change('PUT', '/dir', 'dir=true');
    beforeNext(() => backend.machine.delete('/v2/keys/dir/'));
    await change('PUT', '/dir/a', 'value=1');
    expect(await read('/')).toMatchObject({ nodes: [{ key: '/dir', nodes: [{ key: '/dir/a' }] }] });
    await change('DELETE', '/dir/a');
    beforeNext(() => backend.machine.put('/v2/keys/dir/b'));
    await expect(change('DELETE', '/dir', 'dir=true')).rejects.toMatchObject({ errorCode: 108 });
  });

  it('is rejected only after a read barrier has confirmed the state', async () => {
    await change('PUT', '/a', 'value=1');
    expect(backend.quorumReads).toBe(0);
    await expect(change('DELETE', '/none')).rejects.toMatchObject({ errorCode: 100 });
    expect(backend.quorumReads).toBe(1);
    backend.readFailure = new Error('no quorum');
    await expect(change('DELETE', '/none')).rejects.toThrow('no quorum');
    expect((await change('DELETE', '/a')).event.action).toBe('delete');
  });

  it.each([
    ['PUT', 'value=1'],
    ['PUT', 'value=1&prevExist=true'],
    ['POST', 'value=1'],
  ])(
    'needs one log entry despite concurrent changes to the same path: %s %s',
    async (method, form) => {
      await change(method, '/hot', form.slice(0, 7));
      let entries = 0;
      backend.beforeApply = () => {
        entries++;
      };
      const all = Array.from({ length: 50 }, () => change(method, '/hot', form));
      const olds = (await Promise.all(all)).map(({ event }) => event.prevNode?.modifiedIndex);
      expect(entries).toBe(50);
      expect(new Set(olds).size).toBe(method === 'PUT' ? 50 : 1);
    },
  );

  it('is rejected if it exceeds the request size limit', async () => {
    const value = 'x'.repeat(11 * 1024 * 1024);
    await expect(change('PUT', '/a', `value=${value}`)).rejects.toThrow('too large');
  });
});

it('in-order keys are unique and ascending, even when created through two stores', async () => {
  const other = new V2Store(backend);
  const posts = Array.from({ length: 40 }, (_, i) =>
    (i % 2 === 0 ? store : other).change(changeOf('POST', '/queue', `value=${i}`)),
  );
  const made = (await Promise.all(posts)).map(({ event, index }) => ({ index, ...event.node }));
  const byTime = made.sort((a, b) => a.index - b.index).map(({ key }) => key);
  expect(new Set(byTime).size).toBe(40);
  expect(byTime).toEqual([...byTime].sort());
});

it('a non-recursive read of a large directory omits the contents of its subdirectories', async () => {
  for (let i = 0; i < 300; i++) backend.machine.put(`/v2/keys/d/${i % 3}/${i}`);
  for (let i = 0; i < 100; i++) backend.machine.put(`/v2/keys/d/f${i}`);
  const { nodes = [] } = await read('/d', 'sorted=true');
  expect(nodes).toHaveLength(103);
  expect(nodes.slice(0, 4).map(({ key }) => key)).toEqual(['/d/0', '/d/1', '/d/2', '/d/f0']);
  expect(nodes[0]?.nodes).toBeUndefined();
});
