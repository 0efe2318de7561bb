/** Finds the changes of many nearby revisions from lists of keys, at about the cost of one comparison of two lists. */
import { type KeyRange, keyOf, nameOf, startsWith } from '#base/bytes.ts';
import { firstIndex } from '#base/first-index.ts';
import { foldersOfName, sharedPrefix } from '#common/keys/folders.ts';
import type {
  HistoryFilter,
  KeyChange,
  RevisionSpan,
  SelectedRevision,
} from '#contract/history/history.ts';
import { findDeletions } from '../../keys/revisions/deletion-revisions.ts';
import {
  byName,
  type KeyListing,
  type ListedKey,
  placeKeys,
} from '../../keys/revisions/key-listing.ts';
import { mapInParallel } from '../../shared/parallel.ts';
import { rangeOfFilter } from '../listed-ranges.ts';
import type { ListCache } from './list-cache.ts';

const CONCURRENT_COUNTS = 16;
const CONCURRENT_READS = 64;

/** A key from its creation on. It has no `deletedAt` if it exists at the end of the span. */
interface Life extends ListedKey {
  deletedAt?: number;
}

/**
 * Returns at least the changes of the selected revisions, which are sorted and span the query. Keys that were both
 * created and deleted in the span are searched only in the folder of the selection's listed keys. Those that lived only
 * within consecutive selected revisions are left out, because reverting all of their changes has no effect.
 */
export async function listRevisions(
  lists: ListCache,
  listing: KeyListing,
  { filter, after, upTo }: RevisionSpan & { filter: HistoryFilter },
  selection: readonly SelectedRevision[],
): Promise<KeyChange[]> {
  const range = rangeOfFilter(filter);
  const remaining = await lists.list(listing, range, upTo);
  const deleted = await findDeleted(listing, range, remaining, { after, upTo });

  const revisions = selection.map(({ revision }) => revision);
  const folder = commonFolder(selection, filter);
  const inner = filter.isKey ? range : rangeOfFilter({ ...filter, prefix: folder });
  const name = nameOf(folder);
  const known = [...remaining, ...deleted].filter((key) => key.name.startsWith(name)).sort(byName);
  const starts = revisions.filter((revision, i) => i > 0 && revisions[i - 1] !== revision - 1);
  const shortLived = await mapInParallel(starts, CONCURRENT_COUNTS, (start) =>
    findDeleted(listing, inner, known, { after: start - 1, upTo }),
  );
  const distinct = new Map(shortLived.flat().map((key) => [`${key.deletedAt} ${key.name}`, key]));
  const ended = [...deleted, ...distinct.values()];

  const deletions = ended.map(
    ({ name, deletedAt }): KeyChange => ({
      key: keyOf(name),
      kind: 'deleted',
      revision: deletedAt,
    }),
  );
  if (filter.onlyDeletions) return deletions;
  const written = [...remaining.filter(({ modRevision }) => modRevision > after), ...ended];
  const puts = await mapInParallel(written, CONCURRENT_READS, (life) =>
    findPuts(listing, life, revisions),
  );
  return [...deletions, ...puts.flat()];
}

/** Returns the keys that exist at the start of a span besides the `known` ones, which include all that exist at its end. */
async function findDeleted(
  listing: KeyListing,
  range: KeyRange,
  known: readonly Life[],
  span: RevisionSpan,
): Promise<Required<Life>[]> {
  const existing = known.filter(
    ({ createRevision, deletedAt = Number.POSITIVE_INFINITY }) =>
      createRevision <= span.after && span.after < deletedAt,
  );
  const others = new Set(await listing.findOthers(range, span.after, existing));
  if (others.size === 0) return [];
  const placed = placeKeys([...existing, ...others].sort(byName), (key) => others.has(key));
  const deleted: Required<Life>[] = [];
  for await (const batch of findDeletions(listing, placed, span)) {
    for (const { revision, keys } of batch) {
      for (const key of keys) deleted.push({ ...key, deletedAt: revision });
    }
  }
  return deleted;
}

/** Walks back through the versions of a key, and skips those that no selected revision can have written. */
async function findPuts(
  listing: KeyListing,
  life: Life,
  revisions: readonly number[],
): Promise<KeyChange[]> {
  const puts: KeyChange[] = [];
  const readBefore = (end: number) => {
    const index = firstIndex(0, revisions.length, (i) => (revisions[i] as number) >= end);
    const at = revisions[index - 1] ?? 0;
    return at < life.createRevision ? undefined : listing.versionAt(life, at);
  };
  let version = life.deletedAt === undefined ? life : await readBefore(life.deletedAt);
  while (version !== undefined) {
    const { modRevision: revision } = version;
    const kind = revision === life.createRevision ? 'created' : 'changed';
    puts.push({ key: keyOf(life.name), kind, revision });
    version = await readBefore(revision);
  }
  return puts;
}

function commonFolder(
  selection: readonly SelectedRevision[],
  { prefix }: HistoryFilter,
): HistoryFilter['prefix'] {
  if (selection.some(({ keys }) => keys.length === 0)) return prefix;
  const keys: Uint8Array[] = selection.flatMap((one) => one.keys);
  const shared = nameOf(keys.reduce((a, b) => sharedPrefix(a, b)));
  const folder = keyOf(foldersOfName(shared).at(-1) ?? '');
  return startsWith(folder, prefix) ? folder : prefix;
}
