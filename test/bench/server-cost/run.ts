/** Measures the CPU time and peak memory that each scan and each view costs a real etcd, as ratios to etcdctl. */
import { closeChromium } from '../../e2e/hosts.ts';
import type { Engine } from '../cluster.ts';
import { type Baseline, runBaseline, runScan, SCANS } from './scans.ts';
import { type Cost, Store } from './store.ts';
import { measureView, measureWrites, VIEWS } from './views.ts';

const SIZES = [100_000, 1_000_000];
const HEAD = [
  'reader',
  'etcdctl reads',
  'CPU time',
  'ratio',
  'peak memory',
  'ratio',
  'CPU while open',
];

export interface ServerCostPlan {
  etcd: Engine;
  /** Replaces the default store sizes. */
  keys: number | undefined;
  /** How long each view stays open after it has loaded. */
  openMs: number;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

/** Prints one Markdown table per store size. */
export async function runServerCost(plan: ServerCostPlan): Promise<void> {
  try {
    for (const keys of plan.keys === undefined ? SIZES : [plan.keys]) {
      const store = await Store.start(plan.etcd, keys);
      plan.say(`\n${keys.toLocaleString('en-US')} keys:\n`);
      try {
        for await (const cells of measureRows(store, plan)) plan.say(`| ${cells.join(' | ')} |`);
      } finally {
        await store.destroy();
      }
    }
  } finally {
    await closeChromium();
  }
}

/** Yields each row as soon as it is measured. */
async function* measureRows(
  store: Store,
  { wants, openMs }: ServerCostPlan,
): AsyncGenerator<string[]> {
  const measureCommand = async (run: () => Promise<void>): Promise<Cost> => {
    await store.restart();
    return store.measure(run);
  };
  const baselines = new Map<Baseline, Cost>();
  const baselineOf = async (data: Baseline[]): Promise<Cost> => {
    const base = { cpuSeconds: 0, peakMib: 0 };
    for (const name of data) {
      const part =
        baselines.get(name) ?? (await measureCommand(() => runBaseline(name, store.url)));
      baselines.set(name, part);
      base.cpuSeconds += part.cpuSeconds;
      base.peakMib = Math.max(base.peakMib, part.peakMib);
    }
    return base;
  };
  const cellsOf = async (cost: Cost, data: Baseline[]): Promise<string[]> => {
    const base = await baselineOf(data);
    const ratio = (of: keyof Cost) => (data.length === 0 ? '' : (cost[of] / base[of]).toFixed(1));
    return [
      data.join(', '),
      `${cost.cpuSeconds.toFixed(2)} s`,
      ratio('cpuSeconds'),
      `${Math.round(cost.peakMib)} MiB`,
      ratio('peakMib'),
    ];
  };
  yield HEAD;
  yield HEAD.map(() => '---');
  for (const [name, [args, ...data]] of Object.entries(SCANS)) {
    if (!wants(name)) continue;
    const cost = await measureCommand(() => runScan(args, store.url, store.revision));
    yield [`\`${name}\``, ...(await cellsOf(cost, data)), ''];
  }
  for (const [name, [route, ...data]] of Object.entries({ No: [null] as [null], ...VIEWS })) {
    if (!wants(`${name} view`)) continue;
    await store.restart();
    const cost = await (route === null
      ? measureWrites(store, openMs)
      : measureView(store, route, openMs));
    yield [`${name} view`, ...(await cellsOf(cost, data)), `${cost.openPercent.toFixed(1)}%`];
  }
}
