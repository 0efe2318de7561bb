/** Finds the objects of a scope that an extension API server keeps in its own key layout, so that an export can name them. */
import { type KeyRange, prefixEnd } from '#base/bytes.ts';
import { recognize, summarize } from '../kubernetes-codec/recognize.ts';
import { BUILT_IN_KINDS, possiblePrefixes } from './object-keys.ts';
import { intersect } from './readable-ranges.ts';
import type { StoreReader } from './store-reader.ts';

interface Search {
  stores: readonly string[];
  range: KeyRange;
  namespace: string | undefined;
  revision: number;
}

const KEYS_PER_LOOKUP = 32;

/** Checks the reader's stray keys, and the keys of the range that are in no store. */
export async function* foreignObjects(reader: StoreReader, search: Search): AsyncGenerator<Buffer> {
  yield* objectsAmong(reader, [...reader.strays.values()], search);
  for (const gap of search.stores.reduce(without, [search.range])) {
    for (const range of await reader.readableOutside(gap)) {
      for await (const rows of reader.pages(range, search.revision, true)) {
        const keys = rows.map(({ key }) => key).filter((key) => !isOfOtherCluster(key));
        yield* objectsAmong(reader, keys, search);
      }
    }
  }
}

async function* objectsAmong(
  reader: StoreReader,
  keys: readonly Buffer[],
  { namespace, revision }: Search,
): AsyncGenerator<Buffer> {
  const candidates = keys.filter(
    (key) => namespace === undefined || key.toString().split('/').at(-2) === namespace,
  );
  for (let at = 0; at < candidates.length; at += KEYS_PER_LOOKUP) {
    for (const row of await reader.find(candidates.slice(at, at + KEYS_PER_LOOKUP), revision)) {
      if (row === null) continue;
      const encoding = recognize(row.value);
      // A manifest that another application keeps in etcd has no UID.
      if (encoding === 'json' ? summarize(row.value)?.uid : encoding !== null) yield row.key;
    }
  }
}

/** A built-in resource below another prefix belongs to another cluster, or is a copy. */
function isOfOtherCluster(key: Buffer): boolean {
  return possiblePrefixes(key.toString()).some(({ path }) => BUILT_IN_KINDS.has(path.resource));
}

function without(ranges: KeyRange[], store: string): KeyRange[] {
  const [start, unbounded] = [Buffer.from(store), Buffer.of(0)];
  return ranges.flatMap((range) => [
    ...intersect(range, { key: unbounded, end: start }),
    ...intersect(range, { key: prefixEnd(start), end: unbounded }),
  ]);
}
