import { compareBytes } from '#base/byte-order.ts';

/** The characters that separate the parts of a key when a prefix ends with them. */
const SEPARATORS = new Set('/:.-_|');
/** The other separators can also begin a name, as in `.env` or `_id`. */
const LEADING_SEPARATORS = new Set('/:');

/** `to` replaces the prefix `from`, which is empty if `to` is only added. */
export type PrefixJoin = Record<'from' | 'to', Uint8Array>;

export interface JoinWarning {
  kind: 'missing' | 'doubled';
  /** The first resulting key that is affected. */
  key: Uint8Array;
}

/** Detects a likely typo: a prefix that drops or doubles the separator in one of the resulting keys. */
export function findJoinWarning(
  join: PrefixJoin,
  results: readonly Uint8Array[],
): JoinWarning | null {
  for (const key of results.toSorted(compareBytes)) {
    const kind = classify(join, key);
    if (kind !== null) return { kind, key };
  }
  return null;
}

/** Returns whether a resulting key joins the new prefix and the rest of its name without a separator. */
export function lacksSeparator(join: PrefixJoin, key: Uint8Array): boolean {
  return classify(join, key) === 'missing';
}

function classify({ from, to }: PrefixJoin, key: Uint8Array): JoinWarning['kind'] | null {
  const [oldEnd, newEnd, next] = [charAt(from, -1), charAt(to, -1), charAt(key, to.length)];
  if (newEnd === '' || next === '' || newEnd === oldEnd) return null;
  if (SEPARATORS.has(newEnd)) return next === newEnd ? 'doubled' : null;
  if (oldEnd === '') return LEADING_SEPARATORS.has(next) ? null : 'missing';
  return SEPARATORS.has(oldEnd) && next !== oldEnd ? 'missing' : null;
}

function charAt(bytes: Uint8Array, index: number): string {
  const byte = bytes.at(index);
  return byte === undefined ? '' : String.fromCharCode(byte);
}
