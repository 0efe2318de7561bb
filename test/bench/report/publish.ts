/** Writes tables into docs/reference/benchmarks.md, and decides whether a run is fit for that. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { BenchArguments } from '../arguments.ts';
import type { Machine } from './machine.ts';
import { markdown } from './table.ts';

/** Relative to the project root. */
export const PAGE = 'docs/reference/benchmarks.md';
const END = '<!-- /bench -->';
const ETCD_SERIES = '3.7';
const MIN_ROUNDS = 3;
const MAX_BUSY_CORES = 0.2;

/** Undefined if the run did not measure it. */
export type Cell = string | undefined;

export interface PageTable {
  /** The page has the table after `<!-- bench:NAME -->`. A table without a name is only printed. */
  name?: string;
  head: string[];
  rows: Cell[][];
}

/** Throws if the options shorten the run, or change the conditions that the page describes. */
export function checkOptions(wanted: BenchArguments): void {
  const rejected = {
    '--quick or --seconds': wanted.hasCustomDuration,
    [`fewer than ${MIN_ROUNDS} rounds`]: wanted.scale.rounds < MIN_ROUNDS,
    '--tls': wanted.tls,
    '--idle': wanted.idle,
    '--connections': wanted.connections,
    '--summaries': wanted.summaries,
    '--before': wanted.before !== undefined && !wanted.window,
    '--large and --keys': wanted.large && wanted.keys !== undefined,
    '--window and --keys': wanted.window && wanted.keys !== undefined,
    '--incident and --keys': wanted.incident && wanted.keys !== undefined,
  };
  for (const [option, isUsed] of Object.entries(rejected)) {
    if (isUsed) throw new Error(`cannot publish a run with ${option}`);
  }
}

export function checkEtcd(version: string | undefined): void {
  if (version?.startsWith(`${ETCD_SERIES}.`)) return;
  const found = version ?? 'no known version';
  throw new Error(`cannot publish: the page compares with etcd ${ETCD_SERIES}, but found ${found}`);
}

/** Throws unless the machine is known to be idle. */
export function checkIdle(busyCores: number): void {
  if (Number.isNaN(busyCores)) throw new Error('cannot publish: the CPU load is unknown');
  if (busyCores <= MAX_BUSY_CORES) return;
  throw new Error(
    `cannot publish from a busy machine: ${busyCores.toFixed(2)} cores are in use, and the limit is ${MAX_BUSY_CORES}`,
  );
}

/** Returns the line below a table. It omits local paths. */
export function captionOf(args: readonly string[], machine: Machine): string {
  const placeholders: Record<string, string> = {
    '--before': 'DIR',
    '--etcd': 'FILE',
    '--json': 'FILE',
  };
  const words = args.flatMap((arg) => /^(--[\w-]+)=(.+)$/s.exec(arg)?.slice(1) ?? arg);
  const options = words
    .map((word, i) => (word.startsWith('--') ? word : (placeholders[words[i - 1] ?? ''] ?? word)))
    .filter((word) => word !== '--publish');
  const command = options.length === 0 ? 'npm run bench' : `npm run bench -- ${options.join(' ')}`;
  const etcd = machine.etcd === undefined ? '' : `, etcd ${machine.etcd}`;
  return `\`${command}\` on ${machine.cores} cores of ${machine.cpu}, Node ${machine.node}${etcd}.`;
}

export function isComplete({ rows }: PageTable): boolean {
  return rows.length > 0 && !rows.flat().includes(undefined);
}

export function isPublishable(table: PageTable): table is Required<PageTable> {
  return table.name !== undefined && isComplete(table);
}

/**
 * Replaces the complete tables in `file`, and returns their names. A partly measured table is skipped, so that none
 * mixes two runs. Throws without writing if no table is complete, or if a table's markers are missing.
 */
export function publish(file: string, tables: readonly PageTable[], caption: string): string[] {
  const complete = tables.filter(isPublishable);
  if (complete.length === 0) throw new Error('cannot publish: the run completed no table');
  let page = readFileSync(file, 'utf8');
  for (const { name, head, rows } of complete) {
    const marker = `<!-- bench:${name} -->`;
    const start = page.indexOf(marker);
    const end = page.indexOf('<!--', start + marker.length);
    if (start < 0 || end < 0 || !page.startsWith(END, end)) {
      throw new Error(`cannot publish: ${file} lacks ${marker} or its ${END}`);
    }
    const block = `${marker}\n\n${markdown(head, rows)}\n\n${caption}\n`;
    page = page.slice(0, start) + block + page.slice(end);
  }
  writeFileSync(file, page);
  return complete.map(({ name }) => name);
}
