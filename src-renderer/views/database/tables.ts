/** The SQL tables that the nodes use, and a check for autovacuum falling behind. */
import type { DatabaseTable } from '#contract/database/database.ts';

/** Tables that have a `holds_<name>` message. */
export const KNOWN = [
  'live',
  'past',
  'log',
  'event_log',
  'block',
  'lease',
  'setting',
  'node',
  'head',
  'sweep',
] as const;
export type KnownTable = (typeof KNOWN)[number];

export function isKnown(name: string): name is KnownTable {
  return (KNOWN as readonly string[]).includes(name);
}

/** Autovacuum starts at 20% dead rows. Twice that share means that it is too slow or is blocked. */
const DEAD_SHARE = 0.4;
/** Autovacuum runs once a minute, and busy nodes leave many dead rows in that time. */
const MIN_DEAD_ROWS = 1_000_000;

export function isVacuumBehind({ rows, deadRows }: DatabaseTable): boolean {
  return deadRows >= MIN_DEAD_ROWS && deadRows > (rows ?? 0) * DEAD_SHARE;
}

/** Returns a command for psql. The table names are our own, so they need no quoting. */
export function vacuumCommand(tables: readonly DatabaseTable[]): string {
  const behind = tables.filter(isVacuumBehind).map(({ name }) => name);
  return behind.length === 0 ? '' : `VACUUM (VERBOSE, ANALYZE) ${behind.join(', ')};`;
}
