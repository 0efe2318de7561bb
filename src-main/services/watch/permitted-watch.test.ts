import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import { STREAMS } from '#contract/streams.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import type { StreamSink } from '../session/stream.ts';
import { remoteError } from '../testing/remote-error.ts';
import type { Principal } from '../users/access.ts';
import { PermittedWatch } from './permitted-watch.ts';
import type { Sources } from './readable-watch.ts';

const RANGE = { key: Buffer.from('/a/'), rangeEnd: Buffer.from('/a0') };
const USER = {
  name: 'team',
  roles: [],
  isRoot: false,
  permissions: [{ right: 'read' as const, ...RANGE }],
};
const TEAM: Principal = { kind: 'restricted', user: USER, keys: new KeyAccess(USER) };
const OFFLINE: Principal = { kind: 'unknown', error: remoteError('Unavailable') };

/** Watches all keys. Each read of the role returns the next of `principals`. */
async function start(...principals: Principal[]) {
  const read = async () => principals.shift() as Principal;
  const clock = new FakeClock();
  const streams: StreamSink<WatchItem>[] = [];
  const sources: Sources = {
    access: { current: read, fresh: read, onChange: () => ({ dispose() {} }) },
    clock,
    open(_, sink) {
      streams.push(sink);
      return { dispose() {}, requestProgress() {} };
    },
  };
  const input = STREAMS['watch.open'].input.parse({
    clusterId: 'a',
    key: Buffer.of(),
    rangeEnd: Buffer.of(0),
  });
  const items: WatchItem[] = [];
  const end = vi.fn();
  const watch = await PermittedWatch.open(sources, input, {
    push: (item) => void items.push(item),
    end,
  });
  const deny = async () => {
    streams.at(-1)?.push({ kind: 'failed', error: 'etcdserver: permission denied' });
    streams.at(-1)?.end();
    await nextTick();
  };
  const wait = async () => {
    clock.advance(1_000);
    await nextTick();
  };
  return { watch, streams, items, end, deny, wait };
}

it('watches the readable ranges once a role is known that could not be read at the start', async () => {
  const { streams, items, end, deny, wait } = await start(OFFLINE, OFFLINE, TEAM);
  await deny();
  await wait();
  streams[1]?.push({ kind: 'opened', revision: 5, node: 'm0' });
  expect(items).toMatchObject([{ kind: 'reconnecting' }, { kind: 'opened', ranges: [RANGE] }]);
  expect(end).not.toHaveBeenCalled();
});

it('reports the denial if the connection names no user', async () => {
  const { items, end, deny } = await start({ kind: 'unknown' }, { kind: 'unknown' });
  await deny();
  await deny();
  expect(items).toMatchObject([{ kind: 'failed' }]);
  expect(end).toHaveBeenCalledOnce();
});

it('opens nothing after it was closed while it waited for the role', async () => {
  const { watch, streams, deny, wait } = await start(OFFLINE, OFFLINE, TEAM);
  await deny();
  watch.dispose();
  await wait();
  expect(streams).toHaveLength(1);
});
