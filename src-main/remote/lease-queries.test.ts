import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { ResponseHeader } from '#proto/etcd/rpc.ts';
import { LeaderAddresses, LeaseQueries, MAX_FORWARDED } from './lease-queries.ts';

/** The endpoints are named by their member's ID. A query stays in flight until the test ends it. */
function setup(endpoints: string[]) {
  const clock = new FakeClock();
  const leaders = new LeaderAddresses(clock);
  const cluster = { leader: 2n, statusCalls: 0 };
  const status = async (url: string) => {
    cluster.statusCalls += 1;
    await nextTick();
    const header = ResponseHeader.fromPartial({ memberId: BigInt(url) });
    leaders.note(url, { leader: cluster.leader, header });
  };
  const queries = new LeaseQueries({ clock, endpoints, status }, leaders);
  const inFlight: { to: string | undefined; fail: () => void }[] = [];
  const settle = async () => {
    for (let i = 0; i < 3; i++) await nextTick();
  };
  const burst = (count: number) => {
    for (let i = 0; i < count; i++) {
      const query = (to: string | undefined) =>
        new Promise((_, fail) => inFlight.push({ to, fail: () => fail(new Error('failed')) }));
      queries.send(query).catch(() => {});
    }
    return settle();
  };
  const failAll = () => {
    for (const { fail } of inFlight.splice(0)) fail();
    return settle();
  };
  const countTo = (url?: string) => inFlight.filter(({ to }) => to === url).length;
  return { clock, cluster, burst, failAll, countTo };
}

it('sends a few queries to any member, without looking for the leader', async () => {
  const { cluster, burst, countTo } = setup(['1', '2', '3']);
  await burst(MAX_FORWARDED);
  expect([countTo(), cluster.statusCalls]).toEqual([MAX_FORWARDED, 0]);
});

it('sends the rest of a burst to the leader, and finds a new leader later', async () => {
  const { clock, cluster, burst, failAll, countTo } = setup(['1', '2', '3']);
  await burst(MAX_FORWARDED + 400);
  expect([countTo(), countTo('2'), cluster.statusCalls]).toEqual([MAX_FORWARDED, 400, 3]);
  await failAll();
  cluster.leader = 3n;
  await clock.advance(11_000);
  await burst(MAX_FORWARDED + 400);
  expect([countTo(), countTo('3')]).toEqual([MAX_FORWARDED, 400]);
});

it('makes the rest wait if the only endpoint is a follower, also after failures', async () => {
  const { cluster, burst, failAll, countTo } = setup(['1']);
  await burst(MAX_FORWARDED + 10);
  expect([countTo(), countTo('1')]).toEqual([MAX_FORWARDED, 0]);
  await failAll();
  expect([countTo(), cluster.statusCalls]).toEqual([10, 1]);
});
