/** Counts the serial round trips of a service without a clock, by releasing its responses in lockstep. */
import { setImmediate } from 'node:timers/promises';
import type { EtcdConnection } from '#remote/connection.ts';

const REQUESTS: ReadonlySet<PropertyKey> = new Set(['range', 'txn', 'read', 'leaseTimeToLive']);

interface Counted<T> {
  result: T;
  /** Watch streams pass through, and are not counted. */
  roundTrips: number;
  requests: number;
}

/** Runs `work` on a connection that reports a round trip of 100 ms. */
export async function countRoundTrips<T>(
  etcd: EtcdConnection,
  work: (distant: EtcdConnection) => Promise<T>,
): Promise<Counted<T>> {
  const held: { response: Promise<unknown>; release: () => void }[] = [];
  const counts = { roundTrips: 0, requests: 0 };
  const distant = new Proxy(etcd, {
    get(target, name) {
      if (name === 'roundTripMs') return 100;
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      if (!REQUESTS.has(name)) return member.bind(target);
      return (...args: unknown[]) => {
        const response = Promise.resolve(member.apply(target, args));
        response.catch(() => {});
        counts.requests += 1;
        return new Promise<void>((release) => held.push({ response, release })).then(
          () => response,
        );
      };
    },
  });
  let isRunning = true;
  const running = work(distant);
  const stop = () => {
    isRunning = false;
  };
  running.then(stop, stop);
  while (isRunning) {
    await setImmediate();
    const round = held.splice(0);
    if (round.length === 0) continue;
    await Promise.allSettled(round.map(({ response }) => response));
    counts.roundTrips += 1;
    for (const { release } of round) release();
  }
  return { result: await running, ...counts };
}
