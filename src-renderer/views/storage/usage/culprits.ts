import { retainedBytes, type UsageEntry, type UsageLevel } from '#contract/storage/usage.ts';
import { equalBytes } from '#lib/bytes.ts';

const MAX_CULPRITS = 3;
/** An entry that holds this fraction of its folder explains the folder's size, and is named instead. */
const DOMINANT_SHARE = 0.5;
/** Entries below this fraction of the largest one are not named. */
const MIN_SHARE = 0.001;

/** Returns the largest entries, each named as precisely as possible: a single key, a subfolder or a folder. */
export function culpritsOf({ children, topKeys }: UsageLevel): UsageEntry[] {
  const culprits = children.slice(0, MAX_CULPRITS).map((folder) => {
    const inside = [...topKeys, ...folder.parts].filter(({ key }) =>
      equalBytes(key.subarray(0, folder.key.length), folder.key),
    );
    const least = DOMINANT_SHARE * retainedBytes(folder);
    return (folder.isFolder && inside.find((entry) => retainedBytes(entry) > least)) || folder;
  });
  const minBytes = MIN_SHARE * Math.max(...culprits.map(retainedBytes));
  const large = culprits.filter((entry) => retainedBytes(entry) >= minBytes);
  return large.sort((a, b) => retainedBytes(b) - retainedBytes(a));
}
