/** Reads the values of the visible rows, and returns only their sizes and previews. */
import { crosses } from '#base/threshold.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { concurrencyFor, type Distance } from '../shared/distance.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';

/** Each key has its own request, because a few values together can exceed the size limit of a response. */
const PARALLEL_READS = 20;
/**
 * etcd can neither truncate a value nor report its size, so with `mayStop` the first values stand for the others. The
 * call stops after MAX_BYTES, but only once it has read MIN_LARGE_VALUES, so that one large value hides no small ones.
 */
const MAX_BYTES = 1024 * 1024;
const LARGE_VALUE_BYTES = 64 * 1024;
const MIN_LARGE_VALUES = 3;

type Read = (key: Uint8Array) => Promise<KeyPreview | null>;

export async function previewKeys(
  etcd: Pick<EtcdConnection, 'range'> & Distance,
  values: Pick<ValueDecoder, 'previews'>,
  { keys, revision = 0, mayStop }: CallParsed<'keys.previews'>,
  options: CallOptions,
): Promise<CallOutput<'keys.previews'>> {
  const read: Read = async (key) => {
    const [kv] = (await etcd.range({ key: Buffer.from(key), revision }, options)).kvs;
    if (kv === undefined) return null;
    const [preview] = await values.previews([kv]);
    return preview === undefined ? null : { valueBytes: kv.value.length, preview };
  };
  const reading = mayStop
    ? readUntilLarge(keys, read, etcd)
    : mapInParallel(keys, PARALLEL_READS, read);
  return { previews: await reading };
}

/** Reads in small rounds. On a distant cluster, a round of small values is followed by one with many keys. */
async function readUntilLarge(
  keys: readonly Uint8Array[],
  read: Read,
  link: Distance,
): Promise<(KeyPreview | null)[]> {
  const previews: (KeyPreview | null)[] = [];
  let count = MIN_LARGE_VALUES;
  while (previews.length < keys.length) {
    const round = await Promise.all(keys.slice(previews.length, previews.length + count).map(read));
    previews.push(...round);
    const large = largeSizesOf(previews);
    const largeBytes = large.reduce((sum, bytes) => sum + bytes, 0);
    const isEnough = large.length >= MIN_LARGE_VALUES && largeBytes >= MAX_BYTES;
    if (crosses('reads: large previews', isEnough)) break;
    const hasLarge = largeSizesOf(round).length > 0;
    count = hasLarge ? MIN_LARGE_VALUES : concurrencyFor(link, MIN_LARGE_VALUES);
  }
  return previews;
}

function largeSizesOf(previews: readonly (KeyPreview | null)[]): number[] {
  return previews.map((one) => one?.valueBytes ?? 0).filter((bytes) => bytes >= LARGE_VALUE_BYTES);
}
