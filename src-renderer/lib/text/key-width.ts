/** Computes the width of keys without measuring them. A cell is the width of one character of the monospace font. */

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

/** Returns the width of a text from `displayBytes`, in cells. */
export function cellsOf(shown: string): number {
  if (ASCII.test(shown)) return shown.length;
  let cells = 0;
  for (const character of shown.match(CHARACTER) ?? []) {
    if (character.startsWith('\\')) cells += SHORT_ESCAPE_CELLS[character] ?? character.length;
    else if (/\p{Extended_Pictographic}/u.test(character)) cells += EMOJI_CELLS;
    else cells += character < FIRST_FALLBACK ? 1 : FALLBACK_CELLS;
  }
  return cells;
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
