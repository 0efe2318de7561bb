/** The layouts of the published tables about the app and its commands. */
import type { Point } from '../growth.ts';
import { median } from '../measure/statistics.ts';
import type { Cost } from '../server-cost/store.ts';
import type { ViewCost } from '../server-cost/views.ts';
import type { PageTable } from './publish.ts';

/** Takes the milliseconds of each round, by row. */
export function startTable(times: ReadonlyMap<string, number[]>): PageTable {
  return {
    name: 'start',
    head: ['launch', 'median', 'range'],
    rows: [...times].map(([name, all]) => [
      name,
      `${median(all).toFixed(0)} ms`,
      `${Math.min(...all).toFixed(0)}–${Math.max(...all).toFixed(0)} ms`,
    ]),
  };
}

/** Takes the CPU use of each window, in % of a core. */
export function windowCpuTable(
  windows: readonly string[],
  costs: ReadonlyMap<string, { cpu: { nodes: number; app: number } }>,
): PageTable {
  const rows = windows.map((name) => {
    const cpu = costs.get(name)?.cpu;
    if (cpu === undefined) return [name, undefined];
    const shares = [cpu.nodes, cpu.app, cpu.nodes + cpu.app];
    return [name, ...shares.map((share) => `${share.toFixed(2)}%`)];
  });
  return { name: 'window', head: ['window', 'nodes', 'app process', 'total'], rows };
}

/** Reports the app on a Raftdeck node with this number of keys. */
export function appGrowthTable(points: readonly Point[], keys: number): PageTable {
  const ours = points.filter(({ engine, x }) => engine === 'raftdeck' && x === keys);
  const medianOf = (id: string) =>
    median(ours.filter(({ figure }) => figure === id).map(({ y }) => y));
  const rowOf = (title: string, id: string, item: string) => {
    const [rate, cpuUs] = [medianOf(id), medianOf(`${id}-cpu`)];
    if (Number.isNaN(rate + cpuUs)) return [title, undefined];
    const thousands = (rate / 1000).toFixed(rate < 100_000 ? 1 : 0);
    return [title, `${thousands}k ${item}s/s`, `${cpuUs.toFixed(0)} µs per ${item}`];
  };
  return {
    name: 'app',
    head: [`the app, at ${keys.toLocaleString('en-US')} keys`, 'speed', 'CPU time'],
    rows: [
      rowOf('imports new keys from a file', 'app-import', 'key'),
      rowOf('searches names and values for a text', 'app-search', 'key'),
      rowOf('finds leases without keys', 'app-leases', 'lease'),
    ],
  };
}

export interface LiveRowsResult {
  title: string;
  /** The rate that etcd acknowledged. */
  writesPerSecond: number;
  /** How often the value of the first row changed on screen. */
  updatesPerSecond: number;
  /** The share of the time, from 0 to 1, in which the list was marked as outdated. */
  outdatedShare: number;
  /** The wall time of the renderer's longest task. */
  longestTaskMs: number;
  longTasks: number;
}

export function liveRowsTable(results: readonly LiveRowsResult[], keys: number): PageTable {
  return {
    name: 'live-rows',
    head: [
      `writes, among ${keys.toLocaleString('en-US')} keys`,
      'rate',
      'updates of the first row',
      'marked as outdated',
      'longest UI task',
      'tasks over 50 ms',
    ],
    rows: results.map((result) => [
      result.title,
      `${result.writesPerSecond}/s`,
      `${result.updatesPerSecond.toFixed(1)}/s`,
      `${Math.round(100 * result.outdatedShare)}%`,
      `${Math.round(result.longestTaskMs)} ms`,
      String(result.longTasks),
    ]),
  };
}

/** What the commands and views cost a server of one size. Those that were not selected have no cost. */
export interface StoreCosts {
  keys: number;
  scans: Map<string, { reads: string[]; cost: Cost; etcdctl: Cost } | undefined>;
  views: Map<string, ViewCost | undefined>;
}

export function serverCostTables(small: StoreCosts, large: StoreCosts): PageTable[] {
  const sizes = [small, large].map(({ keys }) => keys.toLocaleString('en-US'));
  const scans = [...large.scans].map(([name, many]) => {
    const few = small.scans.get(name);
    if (few === undefined || many === undefined) return [name, undefined];
    const ratio = ({ cost, etcdctl }: typeof few, of: keyof Cost) =>
      `${(cost[of] / etcdctl[of]).toFixed(1)}x`;
    return [
      `\`${name}\``,
      many.reads.join(', '),
      `${ratio(few, 'cpuSeconds')} (${few.cost.cpuSeconds.toFixed(2)} s)`,
      `${ratio(many, 'cpuSeconds')} (${many.cost.cpuSeconds.toFixed(2)} s)`,
      ratio(few, 'peakMib'),
      `${ratio(many, 'peakMib')} (${many.cost.peakMib.toFixed(0)} MiB)`,
    ];
  });
  const views = [...large.views].map(([name, cost]) => {
    if (cost === undefined) return [name, undefined];
    const opening = cost.cpuSeconds === 0 ? '' : `${cost.cpuSeconds.toFixed(2)} s`;
    return [name, opening, `${cost.openPercent.toFixed(1)}%`];
  });
  return [
    {
      name: 'scans',
      head: [
        'command',
        'etcdctl reads',
        ...sizes.map((size) => `CPU, ${size} keys`),
        ...sizes.map((size) => `memory, ${size}`),
      ],
      rows: scans,
    },
    {
      name: 'views',
      head: ['view', 'CPU time to open', 'share of a core while open'],
      rows: views,
    },
  ];
}
