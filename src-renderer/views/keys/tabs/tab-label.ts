import { cellsOf } from '#lib/text/key-width.ts';
import { differingField, urlNameOf, wholeEscapes } from '#lib/text/url-names.ts';

/** A longer label loses the beginning that it shares with another one, because a tab is cut at its end. */
const MAX_CHARS = 48;

/** Returns a label for each key: the part of its name that distinguishes it from the others. No two labels are equal. */
export function tabLabels(names: readonly string[]): Map<string, string> {
  const paths = names.map((name) => segmentsFromEnd(shortenUrl(name, names)));
  // Keys with the same last segment all show it, or none of them does.
  const needed = new Set(paths.filter((own) => needsLast(own, paths)).map(([last]) => last));
  const labels = paths.map((own) => distinguishingPart(own, paths, needed.has(own[0])));
  const shortened = labels.map((label) => withoutSharedStart(label, labels));
  const isUnique = (label: string) => shortened.indexOf(label) === shortened.lastIndexOf(label);
  return new Map(
    names.map((name, i) => {
      const label = shortened[i] ?? name;
      return [name, isUnique(label) ? label : name];
    }),
  );
}

/** Cuts an encoded URL after its host, but keeps the fields that tell it from the others in its folder with that host. */
function shortenUrl(name: string, names: readonly string[]): string {
  const url = urlNameOf(name);
  if (url === null || url.hostTo === url.from) return name;
  const start = name.slice(0, url.hostTo);
  const fields = names
    .filter((other) => other.startsWith(start))
    .map((other) => differingField(name, other))
    .filter((field) => field !== null)
    .filter(([from]) => from >= url.hostTo)
    .sort(([a], [b]) => a - b)
    .map((field) => name.slice(...field));
  return [start, ...new Set(fields)].join('…');
}

/** Returns the depths at which the other keys first differ from this one, counted from the end. -1 means nowhere. */
function differingDepths(own: readonly string[], paths: readonly string[][]): Set<number> {
  const others = paths.filter((path) => path !== own);
  return new Set(others.map((other) => own.findIndex((part, i) => part !== other[i])));
}

/** The folders in which a key differs are enough for its label, unless another key is in them too, or it names a host. */
function needsLast(own: readonly string[], paths: readonly string[][]): boolean {
  const depths = differingDepths(own, paths);
  const folders = own.filter((_, depth) => depth > 0 && depths.has(depth));
  const isShared = (other: readonly string[]) =>
    other !== own && folders.every((folder) => other.includes(folder) || `${other[0]}/` === folder);
  const isUrl = urlNameOf(own[0] ?? '') !== null;
  return folders.length === 0 || isUrl || paths.some(isShared);
}

/** Returns the folders in which a key differs from those that end alike, and with `hasLast` its last segment. */
function distinguishingPart(
  own: readonly string[],
  paths: readonly string[][],
  hasLast: boolean,
): string {
  const depths = differingDepths(own, paths);
  const isRootShown = own.some((part, depth) => depth > 0 && depths.has(depth) && part === '/');
  // The key is the end of another key, so only its complete name distinguishes it.
  if (depths.has(-1) || isRootShown) return own.toReversed().join('');
  const shown = [...own.keys()].filter((depth) => (depth === 0 ? hasLast : depths.has(depth)));
  const label = shown
    .map((depth, i) => `${own[depth]}${depth - (shown[i - 1] ?? depth) > 1 ? '…/' : ''}`)
    .reverse()
    .join('');
  return hasLast ? label : label.slice(0, -1);
}

function withoutSharedStart(label: string, labels: readonly string[]): string {
  if (cellsOf(label) <= MAX_CHARS) return label;
  const others = labels.filter((other) => other !== label);
  const shared = Math.max(0, ...others.map((other) => sharedLength(label, other)));
  const url = urlNameOf(label);
  if (shared < MAX_CHARS / 2 || (url !== null && url.hostTo > url.from && shared > url.from))
    return label;
  // Start at the word that differs, or a little before the difference if that word is long.
  const [word = ''] = /[\p{L}\p{N}\\]{0,12}$/u.exec(label.slice(0, shared)) ?? [];
  return `…${label.slice(...wholeEscapes(label, shared - word.length, label.length))}`;
}

/** Counts at most up to the last character of `a`, so that a part of it always remains. */
function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length - 1 && a[length] === b[length]) length++;
  return length;
}

function segmentsFromEnd(name: string): string[] {
  return name.split(/(?<=\/)/).reverse();
}
