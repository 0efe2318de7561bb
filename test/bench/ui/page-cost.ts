/** Measures the start of the app, and the renderer's CPU time: idle, with the sample application, and per list event. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from '@playwright/test';
import { errorMessage } from '#base/errors.ts';
import { type ContractClient, connectToApp } from '#hosts/control/client.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { closeChromium, openChromium, openInBrowser, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { childrenOf, threadCpuSeconds } from '../processes.ts';
import {
  describeListRow,
  LIVE_VIEWS,
  type ListState,
  type LiveView,
  WINDOW_ROWS,
} from '../report/renderer-tables.ts';
import type { Results } from '../report/table.ts';
import type { Measurement } from '../workloads.ts';

export interface WindowScale {
  rounds: number;
  durationMs: number;
}

export interface PagePlan extends WindowScale {
  /** The command of each build, by its name. */
  builds: ReadonlyMap<string, string>;
  results: Results;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

/** A running app with a window on its first local cluster. */
interface Scene extends Pick<PagePlan, 'durationMs' | 'wants'> {
  page: Page;
  app: ContractClient;
  etcd: EtcdConnection;
  pid: number;
  dataDir: string;
  report: (row: Measurement, value: number) => void;
}

type Work = (scene: Scene) => Promise<void>;
type WriteEvent = (scene: Scene, key: string) => Promise<unknown>;

interface LiveList {
  /** Makes the view follow the events, in an empty list. */
  start?: (page: Page) => Promise<void>;
  write: WriteEvent;
}

const CLUSTER = { clusterId: 'dev' };
const EVENTS_PER_SECOND = 4;
/** Fewer than fit on the screen. */
const SHORT_EVENTS = 12;
const FULL_EVENTS = 20;
const FAST_EVENTS_PER_SECOND = 500;
/** History and Keys redraw rarely under load, so a shorter stream would depend on the timing of one redraw. */
const FAST_SECONDS = 15;
/** More than fit on the screen. */
const FILL_EVENTS = 200;
const REST_MS = 1_000;
/** A view may show an event this much later, which is still part of its cost. */
const TAIL_MS = 500;

const LIVE_LISTS: Record<LiveView, LiveList> = {
  watch: { start: watchEverything, write: putKey },
  clients: { start: (page) => page.getByTestId('clients-record').click(), write: putKey },
  history: { write: putKey },
  logs: { start: clearLogs, write: appendLogLine },
  keys: { write: putKey },
};

export async function runPageCost(plan: PagePlan): Promise<void> {
  const { start, idle, watch, leases } = WINDOW_ROWS;
  const works: Work[] = LIVE_VIEWS.filter((view) => plan.wants(`page-list-${view}`)).map(
    (view) => (scene) => measureList(scene, view),
  );
  // Every app also measures a start.
  if ([start, idle, watch, leases].some(({ id }) => plan.wants(id))) works.push(measureOpenWindow);
  try {
    await openChromium();
    for (let round = 0; round < plan.rounds; round++) {
      for (const work of works) {
        for (const [name, command] of plan.builds) await runInNewApp(name, command, plan, work);
      }
    }
  } finally {
    await closeChromium();
  }
}

async function runInNewApp(
  name: string,
  command: string,
  { results, wants, say, durationMs }: PagePlan,
  work: Work,
): Promise<void> {
  const report: Scene['report'] = (row, value) => {
    say(`${row.id} ${name}: ${value.toFixed(2)} ${row.unit}`);
    results.add(row, name, { value });
  };
  const dataDir = tempDir();
  const startedAtMs = performance.now();
  const served = await serve(dataDir, command);
  const stop = () => served.process.kill();
  process.once('exit', stop);
  const { page, close } = await openInBrowser(served);
  let [app, etcd]: [ContractClient | null, EtcdConnection | null] = [null, null];
  try {
    await waitForNodeRows(page);
    report(WINDOW_ROWS.start, performance.now() - startedAtMs);
    app = await connectToApp(dataDir);
    if (app === null) throw new Error('the app has exited');
    await app.follow('clusters.follow', {}, ([first]) => first?.health === 'healthy');
    const [cluster] = await app.call('clusters.list', {});
    // Clients hides the app's own user agent.
    const access = new Access({ userAgent: 'checkout' });
    etcd = new EtcdConnection(cluster?.endpoints ?? [], { access });
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    const pid = served.process.pid ?? 0;
    await work({ page, app, etcd, pid, dataDir, durationMs, wants, report });
  } catch (error) {
    // The other rows are still measured. A table with a missing row is not published.
    console.error(`${name}: ${errorMessage(error)}`);
    process.exitCode = 1;
  } finally {
    etcd?.dispose();
    app?.close();
    await close();
    process.off('exit', stop);
    removeDir(dataDir);
  }
}

/** Resolves with the first frame that has them. A locator would notice them up to half a second later. */
async function waitForNodeRows(page: Page): Promise<void> {
  await page.waitForURL(({ search }) => !search.includes('token'), { waitUntil: 'commit' });
  await page.evaluate(`new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('the Overview lists no nodes')), 60000);
    const check = () =>
      document.querySelector('[data-testid=nodes] [data-role]') ? resolve() : requestAnimationFrame(check);
    check();
  })`);
}

