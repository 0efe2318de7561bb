/** A longer label loses the beginning that it shares with another one, because a tab is cut at its end. */
const MAX_CHARS = 48;

/** Returns a label for each key: the part of its name that distinguishes it from the others. No two labels are equal. */
export function tabLabels(names: readonly string[]): Map<string, string> {
  const paths = names.map(segmentsFromEnd);
  const labels = paths.map((own) => distinguishingPart(own, paths));
  const shortened = labels.map((label) => withoutSharedStart(label, labels));
  const isUnique = (label: string) => shortened.indexOf(label) === shortened.lastIndexOf(label);
  return new Map(
    names.map((name, i) => {
      const label = shortened[i] ?? name;
      return [name, isUnique(label) ? label : name];
    }),
  );
}

/**
 * Returns the last segment or, among keys that end alike, the folders in which they differ. The last segment follows
 * those folders only if another key is in them too.
 */
function distinguishingPart(own: readonly string[], paths: readonly string[][]): string {
  const others = paths.filter((path) => path !== own);
  const depths = new Set(others.map((other) => own.findIndex((part, i) => part !== other[i])));
  const folders = own.filter((_, depth) => depth > 0 && depths.has(depth));
  // The key is the end of another key, so only its complete name distinguishes it.
  if (depths.has(-1) || folders.includes('/')) return own.toReversed().join('');
  const isShared = others.some((other) =>
    folders.every((folder) => other.includes(folder) || `${other[0]}/` === folder),
  );
  const hasLast = folders.length === 0 || isShared;
  const shown = [...own.keys()].filter((depth) => (depth === 0 ? hasLast : depths.has(depth)));
  const label = shown
    .map((depth, i) => `${own[depth]}${depth - (shown[i - 1] ?? depth) > 1 ? '…/' : ''}`)
    .reverse()
    .join('');
  return hasLast ? label : label.slice(0, -1);
}

function withoutSharedStart(label: string, labels: readonly string[]): string {
  if (label.length <= MAX_CHARS) return label;
  const others = labels.filter((other) => other !== label);
  const shared = Math.max(0, ...others.map((other) => sharedLength(label, other)));
  if (shared < MAX_CHARS / 2) return label;
  // Start at the word that differs, or a little before the difference if that word is long.
  const [word = ''] = /[\p{L}\p{N}\\]{0,12}$/u.exec(label.slice(0, shared)) ?? [];
  return `…${label.slice(shared - word.length)}`;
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
