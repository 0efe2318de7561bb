/** Computes the width of keys without measuring them. A cell is the width of one character of the monospace font. */
import { percentDecoded } from '#common/keys/percent-escapes.ts';

const ASCII = /^[ -[\]-~]*$/;
const CHARACTER = /\\x[0-9a-f]{2}|./gsu;
/** The escapes that `ExactText` draws as `\`, `\t`, `\n` and `\r`. */
const SHORT_ESCAPE_CELLS: Readonly<Record<string, number>> = {
  '\\x5c': 1,
  '\\x09': 2,
  '\\x0a': 2,
  '\\x0d': 2,
};
/** The monospace font covers Latin, Greek and Cyrillic. Later scripts use a fallback font of up to one em. */
const FIRST_FALLBACK = '\u0530';
const FALLBACK_CELLS = 1.75;
const EMOJI_CELLS = 2.25;
const CELL_EM = 0.6;
const FONT_REM = 0.75;

/** Returns the width of a key from `displayBytes` in cells, as it is drawn with its percent escapes decoded. */
export function cellsOf(shown: string): number {
  return textCellsOf(percentDecoded(shown));
}

/** Like `cellsOf`, for other texts than keys. */
export function textCellsOf(shown: string): number {
  if (ASCII.test(shown)) return shown.length;
  let cells = 0;
  for (const character of shown.match(CHARACTER) ?? []) {
    if (character.startsWith('\\')) cells += SHORT_ESCAPE_CELLS[character] ?? character.length;
    else if (/\p{Extended_Pictographic}/u.test(character)) cells += EMOJI_CELLS;
    else cells += character < FIRST_FALLBACK ? 1 : FALLBACK_CELLS;
  }
  return cells;
}

/** A name up to this width is never cut for being unusually long. */
export const ORDINARY_CELLS = 48;
/** A column fits this share of its names, and the others if they are at most `OUTLIER_FACTOR` times as wide. */
const FITTED_SHARE = 0.75;
const OUTLIER_FACTOR = 1.5;
/** An outlier gets this share of the ordinary width among shorter names, so that it is still recognisable. */
const CUT_SHARE = 0.5;

/**
 * Returns the width of a column for names of these widths. It cuts outliers, so that a few long names cannot displace
 * the other columns. Every list sizes its names with this instead of a maximum. For pixels, pass `ordinary` in pixels.
 */
export function fitMost(widths: readonly number[], ordinary: number = ORDINARY_CELLS): number {
  const sorted = widths.toSorted((a, b) => a - b);
  const most = sorted[Math.ceil(sorted.length * FITTED_SHARE) - 1] ?? 0;
  const limit = Math.max(ordinary, most * OUTLIER_FACTOR);
  const widest = sorted.findLast((width) => width <= limit) ?? 0;
  return widest === (sorted.at(-1) ?? 0)
    ? widest
    : Math.max(widest, Math.ceil(ordinary * CUT_SHARE));
}

let cellPx: number | undefined;

/** Returns the pixels that a name of this many cells needs. */
export function namePx(cells: number): number {
  if (cellPx === undefined) {
    const remPx = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) || 16;
    const exactPx = remPx * FONT_REM * CELL_EM;
    // Font hinting can round the width of a character up.
    cellPx = Math.max(exactPx, Math.round(exactPx));
  }
  return Math.ceil(cells * cellPx) + 1;
}
