/** Prepares another client's changes for display. It masks likely credentials, as Watch does. */
import { mayBeCredential } from '#common/values/credentials.ts';
import { type DiffGap, type DiffRow, markLine, splitLines } from '#lib/text/line-diff.ts';
import { type FieldChange, listParents } from '../detail/conflicts/field-changes.ts';
import type { HeldVersion } from './held-version.ts';

export interface ShownChange {
  name: string;
  line: number | null;
  /** Null if the field is missing on that side. */
  from: string | null;
  to: string | null;
  /** The field is in another place now, with the same path and value. */
  isMoved: boolean;
  /** The part of the name that is safe to show, if the field may be a credential. */
  maskedName: string | null;
  /** The text that has the new value. */
  source: string;
}

/** A long value is shortened to the part that differs. */
const VALUE_LIMITS = { wholeUpTo: 80, around: 20, changed: 80 };
const NO_KEY = new Uint8Array();

/** Leaves out the heading of an added or removed item, because the names of its fields include it. */
export function describeChanges(key: Uint8Array, held: HeldVersion): ShownChange[] {
  const parents = new Set(held.changes.flatMap(listParents));
  const isImplied = ({ from, to }: FieldChange) =>
    !from?.value && !to?.value && parents.has((from ?? to)?.path.join('.') ?? '');
  const hasCredential = [held.baseText, held.text].some((text) => mayBeCredential(key, text));
  return joinMoves(held.changes.filter((change) => !isImplied(change))).map((change) => {
    const { from, to } = change;
    const { path = [], line = null } = to ?? from ?? {};
    // The names below a field such as `tokens` may be secrets themselves.
    const secretAt = path.findIndex((name) => mayBeCredential(NO_KEY, `${name.split('[')[0]}:`));
    const isMasked = secretAt >= 0 || showsCredential(key, change, hasCredential);
    return {
      name: path.join('.'),
      line,
      from: from ? shorten(from.value, to?.value) : null,
      to: to ? shorten(to.value, from?.value) : null,
      source: to?.source ?? '',
      isMoved: from?.value === to?.value,
      maskedName: isMasked ? path.slice(0, secretAt + 1 || undefined).join('.') : null,
    };
  });
}

/** Joins the removal and the addition of the same field, at the place of the first of them. */
function joinMoves(changes: readonly FieldChange[]): FieldChange[] {
  const unpaired = new Map<string, FieldChange>();
  const joined: FieldChange[] = [];
  for (const { from, to, at } of changes) {
    const { path = [], value } = from ?? to ?? {};
    const content = from && to ? null : `${path.join('.')}\0${value}`;
    const other = content === null ? undefined : unpaired.get(content);
    if (content !== null && other !== undefined && !other.from !== !from) {
      Object.assign(other, from ? { from } : { to });
      unpaired.delete(content);
      continue;
    }
    const change = { from, to, at };
    if (content !== null) unpaired.set(content, change);
    joined.push(change);
  }
  return joined;
}

function showsCredential(key: Uint8Array, { from, to }: FieldChange, isInValue: boolean): boolean {
  return [from, to].some((field) => {
    if (field === undefined) return false;
    const { source, value } = field;
    // A line of a private key does not reveal what it is part of.
    if (isInValue && source === value && /^[\w+/=-]{4,}$/.test(value) && field.line !== null)
      return true;
    // The second spelling finds `password x` and `name="password" value="x"`.
    return mayBeCredential(key, `${source}\n${source.replace(/["'\s]+/g, ':')}`);
  });
}

function shorten(value: string, other = ''): string {
  const { head, changed, tail } = markLine(value, other, VALUE_LIMITS);
  return head + changed + tail;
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
  const masked = new Set(changes.filter((one) => one.maskedName !== null).map((one) => one.source));
  for (const { source } of changes) if (!masked.has(source)) own.add(bare(source));
  return rows.map((row) => {
    if (row.sign === '…' || own.has(bare(row.text))) return row;
    return { ...row, text: row.text.replace(/\S.*/s, placeholder), partner: null };
  });
}
