/** Tests flow control and timeouts with a real etcd behind a simulated link. They count bytes, not time. */
import { describe, it, type TestContext } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { until } from '#base/testing/wait.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { Access, type AccessSettings } from '../access.ts';
import { EtcdConnection } from '../connection.ts';
import { hasEtcd } from '../testing/etcd.ts';
import { type LinkSpeed, SlowLink } from '../testing/slow-link.ts';
import { WatchSubscription } from '../watch/watch.ts';
import { INITIAL_WINDOW_BYTES, MAX_WINDOW_BYTES } from './receive-window.ts';

const MB = 1_000_000;
const LARGE = { key: Buffer.from('large/'), rangeEnd: prefixEnd(Buffer.from('large/')) };
const SMALL = { key: Buffer.from('small') };
const PATIENT = { timeoutMs: 60_000 };

/** Starts a member. `far` reaches it through a link, which has no delay until the test changes `speed`. */
async function start(
  { onTestFinished }: TestContext,
  settings: AccessSettings = {},
  engine: 'etcd' | 'raftdeck' = 'etcd',
) {
  const etcd = await startMember(engine);
  onTestFinished(() => etcd.dispose());
  const speed: LinkSpeed = { roundTripMs: 0 };
  const link = await SlowLink.open(speed);
  link.leadsTo(etcd.clientUrl);
  const near = new EtcdConnection([etcd.clientUrl]);
  const far = new EtcdConnection([link.url], { access: new Access(settings) });
  onTestFinished(() => {
    near.dispose();
    far.dispose();
    link.close();
  });
  let count = 0;
  const putMegabytes = async (megabytes: number): Promise<void> => {
    for (let i = 0; i < megabytes; i++) {
      await near.put({ key: Buffer.from(`large/${count++}`), value: Buffer.alloc(MB) }, PATIENT);
    }
  };
  const received = (bytes: number) =>
    until(`${bytes} bytes have arrived`, () => link.deliveredBytes.back > bytes);
  return { speed, link, far, putMegabytes, received };
}

describe.skipIf(!hasEtcd).concurrent('a connection to a distant etcd', inFull, () => {
  it('opens its window during a large response', async (context) => {
    const { speed, link, far, putMegabytes } = await start(context);
    await putMegabytes(20);
    speed.roundTripMs = 400;
    const { kvs } = await far.range(LARGE, PATIENT);
    context.expect(kvs).toHaveLength(20);
    context.expect(link.peakBytesInFlight).toBeGreaterThan(2 * INITIAL_WINDOW_BYTES);
  });

  it('queues little data in front of a small read on a thin link', async (context) => {
    const { speed, link, far, putMegabytes, received } = await start(context);
    await putMegabytes(8);
    Object.assign(speed, { roundTripMs: 100, bitsPerSecond: 10_000_000 });
    far.range(LARGE, PATIENT).catch(() => {});
    await received(3 * MB);
    const before = link.deliveredBytes.back;
    await far.range(SMALL, PATIENT);
    // A fixed window of 16 MiB would put the remaining 5 MB in front.
    context.expect(link.deliveredBytes.back - before).toBeLessThan(2 * MB);
  });

  it('completes a slow response, and the calls and pings that wait behind it', async (context) => {
    const { speed, link, far, putMegabytes, received } = await start(context, { keepAliveMs: 500 });
    await putMegabytes(1);
    await far.range(SMALL, PATIENT);
    // The value takes 7 s, which exceeds the timeouts of calls, watches and pings.
    Object.assign(speed, { roundTripMs: 20, bitsPerSecond: 1_150_000 });
    const success = [LARGE, SMALL].map((range) => ({
      request: { $case: 'requestRange' as const, value: RangeRequest.create(range) },
    }));
    const reading = far.txn({ success });
    await received(30_000);
    const kinds: string[] = [];
    const options = { ...SMALL, rangeEnd: Buffer.alloc(0), startRevision: 0, prevKv: false };
    const watch = new WatchSubscription(far, options, ({ kind }) => kinds.push(kind));
    context.onTestFinished(() => watch.dispose());
    const [{ responses }] = await Promise.all([reading, far.status(link.url), far.put(SMALL)]);
    await until('the watch is open', () => kinds.length > 0);
    context.expect(responses).toHaveLength(2);
    context.expect(kinds[0]).toBe('opened');
    context.expect(link.accepted).toBe(1);
  });

  it("completes a read that Raftdeck's node holds back behind a large response", async (context) => {
    const { speed, link, far, putMegabytes, received } = await start(context, {}, 'raftdeck');
    await putMegabytes(10);
    Object.assign(speed, { roundTripMs: 20, bitsPerSecond: 12_000_000 });
    far.range(LARGE, PATIENT).catch(() => {});
    await received(100_000);
    await far.range(SMALL, { timeoutMs: 2_000 });
    context.expect(link.accepted).toBe(1);
  });

  it('completes uploads that share a link for longer than their timeouts', async (context) => {
    const { speed, link, far } = await start(context);
    await far.range(SMALL, PATIENT);
    // Each value is allowed 3 s, and together they take 5 s.
    Object.assign(speed, { roundTripMs: 20, bitsPerSecond: 1_000_000 });
    const value = Buffer.alloc(32_000);
    const puts = Array.from({ length: 20 }, () =>
      far.put({ ...SMALL, value }, { timeoutMs: 2_000 }),
    );
    await Promise.all(puts);
    context.expect(link.accepted).toBe(1);
  });

  it('fails a response whose connection falls silent', async (context) => {
    const { speed, link, far, putMegabytes, received } = await start(context, { keepAliveMs: 500 });
    await putMegabytes(4);
    speed.bitsPerSecond = 10_000_000;
    const reading = far.range(LARGE, PATIENT);
    await received(100_000);
    link.forget();
    await context.expect(reading).rejects.toMatchObject({ code: 'Unavailable' });
  });

  it('holds at most one window for eight paused watches, and loses no event', async (context) => {
    const { link, far, putMegabytes } = await start(context);
    const counts: number[] = [];
    const open = async (): Promise<WatchSubscription> => {
      const index = counts.length;
      const options = { ...LARGE, startRevision: 0, prevKv: false };
      const watch = new WatchSubscription(far, options, (report) => {
        counts[index] =
          (counts[index] ?? 0) + (report.kind === 'events' ? report.events.length : 0);
      });
      context.onTestFinished(() => watch.dispose());
      await until('the watch is open', () => counts.length > index);
      return watch;
    };
    // The first watch has used more of its window than remains once the others are open.
    const watches = [await open()];
    await putMegabytes(5);
    await until('the first events have arrived', () => counts[0] === 5);
    while (watches.length < 8) watches.push(await open());
    for (const watch of watches) watch.pause();
    const before = link.deliveredBytes.back;
    await putMegabytes(12);
    await far.range(SMALL, PATIENT);
    // Each watch also holds the response that it was reading when it paused, and the start of the next.
    context.expect(link.deliveredBytes.back - before).toBeLessThan(MAX_WINDOW_BYTES + 8 * 2 * MB);
    for (const watch of watches) watch.resume();
    await until('all events have arrived', () => counts.every((n, i) => n === (i ? 12 : 17)));
  });
});
