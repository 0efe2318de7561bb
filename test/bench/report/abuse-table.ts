import type { Abuse, Seen } from '../abuse/run.ts';
import { compact, markdown } from './table.ts';

/** Returns a Markdown table with one row per attack, showing the well-behaved client's latencies. */
export function abuseTable(attacks: readonly Abuse[]): string {
  const operations = attacks[0]?.operations.map(({ operation }) => operation) ?? [];
  const head = [
    'attack',
    ...operations.flatMap((name) => [`${name} without it`, `${name} during it`, 'p99']),
    'memory, before and most',
  ];
  const lines = attacks.map(({ title, operations: seen, memoryBeforeMib, memoryMib }) => {
    const ratios = seen.map(({ before, during }) => ratioOf(before, during));
    return [
      title,
      ...seen.flatMap(({ before, during }, i) => [
        cellOf(before),
        cellOf(during),
        ratios[i] === undefined ? '' : `${ratios[i].toFixed(1)}x`,
      ]),
      `${compact(memoryBeforeMib)}, ${compact(memoryMib)} MiB`,
    ];
  });
  return markdown(head, lines);
}

function cellOf(seen: Seen): string {
  if (typeof seen === 'string') return seen;
  return `p50 ${compact(seen.p50Ms)}, p99 ${compact(seen.p99Ms)} ms`;
}

function ratioOf(before: Seen, during: Seen): number | undefined {
  if (typeof before === 'string' || typeof during === 'string') return undefined;
  return during.p99Ms / before.p99Ms;
}
