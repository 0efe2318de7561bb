import { expect, it } from 'vitest';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { WatchLeases } from './watch-leases.ts';

const deletion = (prevLease: string) =>
  ({ type: 'delete', key: Uint8Array.of(1), modRevision: 2, prevLease }) as WatchEventView;

function setUp() {
  const requested: unknown[] = [];
  const leases = new WatchLeases(async (deletions) => {
    requested.push(...new Set(deletions.map(({ lease }) => lease)));
    const facts = { state: 'ended', hasOutlivedKey: false, renewedAtMs: null } as const;
    return deletions.map(({ lease = null }) => ({ id: lease, ...facts }));
  });
  const read = (events: WatchEventView[]) => Promise.all(events.map((one) => leases.leaseOf(one)));
  return { leases, requested, read };
}

it.each([1, 1_500])(
  'makes one round of requests for a mass expiry in batches of %i',
  async (size) => {
    const { leases, requested, read } = setUp();
    const events = Array.from({ length: 1_500 }, (_, i) => deletion(`${i + 1}`));
    for (let i = 0; i < events.length; i += size) leases.start(events.slice(i, i + size));
    expect(requested).toHaveLength(32);
    const found = await read(events);
    expect(requested).toHaveLength(32);
    expect(found.map((one) => one?.id)).toEqual(events.map(({ prevLease }) => prevLease));
    expect(found.filter((one) => one?.state === 'ended')).toHaveLength(32);
    const single = [deletion('a')];
    leases.start(single);
    expect(await read(single)).toMatchObject([{ id: 'a', state: 'ended' }]);
  },
);

it('has all facts for many keys on one lease', async () => {
  const { leases, read } = setUp();
  const events = Array.from({ length: 1_000 }, () => deletion('a'));
  leases.start(events);
  expect(new Set((await read(events)).map((one) => one?.state))).toEqual(new Set(['ended']));
});
