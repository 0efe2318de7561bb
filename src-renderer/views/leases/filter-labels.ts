/** The counts in the labels of the filters. */
import { formatInteger } from '#lib/format.ts';
import type { Filter, LeaseTable } from './lease-table.svelte.ts';

/** It is as wide as a digit. */
const FIGURE_SPACE = '\u2007';

/** Returns each filter's count, with a plus sign if there may be more, or '' if it is unknown. */
export function filterCounts(
  table: LeaseTable,
  listedEnded: number | null,
): Record<Filter, string> {
  const { loaded, isCut, mayLackLeases, scope, counts } = table;
  const text = (count: number, isKnown: boolean, isComplete: boolean): string =>
    loaded && isKnown ? formatInteger(count) + (isComplete ? '' : '+') : '';
  const isCurrent = table.clock.haltedAtMs === null;
  const areTimesKnown = !table.isPart && isCurrent;
  return {
    all: text(isCut ? table.total : counts.living, true, scope !== 'someReadable'),
    expiring: text(table.expiringCount, areTimesKnown, table.areStatesComplete),
    noKeys: text(counts.noKeys, counts.keysRead === counts.living, !isCut && scope === undefined),
    ended: text(
      (listedEnded ?? 0) + table.unlistedEnded,
      listedEnded !== null,
      !mayLackLeases && isCurrent,
    ),
  };
}

/** Pads each count to the longest that its filter has had, so that the filters do not move back and forth. */
export class SteadyLabels {
  readonly #lengths = new Map<Filter, number>();

  label(filter: Filter, name: string, count: string): string {
    const length = Math.max(this.#lengths.get(filter) ?? 0, count.length);
    this.#lengths.set(filter, length);
    return length === 0 ? name : `${name} ${count.padEnd(length, FIGURE_SPACE)}`;
  }
}
