/** The keys and leases that the remote benchmark stores, and from which it derives the expected results. */
import { randomBytes } from 'node:crypto';
import type { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { type Pair, putPairs } from '../put-pairs.ts';

/** Ends the marked values. It cannot occur in the other values, which consist of hexadecimal words. */
export const MARK = 'needle';
export const KEYS_PER_FOLDER = 500;
const LEASE_TTL_SECONDS = 86_400;
const GRANTS_IN_FLIGHT = 32;
/** A prime, so that neighbouring values start at unrelated positions of the text. */
const STRIDE = 104_729;
/** Every value is a slice of this text. */
const TEXT = randomBytes(1_000_000)
  .toString('hex')
  .replace(/(.{7})./g, '$1 ');

export interface KeySet {
  prefix: string;
  count: number;
  valueBytes: number;
  /** The last value of every this many is marked. */
  markEvery?: number;
}

export const SIX_VALUES: KeySet = { prefix: '/documents/', count: 6, valueBytes: 900_000 };
export const SMALL_KEYS: KeySet = { prefix: '/settings/', count: 30_000, valueBytes: 100 };
export const LARGE_KEYS: KeySet = { prefix: '/blobs/', count: 10_000, valueBytes: 10_000 };
export const UNMARKED_KEYS: KeySet = { prefix: '/green/', count: 100_000, valueBytes: 100 };
/** Differs from `UNMARKED_KEYS` in ten values, including the last. */
export const MANY_KEYS: KeySet = { ...UNMARKED_KEYS, prefix: '/blue/', markEvery: 10_000 };
export const SOURCE_KEYS: KeySet = { prefix: '/source/', count: 10_000, valueBytes: 100 };
/** The keys that the import and the copy create, and that the deletion removes. */
export const TARGET_KEYS: KeySet = { ...SOURCE_KEYS, prefix: '/target/' };
export const LEASED_KEYS: KeySet = { prefix: '/sessions/', count: 1_000, valueBytes: 20 };

/** The contents of each etcd. Jobs that name the same store share a server. */
export const STORES = {
  small: (etcd) => putKeys(etcd, SIX_VALUES, SMALL_KEYS),
  many: (etcd) => putKeys(etcd, MANY_KEYS, UNMARKED_KEYS),
  single: (etcd) => putKeys(etcd, MANY_KEYS),
  large: (etcd) => putKeys(etcd, LARGE_KEYS),
  writable: (etcd) => putKeys(etcd, SOURCE_KEYS),
  leases: (etcd) => putLeasedKeys(etcd, LEASED_KEYS),
} satisfies Record<string, (etcd: EtcdConnection) => Promise<void>>;

export type StoreName = keyof typeof STORES;

/** Returns the set's key and value number `i`. The keys are in sorted order. */
export function pairOf({ prefix, valueBytes, markEvery }: KeySet, i: number): Pair {
  const folder = String(Math.floor(i / KEYS_PER_FOLDER)).padStart(3, '0');
  const start = (i * STRIDE) % (TEXT.length - valueBytes);
  const value = TEXT.slice(start, start + valueBytes);
  const isMarked = markEvery !== undefined && (i + 1) % markEvery === 0;
  return [
    `${prefix}team-${folder}/service-${String(i).padStart(6, '0')}`,
    isMarked ? value.slice(MARK.length) + MARK : value,
  ];
}

export function pairsOf(set: KeySet): Pair[] {
  return Array.from({ length: set.count }, (_, i) => pairOf(set, i));
}

/** Writes the last key of each set last, so that its event ends a watch's replay. */
export async function putKeys(etcd: EtcdConnection, ...sets: KeySet[]): Promise<void> {
  for (const set of sets) {
    await putPairs(etcd, set.count - 1, (i) => pairOf(set, i));
    await putPairs(etcd, 1, () => pairOf(set, set.count - 1));
  }
}

/** Gives each key its own lease, and therefore its own revision. */
export async function putLeasedKeys(etcd: EtcdConnection, set: KeySet): Promise<void> {
  await inParallel(pairsOf(set), GRANTS_IN_FLIGHT, async ([key, value]) => {
    const { ID: lease } = await etcd.leaseGrant({ TTL: LEASE_TTL_SECONDS, ID: 0n });
    await etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
  });
}

/** Returns the range of a set, whose prefix ends with a slash. */
export function rangeOf({ prefix }: KeySet): { key: Buffer; rangeEnd: Buffer } {
  return { key: Buffer.from(prefix), rangeEnd: Buffer.from(prefix.replace(/\/$/, '0')) };
}
