/** Chooses the columns of the request list. They give way to the key, because a request's details include them all. */

/** In the order of the list. The key's width follows its content. */
const WIDTHS_PX = {
  time: 84,
  client: 116,
  method: 104,
  key: 0,
  result: 116,
  revision: 60,
  size: 60,
  duration: 56,
} as const;
/** The gap between columns, and the gutters with a scroll bar. */
const GAP_PX = 12;
const EDGES_PX = 50;
/** A key of this width shows a last segment of 45 characters. */
const READABLE_KEY_PX = 350;
const NARROW_KEY_PX = 160;

export type RequestColumn = keyof typeof WIDTHS_PX;

interface Needs {
  listPx: number;
  /** The width of the longest key. */
  keyPx: number;
  /** The list is filtered by a client, whose name then adds nothing. */
  hasOneClient: boolean;
  /** The list is filtered by the duration, which must then be visible. */
  hasMinDuration: boolean;
}

export function requestColumns(needs: Needs): { shown: RequestColumn[]; tracks: string } {
  const { listPx, keyPx, hasOneClient, hasMinDuration } = needs;
  /** Each column is hidden in turn, if the key would otherwise be narrower than this. */
  const leastKeyPx: [RequestColumn, number][] = [
    ['size', keyPx],
    ['revision', keyPx],
    ['client', hasOneClient ? keyPx : 0],
    ['duration', hasMinDuration ? 0 : READABLE_KEY_PX],
    ['time', READABLE_KEY_PX],
    ['client', NARROW_KEY_PX],
  ];
  let shown = Object.keys(WIDTHS_PX) as RequestColumn[];
  for (const [column, leastPx] of leastKeyPx) {
    const usedPx = shown.reduce((sum, one) => sum + WIDTHS_PX[one] + GAP_PX, EDGES_PX - GAP_PX);
    const isNeeded = leastPx === 0 || listPx - usedPx >= Math.min(keyPx, leastPx);
    if (!isNeeded) shown = shown.filter((one) => one !== column);
  }
  const trackOf = (column: RequestColumn): string => {
    if (column === 'key') return `minmax(0, ${keyPx}px)`;
    const width = `${WIDTHS_PX[column]}px`;
    return column === 'client' || column === 'result' ? `minmax(${width}, 1fr)` : width;
  };
  return { shown, tracks: shown.map(trackOf).join(' ') };
}
