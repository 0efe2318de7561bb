/** Applies a search to each change of a transaction. A page only finds out whether one of them matches. */
import type { CallParsed } from '#contract/calls.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import type { PageSource } from './page.ts';
import { type ChangedKey, LOOKUP_KEYS, readVersions } from './versions.ts';

/** Returns for each change whether it passes, or null if its values cannot be searched. Throws Compacted. */
export async function matchChanges(
  { etcd, values }: PageSource,
  { search, changes }: CallParsed<'history.matches'>,
  signal: AbortSignal,
): Promise<(boolean | null)[]> {
  const filter = await values.createFilter(search);
  const results = new Map<ChangedKey, boolean | null>(
    changes.map((change) => [change, filter.testKey(change.key)]),
  );
  const undecided = changes.filter((change) => results.get(change) === null);
  const lookup = new KeyLookup(etcd, { keysOnly: false });
  for (let first = 0; first < undecided.length; first += LOOKUP_KEYS) {
    const some = undecided.slice(first, first + LOOKUP_KEYS);
    const versions = await readVersions(lookup, some, signal);
    const passes = await filter.testDecoded(
      some.map((change, i) => ({
        ...change,
        before: versions[i]?.before?.value ?? null,
        after: versions[i]?.after?.value ?? null,
      })),
    );
    for (const [i, change] of some.entries()) results.set(change, passes[i] ?? null);
  }
  return [...results.values()];
}
