/** Decides which parts of a key give way first when a list is too narrow for it. */

/** A half-open range of characters. */
export type Span = readonly [from: number, to: number];

export interface KeyContext {
  /** The prefix that the list already shows. Its complete folders are omitted. */
  prefix?: string | undefined;
  /** The keys in the rows above and below. */
  above?: string | undefined;
  below?: string | undefined;
  /** The keys of all visible rows, from which this one must be distinguishable too. */
  visible?: readonly string[] | undefined;
}

export interface KeyPart {
  /** `shared` is elided first, from its start. `distinct` parts are elided next, from their ends, and `tail` never. */
  kind: 'shared' | 'distinct' | 'tail';
  from: number;
  to: number;
  /** The width that the part keeps, including the ellipsis. */
  minChars: number;
}

export interface KeyLayout {
  /** The number of leading characters that are not shown. */
  omitted: number;
  /** The end of the folders that repeat the row above. */
  dimmed: number;
  parts: KeyPart[];
}

/** Long keys often differ at the end, so up to this many final characters stay visible. */
const TAIL_CHARS = 12;
/** The most context that stays visible before the first differing character. */
const LEAD_CHARS = 12;
/** The characters that stay visible from the first differing one, including the ellipsis. */
const DIFFERENCE_CHARS = 5;

/** Splits a key, as returned by `displayBytes`, so that it stays distinguishable from its neighbours. */
export function layoutKey(
  shown: string,
  { prefix = '', above, below, visible = [] }: KeyContext,
): KeyLayout {
  const omitted = shown.startsWith(prefix)
    ? folderStart(shown, Math.min(prefix.length, shown.length - 1))
    : 0;
  const others = [above, below].filter((key): key is string => key !== undefined && key !== shown);
  const differences = others.map((other) => sharedStart(shown, other)).sort((a, b) => a - b);
  // Without neighbours, the last segment identifies the key best.
  if (differences.length === 0) differences.push(folderStart(shown, shown.length - 1));
  // Rows in the middle of a folder differ from their neighbours only in the name, and from other rows in the folder.
  const folder = folderStart(shown, differences[0] ?? 0);
  const branch = Math.max(
    -1,
    ...visible.map((key) => sharedStart(shown, key)).filter((at) => at < folder),
  );
  if (branch >= omitted) differences.unshift(branch);

  const parts: KeyPart[] = [{ kind: 'shared', from: omitted, to: shown.length, minChars: 2 }];
  const split = (kind: KeyPart['kind'], from: number, keptUntil: number): void => {
    const last = parts.at(-1) as KeyPart;
    if (last.kind !== 'shared' && from < last.from + last.minChars) {
      last.minChars = Math.max(last.minChars, keptUntil - last.from);
      return;
    }
    last.to = from;
    parts.push({ kind, from, to: shown.length, minChars: keptUntil - from });
  };
  for (const difference of differences) {
    const at = Math.max(omitted, Math.min(difference, shown.length - 1));
    split('distinct', Math.max(omitted, wordStart(shown, at)), at + DIFFERENCE_CHARS);
  }
  const tail = tailStart(shown);
  const isTailShared = others.length > 0 && others.every((key) => key.endsWith(shown.slice(tail)));
  // A key in more than three pieces is hard to read.
  if (parts.length === 2 && tail > omitted && !isTailShared) split('tail', tail, shown.length);

  const repeated = above === undefined ? 0 : Math.min(sharedStart(shown, above), shown.length - 1);
  return {
    omitted,
    dimmed: Math.max(omitted, folderStart(shown, repeated)),
    parts: parts
      .filter(({ from, to }) => from < to)
      .map((part) => ({ ...part, minChars: Math.min(part.minChars, part.to - part.from) })),
  };
}

export interface KeyRun {
  from: number;
  to: number;
  style: 'plain' | 'dimmed' | 'marked';
}

/** Splits a part where its style changes. */
export function runsOf({ from, to }: KeyPart, dimmed: number, marks: readonly Span[]): KeyRun[] {
  const inner = [dimmed, ...marks.flat()].filter((at) => at > from && at < to);
  const starts = [from, ...new Set(inner)].sort((a, b) => a - b);
  return starts.map((start, i) => {
    const isMarked = marks.some(([first, end]) => first <= start && start < end);
    const style = isMarked ? 'marked' : start < dimmed ? 'dimmed' : 'plain';
    return { from: start, to: starts[i + 1] ?? to, style };
  });
}

function sharedStart(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at;
}

/** Returns the position after the last slash before `at`, or 0. */
function folderStart(text: string, at: number): number {
  return at <= 0 ? 0 : text.lastIndexOf('/', at - 1) + 1;
}

/** Returns the start of the segment around `at` or, in a long segment, the start of a nearby word. */
function wordStart(text: string, at: number): number {
  const segment = folderStart(text, at);
  if (at - segment <= LEAD_CHARS) return segment;
  const separator = text.slice(at - LEAD_CHARS, at).search(/[-_.: ]/);
  return separator < 0
    ? characterStart(text, at - LEAD_CHARS / 2)
    : at - LEAD_CHARS + separator + 1;
}

/** Returns the start of the last segment if that is short, or else of the last words. */
function tailStart(text: string): number {
  const from = characterStart(text, text.length - TAIL_CHARS);
  const separator = text.slice(from, -1).search(text.includes('/', from) ? /\// : /[-_.: ]/);
  return separator < 0 ? from : from + separator;
}

/** Moves a position back so that it splits neither a surrogate pair nor a \xNN escape. */
function characterStart(text: string, at: number): number {
  if (at <= 0) return 0;
  if (/[\uDC00-\uDFFF]/.test(text.charAt(at))) return at - 1;
  const backslash = text.lastIndexOf('\\x', at);
  return backslash >= 0 && at - backslash < 4 ? backslash : at;
}
