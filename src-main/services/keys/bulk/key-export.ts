import { nameOf } from '#base/bytes.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { ExportItem } from '#contract/keys/transfer.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { pausable } from '../../session/pausable.ts';
import type { ItemSize, StreamSink, StreamSource } from '../../session/stream.ts';
import type { ValueDecoder } from '../../values/value-decoder.ts';
import { createJsonWriter } from '../files/write-json.ts';
import { explainedCompaction } from '../key-scan.ts';
import { type KeySource, readerOf } from '../stale-reads.ts';
import { markPartial } from '../unreadable-keys.ts';
import { namedKeys, type PlanEtcd, rangesOf, scopeRows } from './bulk-plan.ts';

export type KeyExport = Omit<StreamParsed<'keys.export'>, 'clusterId'>;

type Decoder = Pick<ValueDecoder, 'decode'>;

interface PageWriter {
  head: string;
  write(rows: readonly KeyValue[]): string | Promise<string>;
  tail?: string;
}

/** Yields the keys as text, page by page, at one revision. Throws Compacted. */
export async function* exportKeys(
  etcd: PlanEtcd,
  input: KeyExport,
  signal: AbortSignal,
  values?: Decoder,
): AsyncGenerator<ExportItem, undefined> {
  let keys = 0;
  let isFirst = true;
  const unseen = namedKeys(input.scope);
  const writer = await createPageWriter(input, values);
  const options = { keysOnly: false, revision: input.revision ?? 0, readsAhead: true };
  try {
    for await (const page of scopeRows(etcd, input.scope, options, signal)) {
      if (keys === 0) yield { kind: 'opened', total: page.remaining, revision: page.revision };
      const text = (isFirst ? writer.head : '') + (await writer.write(page.rows));
      isFirst = false;
      keys += page.rows.length;
      if (unseen.size > 0) for (const { key } of page.rows) unseen.delete(nameOf(key));
      if (text !== '') yield { kind: 'chunk', text, keys };
    }
  } catch (error) {
    throw explainedCompaction(error, options.revision);
  }
  const rest = (isFirst ? writer.head : '') + (writer.tail ?? '');
  if (rest !== '') yield { kind: 'chunk', text: rest, keys };
  yield unseen.size === 0 ? { kind: 'done', keys } : { kind: 'done', keys, missing: unseen.size };
}

/** Loads the other formats only on demand, so that a command that exports JSON starts faster. */
async function createPageWriter(
  { format, scope }: KeyExport,
  given?: Decoder,
): Promise<PageWriter> {
  if (format === 'json' || format === 'jsonl') return createJsonWriter(format);
  if (format !== 'decoded') {
    const { keyWriter } = await import('../files/write-keys.ts');
    return keyWriter(format, folderOf(scope));
  }
  const { DECODED_HEAD, decodedEntry } = await import('../files/write-decoded.ts');
  const values = given ?? new (await import('../../values/value-decoder.ts')).ValueDecoder(null);
  return {
    head: DECODED_HEAD,
    async write(rows) {
      const decoded = await values.decode(rows, { format: 'yaml' });
      return rows.map((row, i) => decodedEntry(row, decoded[i] ?? null, 'yaml')).join('');
    },
  };
}

/** Returns the folder that contains all keys of a scope, or an empty buffer if there is none. */
function folderOf(scope: BulkScope): Buffer {
  const prefix = Buffer.from(scope.kind === 'prefix' && !scope.rangeEnd ? scope.prefix : []);
  return prefix.subarray(0, prefix.lastIndexOf('/') + 1);
}

/** Streams an export. Reading pauses while the consumer applies backpressure. */
export function openExport(
  source: KeySource & { values: Decoder },
  input: KeyExport,
  sink: StreamSink<ExportItem>,
): StreamSource {
  const etcd = readerOf(source, true);
  return pausable(sink, async function* (signal): AsyncGenerator<ExportItem, undefined> {
    for await (const item of exportKeys(etcd, input, signal, source.values)) {
      yield item.kind === 'done' ? markPartial(item, source, rangesOf(input.scope)) : item;
    }
  });
}

export function sizeOfExport(item: ExportItem): ItemSize {
  return { count: 1, bytes: item.kind === 'chunk' ? 2 * item.text.length : 0 };
}
