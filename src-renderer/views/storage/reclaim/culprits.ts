import type { UsageEntry, UsageLevel } from '#contract/storage/usage.ts';
import { equalBytes } from '#lib/bytes.ts';

const MAX_CULPRITS = 3;
/** An entry that holds this fraction of its folder's history explains it, and is named instead. */
const DOMINANT_SHARE = 0.5;
/** Entries below this fraction of the largest one are not named. */
const MIN_SHARE = 0.001;

/** Returns the entries with the most history, each named as precisely as possible: a key, a subfolder or a folder. */
export function culpritsOf({ children, topKeys }: UsageLevel): UsageEntry[] {
  const mostFirst = (a: UsageEntry, b: UsageEntry) => b.historyBytes - a.historyBytes;
  const folders = children.toSorted(mostFirst).slice(0, MAX_CULPRITS);
  const culprits = folders.map((folder) => {
    const inside = [...topKeys, ...folder.parts].filter(({ key }) =>
      equalBytes(key.subarray(0, folder.key.length), folder.key),
    );
    const least = DOMINANT_SHARE * folder.historyBytes;
    return (folder.isFolder && inside.find(({ historyBytes }) => historyBytes > least)) || folder;
  });
  const minBytes = MIN_SHARE * Math.max(...culprits.map(({ historyBytes }) => historyBytes));
  return culprits.filter(({ historyBytes }) => historyBytes > minBytes).sort(mostFirst);
}
