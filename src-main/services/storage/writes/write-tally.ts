/** Adds up the bytes of watch events by key, and names the keys and prefixes that receive them. */
import { equalBytes, startsWith } from '#base/bytes.ts';
import {
  findBusyPlaces,
  foldersOf,
  type KeyLoad,
  type Load,
  type Place,
  sumLoads,
} from '#common/changes/busy-places.ts';
import type { WriteTarget } from '#contract/storage/writes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';

const MAX_TARGETS = 5;
/** A target has at least this share of all bytes. */
const MIN_SHARE = 0.03;
/** A key with fewer writes may be one of many similar keys, of which the sample has seen only a few. */
const MIN_WRITES = 3;
/** A key or prefix stands for a group of keys if it has this share of their bytes. */
const DOMINANT_SHARE = 0.8;
/** Only the start of a key is searched for prefixes. */
const MAX_PREFIX_BYTES = 512;
/** A word with this many digits, or as long as a UUID's first part and with any, is taken for a generated ID. */
const ID = /\d{3}|(?=[a-z]*\d)[a-z\d]{8}/i;

interface TalliedKey extends KeyLoad {
  createdBytes: number;
}

type Name = Pick<WriteTarget, 'key' | 'kind'>;

export class WriteTally {
  writes = 0;
  bytes = 0;
  readonly #keys = new Map<string, TalliedKey>();

  add({ key, value, version }: Pick<KeyValue, 'key' | 'value' | 'version'>): void {
    const name = latin1(key);
    // The copy keeps the response, with its values, from staying in memory.
    const tallied = this.#keys.getOrInsertComputed(name, () => ({
      key: Uint8Array.from(key),
      changes: 0,
      weight: 0,
      createdBytes: 0,
    }));
    const bytes = key.length + value.length;
    tallied.changes += 1;
    tallied.weight += bytes;
    if (version === 1) tallied.createdBytes += bytes;
    this.writes += 1;
    this.bytes += bytes;
  }

  /** Returns the targets with the most bytes first. `perSecond` turns the tallied amounts into rates. */
  targets(perSecond: number): WriteTarget[] {
    const leastBytes = MIN_SHARE * this.bytes;
    let rest = [...this.#keys.values()];
    const places = findBusyPlaces(rest, {
      maxPlaces: MAX_TARGETS,
      prefixesOf,
      isListed: (...place) => isListed(leastBytes, ...place),
    });
    const take = (name: Name): WriteTarget => {
      const taken = rest.filter(({ key }) => covers(name, key));
      rest = rest.filter(({ key }) => !covers(name, key));
      const { changes, weight } = sumLoads(taken);
      return {
        key: Uint8Array.from(name.key),
        kind: name.kind,
        bytesPerSecond: weight * perSecond,
        writesPerSecond: changes * perSecond,
        keys: taken.length,
        topKey: Uint8Array.from(largestOf(taken).key),
        createdShare: taken.reduce((sum, { createdBytes }) => sum + createdBytes, 0) / weight,
      };
    };
    const targets = places.map(({ bytes, kind }) => take({ key: bytes, kind }));
    while (sumLoads(rest).weight > leastBytes) {
      const isLast = targets.length >= MAX_TARGETS;
      targets.push(take(isLast ? { key: new Uint8Array(), kind: 'rest' } : nameOf(rest, targets)));
    }
    return targets.sort((a, b) => b.bytesPerSecond - a.bytesPerSecond);
  }
}

export function covers({ key, kind }: Name, other: Uint8Array): boolean {
  return kind === 'key' ? equalBytes(other, key) : startsWith(other, key);
}

/** A folder is listed instead of its busy parts if none of them stands out, because the next ones will have other names. */
function isListed(leastBytes: number, place: Place, parts: readonly Place[], rest: Load): boolean {
  if (parts.length === 0) return place.weight >= leastBytes;
  const largest = Math.max(...parts.map(({ weight }) => weight));
  const isGenerated = ({ bytes, folders, kind, changes }: Place) => {
    if (kind === 'key' && changes < MIN_WRITES && folders.at(-1) === place) return true;
    const child = folders[place.folders.length + 1]?.bytes ?? bytes;
    return ID.test(latin1(child.subarray(place.bytes.length)));
  };
  if (parts.length > 1 && parts.every(isGenerated)) return largest < DOMINANT_SHARE * place.weight;
  return rest.weight >= largest;
}

/** A key without folders is grouped by the words before its first digit, such as `session-` in `session-8f3a`. */
function prefixesOf(key: Uint8Array): Uint8Array[] {
  const start = key.subarray(0, MAX_PREFIX_BYTES);
  const folders = foldersOf(start);
  if (folders.length > 0) return folders;
  const [head = ''] = latin1(start).split(/\d/, 1);
  const ends = [...head.matchAll(/[^-_.][-_.]/g)].map(({ index }) => index + 2);
  return ends.filter((end) => end < key.length).map((end) => key.subarray(0, end));
}

/** Names keys that are in no busy place: by the largest one if it dominates, and otherwise by a prefix that most share. */
function nameOf(keys: readonly TalliedKey[], named: readonly Name[]): Name {
  const largest = largestOf(keys);
  const leastBytes = DOMINANT_SHARE * sumLoads(keys).weight;
  if (largest.weight >= leastBytes) return { key: largest.key, kind: 'key' };
  let sharing = keys;
  let length = 0;
  for (; length < Math.min(largest.key.length, MAX_PREFIX_BYTES); length++) {
    sharing = sharing.filter(({ key }) => key[length] === largest.key[length]);
    if (sumLoads(sharing).weight < leastBytes) break;
  }
  const shared = largest.key.subarray(0, length);
  const wordBytes = latin1(shared).search(/\d|$/);
  const key =
    prefixesOf(largest.key).findLast((prefix) => prefix.length <= length) ??
    shared.subarray(0, wordBytes || length);
  const overlaps = length === 0 || named.some((other) => startsWith(other.key, key));
  return { key, kind: overlaps ? 'rest' : 'prefix' };
}

function largestOf(keys: readonly TalliedKey[]): TalliedKey {
  return keys.reduce((a, b) => (b.weight > a.weight ? b : a));
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}
