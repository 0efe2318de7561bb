// @module-tag integration
/** How often an unreachable cluster is dialled, with real sockets on a fake clock. */
import { setImmediate as afterInput } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import { Access } from '#remote/access.ts';
import { StatusServer } from '#remote/testing/status-server.ts';
import { removeDir, tempDir } from '#test/support/cluster.ts';
import { Cluster } from './cluster.ts';

const STEP_MS = 1_000;
/** Enough event-loop ticks for a connection on the loopback interface to open and fail. */
const TICKS_PER_STEP = 20;
const TRAITS = {
  name: 'far',
  engine: null,
  throwAway: false,
  readOnly: false,
  guarded: false,
  color: null,
  group: null,
};

/** Shows the cluster only in the list, until its polls have slowed down. */
async function listUnreachable() {
  const [server, clock, dir] = [await StatusServer.start(), new FakeClock(), tempDir()];
  server.mode = 'close';
  const profile = { id: 'far', endpoints: [server.url], access: new Access({}, clock) };
  const wall = { aheadMs: 0 };
  const times = { clock, wallClockMs: () => clock.nowMs() + wall.aheadMs };
  const cluster = Cluster.remote(profile, () => TRAITS, dir, times);
  cluster.monitor.follow(() => {}, 'listed');
  cluster.monitor.check();
  onTestFinished(() => {
    cluster.dispose();
    removeDir(dir);
  });
  const countDials = async (ms: number): Promise<number> => {
    const before = server.sockets.length;
    for (let passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
      clock.advance(STEP_MS);
      for (let tick = 0; tick < TICKS_PER_STEP; tick++) await afterInput();
    }
    return server.sockets.length - before;
  };
  await until('the cluster is unreachable', async () => {
    await countDials(STEP_MS);
    return cluster.monitor.summary().health === 'unreachable';
  });
  await countDials(38_000);
  return { server, cluster, countDials, wall };
}

it('dials an unreachable cluster that nothing uses ever more rarely, down to every five minutes', async () => {
  const { countDials } = await listUnreachable();
  expect(await countDials(120_000)).toBeGreaterThan(0);
  await countDials(120_000);
  const dials = await countDials(900_000);
  expect(dials).toBeGreaterThanOrEqual(2);
  expect(dials).toBeLessThanOrEqual(4);
});

it('dials it at least once a minute while a saved watch waits for it', async () => {
  const { cluster, countDials } = await listUnreachable();
  cluster.monitor.use();
  for (let minute = 0; minute < 6; minute++) expect(await countDials(60_000)).toBeGreaterThan(0);
});

it.each([
  ['it is selected', (cluster: Cluster) => cluster.follow(() => {})],
  ['a call uses it', (cluster: Cluster) => cluster.monitor.use()],
  ['the machine wakes', (cluster: Cluster) => cluster.wake()],
  ['the user retries', (cluster: Cluster) => cluster.retry()],
])('dials it without any time passing when %s', async (_, act) => {
  const { server, cluster } = await listUnreachable();
  const before = server.sockets.length;
  act(cluster);
  await until('the cluster is dialled', () => server.sockets.length > before);
});

it('dials it after a short sleep that the host does not report', async () => {
  const { countDials, wall } = await listUnreachable();
  await until('a regular dial', async () => (await countDials(STEP_MS)) > 0);
  await countDials(5_000);
  wall.aheadMs = 20_000;
  expect(await countDials(10_000)).toBeGreaterThan(0);
});
