/** Prepares another client's changes for display. It masks likely credentials, as Watch does. */
import { mayBeCredential } from '#common/values/credentials.ts';
import { trivialValueOf } from '#common/values/sensitive-paths.ts';
import { type Difference, listDifferences } from '#common/values/tree/differences.ts';
import { readTrees } from '#common/values/tree/read.ts';
import { pathOfLine } from '#common/values/tree/read-lines.ts';
import {
  type Field,
  headingsOf,
  isLabel,
  leavesOf,
  lineageOf,
  pathOf,
  printNode,
  rootField,
  type ValueNode,
} from '#common/values/tree/tree.ts';
import {
  type DiffGap,
  type DiffRow,
  diffLines,
  markLine,
  splitLines,
} from '#lib/text/line-diff.ts';
import type { HeldVersion } from './held-version.ts';

export interface ShownChange {
  name: string;
  line: number;
  /** Null if the field is missing on that side. */
  from: string | null;
  to: string | null;
  /** The item has another place in its list. */
  isMoved: boolean;
  /** The change adds, removes, moves or renames something, so the edit may now be on another item. */
  mayDisplace: boolean;
  /** The part of the name that is safe to show, if the field may be a credential. */
  maskedName: string | null;
  /** The lines that have the new value. */
  source: string[];
}

/** A long value is shortened to the part that differs. */
const VALUE_LIMITS = { wholeUpTo: 80, around: 20, changed: 80 };
/** An added or removed item is shortened to its first fields. */
const MAX_ITEM_CHARS = 160;
const NO_KEY = new Uint8Array();

