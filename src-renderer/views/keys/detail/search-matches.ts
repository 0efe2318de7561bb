import type { TextMatch } from '#contract/keys/search.ts';
import { equalBytes } from '#lib/bytes.ts';
import type { KeyResults } from '../search/key-results.svelte.ts';
import type { Query } from '../search/query.ts';

/** The matches of the keys that were opened, for as long as their search exists. A hit loses its excerpt with each write. */
const opened = new WeakMap<Query, Map<string, TextMatch>>();

/** Returns where the current search matches a key's value. It is the same object until the user searches again. */
export function searchMatchOf({ query, scan }: KeyResults, key: Uint8Array): TextMatch | null {
  if (scan.plan?.inValues !== true) return null;
  const matches = opened.getOrInsertComputed(query, () => new Map());
  const known = matches.get(key.toHex());
  if (known !== undefined) return known;
  const hit = scan.hits.find(({ row }) => equalBytes(row.key, key));
  if (hit === undefined || (hit.inValue === null && hit.inKey !== null)) return null;
  // The excerpt of a likely credential is withheld, but a plain term can be found without it.
  const term = scan.plan.isRegex ? '' : (scan.plan.terms[0] ?? '');
  const match = hit.inValue?.match ? hit.inValue : { before: '', match: term, after: '' };
  matches.set(key.toHex(), match);
  return match;
}
