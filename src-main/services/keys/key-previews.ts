/** Reads the values of the visible rows, and returns only their sizes and previews. */
import type { CallParsed } from '#contract/calls.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';

/** Each key has its own request, because a few values together can exceed the size limit of a response. */
const PARALLEL_READS = 20;

export async function previewKeys(
  etcd: Pick<EtcdConnection, 'range'>,
  values: Pick<ValueDecoder, 'previews'>,
  { keys, revision = 0 }: CallParsed<'keys.previews'>,
  options: CallOptions,
): Promise<{ previews: (KeyPreview | null)[] }> {
  const read = async (key: Uint8Array): Promise<KeyPreview | null> => {
    const [kv] = (await etcd.range({ key: Buffer.from(key), revision }, options)).kvs;
    if (kv === undefined) return null;
    const [preview] = await values.previews([kv]);
    return preview === undefined ? null : { valueBytes: kv.value.length, preview };
  };
  return { previews: await mapInParallel(keys, PARALLEL_READS, read) };
}