/** Returns the changes in the order of the value. An added, removed or moved item is one change. */
export function describeChanges(key: Uint8Array, { baseText, text }: HeldVersion): ShownChange[] {
  const trees = readTrees([baseText, text]);
  const [baseLines, lines] = [splitLines(baseText), splitLines(text)];
  const hasCredential = [baseText, text].some((one) => mayBeCredential(key, one));
  const isLines = trees[0].format === 'lines';
  // JSON may have any number of fields in a line.
  const isJson = trees[0].format === 'yaml' && /^\s*[{[]/.test(text);
  const isSecret = (one: Field | undefined, own: readonly string[]): boolean =>
    one !== undefined &&
    ((hasCredential && mayBePartOfCredential(one, isLines)) ||
      showsCredential(key, one, isJson ? '' : (own[one.node.line - 1] ?? '')));
  return listDifferences(...trees).map(({ from, to, isMoved, isComment }) => {
    const field = (to ?? from) as Field;
    const path = isComment || isLines ? pathOfLine(field.node) : pathOf(field);
    // The names below a field such as `tokens` may be secrets themselves.
    const secretAt = path.findIndex((name, i) => {
      const value = i === path.length - 1 && !isLines ? trivialValueOf(field.node) : '';
      return mayBeCredential(NO_KEY, `${name.split('[')[0]}:${value}`);
    });
    const isMasked = secretAt >= 0 || isSecret(from, baseLines) || isSecret(to, lines);
    const isItemMoved = isMoved && from?.node.value === to?.node.value;
    const firstWord = /\w+/.exec(field.node.value)?.[0] ?? '';
    const lastLine = leavesOf(field).at(-1)?.node.lastLine;
    return {
      name: path.join('.'),
      line: field.node.line,
      from: from ? shorten(from, isItemMoved ? undefined : to) : null,
      to: to ? shorten(to, isItemMoved ? undefined : from) : null,
      source: to === undefined ? [] : lines.slice(to.node.line - 1, lastLine),
      isMoved: isItemMoved,
      mayDisplace: !from || !to || isMoved || isLabel({ name: field.node.name || firstWord }),
      maskedName: isMasked ? path.slice(0, secretAt + 1 || undefined).join('.') : null,
    };
  });
}

/** Returns the index of the change that matters most for a confirmation: the nearest that may displace the edit. */
export function findNearest(
  changes: readonly ShownChange[],
  { text, proposal }: HeldVersion,
): number {
  const [edit] = diffLines(splitLines(text), splitLines(proposal?.text ?? text));
  const distances = changes.map(
    ({ line, mayDisplace }) =>
      Math.abs(line - 1 - (edit?.aFrom ?? 0)) + (mayDisplace ? 0 : text.length),
  );
  return distances.reduce((best, distance, i) => (distance < (distances[best] ?? 0) ? i : best), 0);
}

/** Neither an alias nor a line of a private key reveals what it is part of. */
function mayBePartOfCredential(field: Field, isLine: boolean): boolean {
  const { value, line, lastLine } = field.node;
  if (lineageOf(field).some(({ node }) => node.isAlias)) return true;
  return (isLine || lastLine > line) && /^[\w+/=-]{4,}$/m.test(value);
}

function showsCredential(key: Uint8Array, { node }: Field, line: string): boolean {
  const printed = `${node.name} ${printNode(node, Number.POSITIVE_INFINITY)}`;
  const field = [...headingsOf(node).map(({ value }) => value), printed].join('\n');
  // The second spelling finds `password x` and `name="password" value="x"`.
  const spellings = [field, line].flatMap((text) => [text, text.replace(/[:="'\s]+/g, ':')]);
  return spellings.some((text) => mayBeCredential(key, text));
}

function shorten({ node }: Field, other: Field | undefined): string {
  const text = printNode(node, MAX_ITEM_CHARS);
  const limits = other ? VALUE_LIMITS : { ...VALUE_LIMITS, around: MAX_ITEM_CHARS };
  const { head, changed, tail } = markLine(
    text,
    other ? printNode(other.node, MAX_ITEM_CHARS) : null,
    limits,
  );
  return head + changed + tail;
}

/**
 * Returns a field that the user has edited and one that the merge changes instead, or null if they are the same. Lines
 * can end up in another section or item if the other client has reordered those.
 */
export function findDisplacedEdit(
  mine: string,
  held: HeldVersion,
): { from: string; to: string } | null {
  const [known, kept] = readTrees([held.baseText, held.text]).map(
    ({ root }) => new Set(leavesOf(rootField(root)).map(({ node }) => node.value)),
  );
  // An item is named by a label that both versions have, because a new one may be volatile or a credential.
  const labelOf = ({ children }: ValueNode) =>
    children
      .filter((one) => isLabel(one) && one.value && known?.has(one.value) && kept?.has(one.value))
      .sort((a, b) => a.name.localeCompare(b.name))[0]?.value ?? '…';
  const nameOf = ({ from, to }: Difference) =>
    lineageOf((from ?? to) as Field)
      .map(({ node, step }) => (typeof step === 'string' ? `.${step}` : `[${labelOf(node)}]`))
      .join('')
      .replace(/^\./, '');
  const listNames = (before: string, after: string) =>
    new Set(
      listDifferences(...readTrees([before, after]))
        .map(nameOf)
        .filter((name) => /[^[…\]]/.test(name)),
    );
  const edited = listNames(held.baseText, mine);
  const merged = listNames(held.text, held.proposal?.text ?? held.text);
  const from = [...edited].find((name) => !merged.has(name));
  const to = [...merged].find((name) => !edited.has(name));
  return from === undefined || to === undefined ? null : { from, to };
}

/** Replaces the lines that are neither in the user's own texts, nor shown as one of the other client's `changes`. */
export function maskOtherLines(
  rows: readonly (DiffRow | DiffGap)[],
  ownTexts: readonly string[],
  changes: readonly ShownChange[],
  placeholder: string,
): (DiffRow | DiffGap)[] {
  const bare = (line: string) => line.trim().replace(/^- |,$/g, '');
  const own = new Set(ownTexts.flatMap(splitLines).map(bare));
  const masked = new Set(changes.flatMap((one) => (one.maskedName === null ? [] : one.source)));
  for (const line of changes.flatMap(({ source }) => source))
    if (!masked.has(line)) own.add(bare(line));
  const mask = (row: DiffRow): DiffRow =>
    own.has(bare(row.text))
      ? row
      : { ...row, text: row.text.replace(/\S.*/s, placeholder), partner: null };
  return rows.map((row) => (row.sign === '…' ? { ...row, rows: row.rows.map(mask) } : mask(row)));
}
