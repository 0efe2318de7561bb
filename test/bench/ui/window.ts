/** Measures the cost of the app and its nodes while the window is open on an idle local cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToApp } from '#hosts/control/client.ts';
import { closeChromium, hide, openInBrowser, type Served, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { childrenOf, cpuSeconds, familyOf, wakeUps } from '../processes.ts';
import { PUBLISHED_WINDOWS } from '../report/node-tables.ts';
import { markdown } from '../report/table.ts';

export interface WindowScale {
  rounds: number;
  /** The delay between switching views and measuring. */
  restMs: number;
  durationMs: number;
}

export interface WindowPlan {
  scale: WindowScale;
  /** Also measures the views that are not published. */
  all: boolean;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

/** The groups of processes that are measured separately. */
interface Watched {
  nodes: number[];
  app: number[];
  browser: number[];
}

interface Cost {
  /** In % of a core. */
  cpu: Record<keyof Watched, number>;
  /** Wake-ups per second, for the nodes and the app together. */
  wakeUps: number;
}

const CLUSTER = { clusterId: 'dev' };
const CLOSED = 'closed';
const HIDDEN = 'hidden';
const WINDOWS = [...PUBLISHED_WINDOWS, 'watch', 'storage'] as const;

/** Returns each view's cheapest round, because other load on the machine can only add to the cost. */
export async function runWindow(plan: WindowPlan): Promise<Map<string, Cost>> {
  const { scale, all, wants, say } = plan;
  const costs = new Map<string, Cost>();
  const windows = (all ? WINDOWS : PUBLISHED_WINDOWS).filter((name) => wants(`window-${name}`));
  if (windows.length === 0) return costs;
  const dataDir = tempDir();
  const served = await serve(dataDir);
  // Also stop the app on an early exit. The app then stops its nodes.
  process.once('exit', () => served.process.kill());
  try {
    const nodes = await nodesOf(dataDir);
    const app = served.process.pid ?? 0;
    await sleep(scale.restMs);
    for (let round = 0; round < scale.rounds; round++) {
      for (const name of windows) {
        const cost = await inWindow(served, name, async () => {
          await sleep(scale.restMs);
          const browser = childrenOf(process.pid).filter((pid) => pid !== app);
          const watched = { nodes, app: [app], browser: browser.flatMap(familyOf) };
          return measure(watched, scale.durationMs);
        });
        say(`window ${name}: ${textOf(cost).join(', ')}`);
        const least = costs.get(name);
        if (least === undefined || totalOf(cost) < totalOf(least)) costs.set(name, cost);
      }
    }
  } finally {
    await closeChromium();
    await served.stop();
    removeDir(dataDir);
  }
  return costs;
}

export function windowTable(costs: ReadonlyMap<string, Cost>): string {
  const rows = [...costs].map(([name, cost]) => [name, ...textOf(cost)]);
  const head = ['window', 'nodes', "the app's own process", 'together', 'browser', 'wake-ups'];
  return markdown(head, rows);
}

/** Waits until the cluster is healthy and returns the pids of its nodes. */
async function nodesOf(dataDir: string): Promise<number[]> {
  const app = await connectToApp(dataDir);
  if (app === null) throw new Error('the app has ended');
  let pids: number[] = [];
  await app.follow('clusters.follow', {}, (all) => all.some(({ health }) => health === 'healthy'));
  await app.follow('cluster.overview', CLUSTER, ({ nodes }) => {
    pids = nodes.flatMap(({ process }) => process?.pid ?? []);
    return true;
  });
  app.close();
  return pids;
}

async function inWindow<T>(
  served: Served,
  name: (typeof WINDOWS)[number],
  run: () => Promise<T>,
): Promise<T> {
  if (name === CLOSED) return run();
  const { page } = await openInBrowser(served);
  try {
    await page.getByTestId(`nav-${name === HIDDEN ? 'overview' : name}`).click();
    if (name === HIDDEN) await hide(page, true);
    return await run();
  } finally {
    await page.context().close();
  }
}

async function measure({ nodes, app, browser }: Watched, durationMs: number): Promise<Cost> {
  const sum = (of: (pid: number) => number, pids: number[]) =>
    pids.reduce((total, pid) => total + (of(pid) || 0), 0);
  const look = () => [
    ...[nodes, app, browser].map((pids) => sum(cpuSeconds, pids)),
    sum(wakeUps, [...nodes, ...app]),
  ];
  const [startedAtMs, before] = [performance.now(), look()];
  await sleep(durationMs);
  const seconds = (performance.now() - startedAtMs) / 1000;
  const [ofNodes = 0, ofApp = 0, ofBrowser = 0, woken = 0] = look().map(
    (value, i) => (value - (before[i] ?? 0)) / seconds,
  );
  const cpu = { nodes: 100 * ofNodes, app: 100 * ofApp, browser: 100 * ofBrowser };
  return { cpu, wakeUps: woken };
}

const totalOf = ({ cpu }: Cost): number => cpu.nodes + cpu.app;

function textOf(cost: Cost): string[] {
  const { nodes, app, browser } = cost.cpu;
  const shares = [nodes, app, totalOf(cost), browser].map((share) => `${share.toFixed(2)} %`);
  return [...shares, `${cost.wakeUps.toFixed(0)}/s`];
}
