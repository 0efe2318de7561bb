/** Shortens the names of two sides to the parts that tell them apart. */

const MAX_CHARS = 28;
const FOLDER = /[^/]*\/|[^/]+/g;
const WORD = /[^/:._ -]+|./gsu;
const CHARACTER = /\\x[0-9a-f]{2}|./gsu;

type Pair = readonly [left: string, right: string];

/** Takes texts as `displayBytes` returns them. Long names lose the folders that they share, then the words, then the characters. */
export function shortSideNames(left: string, right: string): Pair {
  const fits = (names: Pair) => names.every((name) => name.length <= MAX_CHARS);
  if (fits([left, right])) return [left, right];
  const folders = withoutShared([left, right], FOLDER, '');
  if (fits(folders)) return folders;
  const words = cutEnds(withoutShared(folders, WORD, '…'));
  return words[0] === words[1] ? cutEnds(withoutShared(folders, CHARACTER, '…')) : words;
}

/** Replaces the parts that both names start or end with by `mark`. Each name keeps at least one part. */
function withoutShared(names: Pair, pattern: RegExp, mark: string): Pair {
  const left: string[] = names[0].match(pattern) ?? [];
  const right: string[] = names[1].match(pattern) ?? [];
  const most = Math.min(left.length, right.length) - 1;
  let head = 0;
  while (head < most && left[head] === right[head]) head++;
  let tail = 0;
  while (head + tail < most && left.at(-1 - tail) === right.at(-1 - tail)) tail++;
  const join = (parts: string[]) =>
    (head > 0 ? mark : '') +
    parts.slice(head, parts.length - tail).join('') +
    (tail > 0 ? mark : '');
  return [join(left), join(right)];
}

function cutEnds([left, right]: Pair): Pair {
  return [cutEnd(left), cutEnd(right)];
}

function cutEnd(name: string): string {
  const characters = name.match(CHARACTER) ?? [];
  return characters.length <= MAX_CHARS ? name : `${characters.slice(0, MAX_CHARS).join('')}…`;
}