async function measureOpenWindow(scene: Scene): Promise<void> {
  const { page, app, durationMs, wants, report } = scene;
  if (wants(WINDOW_ROWS.idle.id)) await measureIdle(scene);
  const views = (['watch', 'leases'] as const).filter((view) => wants(WINDOW_ROWS[view].id));
  if (views.length > 0) await app.call('sample.start', CLUSTER);
  for (const view of views) {
    await page.getByTestId(`nav-${view}`).click();
    if (view === 'watch') {
      await watchEverything(page);
      await writeEvents(scene, putKey, FILL_EVENTS, FAST_EVENTS_PER_SECOND);
    }
    await sleep(2 * REST_MS);
    const busyMs = durationMs / 3;
    report(WINDOW_ROWS[view], (100 * (await measureCpuMs(page, () => sleep(busyMs)))) / busyMs);
  }
}

async function measureIdle({ page, pid, durationMs, report }: Scene): Promise<void> {
  // Meanwhile, the new processes compile their code and collect the garbage of their start.
  await sleep(durationMs);
  const nodePids = childrenOf(pid);
  const readMs = (pids: number[]): number =>
    pids.reduce((sum, one) => sum + 1_000 * threadCpuSeconds(one), 0);
  const [appBeforeMs, nodesBeforeMs] = [readMs([pid]), readMs(nodePids)];
  const rendererMs = await measureCpuMs(page, () => sleep(durationMs));
  const [appMs, nodesMs] = [readMs([pid]) - appBeforeMs, readMs(nodePids) - nodesBeforeMs];
  report(WINDOW_ROWS.idle, (100 * (rendererMs + appMs + nodesMs)) / durationMs);
  report(WINDOW_ROWS.renderer, (100 * rendererMs) / durationMs);
  report(WINDOW_ROWS.app, (100 * appMs) / durationMs);
  report(WINDOW_ROWS.nodes, (100 * nodesMs) / durationMs);
}

async function measureList(scene: Scene, view: LiveView): Promise<void> {
  const { page, report } = scene;
  const { start, write } = LIVE_LISTS[view];
  const measure = async (state: ListState, count: number, perSecond: number): Promise<void> => {
    await sleep(REST_MS);
    const cpuMs = await measureCpuMs(page, async () => {
      await writeEvents(scene, write, count, perSecond);
      await sleep(TAIL_MS);
    });
    // A list that stands still would be cheap.
    await page.getByText(String(lastEventNumber)).first().waitFor({ state: 'attached' });
    report(describeListRow(view, state), cpuMs / count);
  };
  await page.getByTestId(`nav-${view}`).click();
  await start?.(page);
  await sleep(REST_MS);
  await writeEvents(scene, write, 2, EVENTS_PER_SECOND);
  await measure('short', SHORT_EVENTS, EVENTS_PER_SECOND);
  await writeEvents(scene, write, FILL_EVENTS, FAST_EVENTS_PER_SECOND);
  await measure('full', FULL_EVENTS, EVENTS_PER_SECOND);
  await measure('fast', FAST_SECONDS * FAST_EVENTS_PER_SECOND, FAST_EVENTS_PER_SECOND);
}

async function watchEverything(page: Page): Promise<void> {
  await page.getByTestId('watch-new').click();
  await page.getByTestId('watch-key').fill('/');
  await page.getByTestId('watch-key').press('Enter');
  await page.getByTestId('watch-status').getByText('Live').waitFor();
}

async function clearLogs(page: Page): Promise<void> {
  // The existing lines must have arrived.
  await sleep(2 * REST_MS);
  await page.getByTestId('logs-more').click();
  await page.getByRole('menuitem', { name: 'Clear' }).click();
}

function putKey({ etcd }: Scene, key: string): Promise<unknown> {
  return etcd.put({ key: Buffer.from(key), value: Buffer.from(`{"port":8${key.slice(-3)}}`) });
}

/** A node does not log its puts, so the line is added to its log file. */
function appendLogLine({ dataDir }: Scene, key: string): Promise<void> {
  const line = { level: 'info', ts: new Date().toISOString(), msg: 'applied a put', key };
  return appendFile(join(dataDir, 'clusters/dev/logs/n1.log'), `${JSON.stringify(line)}\n`);
}

let lastEventNumber = 1_000_000;

/** The keys have 65 characters. Each sorts before the others, so that it moves every row of the key list. */
async function writeEvents(
  scene: Scene,
  write: WriteEvent,
  count: number,
  perSecond: number,
): Promise<void> {
  const startedAtMs = performance.now();
  const writes: Promise<unknown>[] = [];
  for (let sent = 1; sent <= count; sent++) {
    const key = `/platform/production/services/checkout/instances/instance-${--lastEventNumber}`;
    // The last event follows all others, so that it is the newest row.
    if (sent === count) await Promise.all(writes);
    writes.push(write(scene, key));
    const waitMs = startedAtMs + (1_000 * sent) / perSecond - performance.now();
    if (waitMs > 0 && sent < count) await sleep(waitMs);
  }
  await Promise.all(writes);
}

/** Returns the CPU time of the renderer's main thread, which other load on the machine changes less than wall time. */
async function measureCpuMs(page: Page, during: () => Promise<unknown>): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const readMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1_000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN);
  };
  const beforeMs = await readMs();
  await during();
  const cpuMs = (await readMs()) - beforeMs;
  await session.detach();
  return cpuMs;
}
