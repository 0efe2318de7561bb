/** Decides which items of two versions of a list are the same, by their content instead of their position. */
import { hasName, isLabel } from '#common/values/tree/tree.ts';
import type { Outline } from './outline.ts';

export interface Field {
  name: string;
  value: string;
}

export interface Match {
  /** The index in the newer version. */
  at: number;
  /** False if the item only has the position of the older one, which it may have replaced. */
  isProven: boolean;
}

/** Identifiers that many items share, so that they name none by themselves. */
const QUALIFIER = /(?:^|_)(?:port|listen|db|shard|partition)$/;
const CLOCK =
  /(?:^|_)(?:at|ts|time|timestamp|uptime|updated|modified|seen|beats?|heartbeats?|ticks?|count|counter|hits|requests|seq|revision|generation)$/;
/** A time of day with its date, but no part of a MAC address, or Unix time in seconds or milliseconds. */
const TIME =
  /\d{4}[-/]\d\d[-/]\d\d(?=[T _]\d)|(?<![\d:])\d\d?:\d\d:\d\d(?:[.,]\d+)?(?![\d:])|\b1\d{9}(?:\d{3})?\b/g;
/** A number, a size or a duration. */
const NUMBER = /^["']?-?(?:\d+[hm]){0,2}\d+(?:\.\d+)?(?:e[+-]?\d+|[a-z%]{1,3})?["']?$/i;
/** A named number within a line: `hits=1`, `hits: 1` or `name="hits" value="1"`. The group is the name. */
const INLINE_NUMBER =
  /(?<=^|[\s{,"])([\w.-]+)(?:" value)?(?:="?|": ?|: | = )-?\d+(?:\.\d+)?(?=$|[\s,"}])/g;

export function isIdentifier(field: Field): boolean {
  return isLabel(field) || hasName(field, QUALIFIER);
}

/** Returns the value without the parts that are evidently a timestamp or a counter. */
function withoutClock(field: Field): string {
  if (isIdentifier(field)) return field.value;
  return field.value.replace(hasName(field, CLOCK) ? /^.*\d.*$/ : TIME, '');
}

/** Returns the value without any part that could be a counter. */
function withoutNumber(field: Field): string {
  return NUMBER.test(field.value) && !isIdentifier(field) ? '' : withoutClock(field);
}

function withoutInlineNumbers(field: Field): string {
  if (isIdentifier(field)) return field.value;
  return withoutNumber(field).replace(INLINE_NUMBER, (value, name: string) =>
    isIdentifier({ name, value }) ? value : name,
  );
}

/** Returns whether a field could be what a person calls its item by. */
export function isText(field: Field): boolean {
  return field.value !== '' && field.name !== '#' && withoutNumber(field) === field.value;
}

/** Lists a node and everything in it. A comment is a field named `#`. */
export function listFields(node: Outline): Field[] {
  const comments = node.comment === '' ? [] : [{ name: '#', value: node.comment }];
  return [node, ...comments, ...node.children.flatMap(listFields)];
}

export function printFields(fields: readonly Field[], read = ({ value }: Field) => value): string {
  return fields.map((field) => `${field.name}\0${read(field)}`).join('\n');
}

export function differsOnlyInClocks(a: readonly Field[], b: readonly Field[]): boolean {
  return printFields(a, withoutClock) === printFields(b, withoutClock);
}

export function differsOnlyInNumbers(a: readonly Field[], b: readonly Field[]): boolean {
  return printFields(a, withoutInlineNumbers) === printFields(b, withoutInlineNumbers);
}

/** Returns the fields that name an item: its heading and its identifiers, or else its first field that is no clock. */
export function findLabel(fields: readonly Field[]): Field[] {
  const named = fields.filter((field, i) => (i === 0 ? isText(field) : isIdentifier(field)));
  if (named.some((field) => !hasName(field, QUALIFIER))) return named;
  const first = fields.find(
    (field) => field.value !== '' && field.name !== '#' && withoutClock(field) === field.value,
  );
  return first === undefined ? named : [first, ...named];
}

/** Returns the match of each item of `before`, or undefined if it was removed or cannot be recognised. */
export function matchItems(
  before: readonly Outline[],
  after: readonly Outline[],
): (Match | undefined)[] {
  if (JSON.stringify(before) === JSON.stringify(after))
    return before.map((_, at) => ({ at, isProven: true }));
  const [old, current] = [before.map(listFields), after.map(listFields)];
  const matches: (Match | undefined)[] = old.map(() => undefined);
  const taken = new Set<number>();
  const keys: ((fields: Field[]) => string)[] = [
    (fields) => printFields(fields),
    (fields) => printFields(findLabel(fields)) + printFields(fields, withoutNumber),
    (fields) => printFields(findLabel(fields)),
  ];
  for (const keyOf of keys) {
    const isLabelOnly = keyOf === keys.at(-1);
    const candidates = indexUnique(current.map(keyOf));
    for (const [key, i] of indexUnique(old.map(keyOf))) {
      const at = candidates.get(key);
      if (at === undefined || taken.has(at) || matches[i] !== undefined) continue;
      taken.add(at);
      // A first field may be a mere setting, whose value another item has now. Such an item matches none.
      if (isLabelOnly && at !== i && !old[i]?.some(isIdentifier)) continue;
      matches[i] = { at, isProven: true };
    }
  }
  // The items between two matches correspond by position if their number is the same and each is nearly unchanged.
  let [from, at] = [0, 0];
  for (const [to, next] of [...matches, { at: after.length }].entries()) {
    if (next === undefined) continue;
    const gap = old.slice(from, to);
    const isInPlace =
      next.at - at === gap.length &&
      gap.every(
        (fields, i) => !taken.has(at + i) && countChangedTexts(fields, current[at + i] ?? []) <= 1,
      );
    if (isInPlace) for (const i of gap.keys()) matches[from + i] = { at: at + i, isProven: false };
    [from, at] = [to + 1, next.at + 1];
  }
  return matches;
}

/** Counts the texts of `before` that `after` has lost. */
function countChangedTexts(before: readonly Field[], after: readonly Field[]): number {
  const kept = new Set(after.map((field) => printFields([field])));
  return before.filter((field) => isText(field) && !kept.has(printFields([field]))).length;
}

/** Returns the index of each key that occurs once. */
function indexUnique(keys: readonly string[]): Map<string, number> {
  const indexes = new Map(keys.map((key, i) => [key, i]));
  for (const [i, key] of keys.entries()) if (indexes.get(key) !== i) indexes.delete(key);
  return indexes;
}
