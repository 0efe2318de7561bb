/** Reads the values of the visible rows, and returns only their sizes and previews. */
import { crosses } from '#base/threshold.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { concurrencyFor, type Distance } from '../shared/distance.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { KeyLookup, type LookupEtcd } from './key-lookup.ts';

/** Each key has its own request, because a few values together can exceed the size limit of a response. */
const PARALLEL_READS = 20;
/**
 * etcd can neither truncate a value nor report its size, so with `mayStop` the first values stand for the others. The
 * call stops after MAX_BYTES, but only once it has read MIN_LARGE_VALUES, so that one large value hides no small ones.
 */
const MAX_BYTES = 1024 * 1024;
const LARGE_VALUE_BYTES = 64 * 1024;
const MIN_LARGE_VALUES = 3;

type Previews = (KeyPreview | null)[];
type Read = (keys: readonly Uint8Array[]) => Promise<Previews>;

/** How many keys are read at a time, and how. */
interface Round {
  count: number;
  read: Read;
}

export async function previewKeys(
  etcd: LookupEtcd & Distance,
  values: Pick<ValueDecoder, 'previews'>,
  { keys, revision = 0, mayStop, areAdjacent }: CallParsed<'keys.previews'>,
  options: CallOptions,
): Promise<CallOutput<'keys.previews'>> {
  const previewOf = async (kv: KeyValue | null | undefined): Promise<KeyPreview | null> => {
    if (!kv) return null;
    const [preview] = await values.previews([kv]);
    return preview === undefined ? null : { valueBytes: kv.value.length, preview };
  };
  const readOne = async (key: Uint8Array) =>
    previewOf((await etcd.range({ key: Buffer.from(key), revision }, options)).kvs[0]);
  if (!mayStop) return { previews: await mapInParallel(keys, PARALLEL_READS, readOne) };

  const readEach: Read = (some) => Promise.all(some.map(readOne));
  const readTogether: Read = async (some) => {
    const kvs = await new KeyLookup(etcd, { keysOnly: false }).find(some, revision, options);
    return Promise.all(kvs.map(previewOf));
  };
  const afterSmall: Round = areAdjacent
    ? { count: keys.length, read: readTogether }
    : { count: concurrencyFor(etcd, MIN_LARGE_VALUES), read: readEach };
  const cautious: Round = { count: MIN_LARGE_VALUES, read: readEach };
  return { previews: await readUntilLarge(keys, cautious, afterSmall) };
}

/** Reads in `cautious` rounds, except that a round of small values is followed by `afterSmall`. */
async function readUntilLarge(
  keys: readonly Uint8Array[],
  cautious: Round,
  afterSmall: Round,
): Promise<Previews> {
  const previews: Previews = [];
  let next = cautious;
  while (previews.length < keys.length) {
    const round = await next.read(keys.slice(previews.length, previews.length + next.count));
    previews.push(...round);
    const large = largeSizesOf(previews);
    const largeBytes = large.reduce((sum, bytes) => sum + bytes, 0);
    const isEnough = large.length >= MIN_LARGE_VALUES && largeBytes >= MAX_BYTES;
    if (crosses('reads: large previews', isEnough)) break;
    next = largeSizesOf(round).length > 0 ? cautious : afterSmall;
  }
  return previews;
}

function largeSizesOf(previews: readonly (KeyPreview | null)[]): number[] {
  return previews.map((one) => one?.valueBytes ?? 0).filter((bytes) => bytes >= LARGE_VALUE_BYTES);
}
