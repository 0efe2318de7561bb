import type { BulkScope } from '../../../contract/keys/bulk.ts';
import type { ExportItem } from '../../../contract/keys/transfer.ts';
import type { StreamParsed } from '../../../contract/streams.ts';
import { pausable } from '../../session/pausable.ts';
import type { StreamSink, StreamSource, Weight } from '../../session/stream.ts';
import { keyWriter } from '../files/write-keys.ts';
import { type PlanEtcd, scopeRows } from './bulk-plan.ts';

export type KeyExport = Omit<StreamParsed<'keys.export'>, 'clusterId'>;

/** Yields the keys as text, page by page, at one revision. Throws Compacted. */
export async function* exportKeys(
  etcd: PlanEtcd,
  { scope, format, revision }: KeyExport,
  signal: AbortSignal,
): AsyncGenerator<ExportItem, undefined> {
  let keys = 0;
  const writer = keyWriter(format, folderOf(scope));
  const options = { keysOnly: false, revision: revision ?? 0 };
  for await (const page of scopeRows(etcd, scope, options, signal)) {
    if (keys === 0) yield { kind: 'opened', total: page.remaining, revision: page.revision };
    const text = (keys === 0 ? writer.head : '') + page.rows.map(writer.write).join('');
    keys += page.rows.length;
    if (text !== '') yield { kind: 'chunk', text, keys };
  }
  yield { kind: 'done', keys };
}

/** Returns the folder that contains all keys of a scope, or an empty buffer if there is none. */
function folderOf(scope: BulkScope): Buffer {
  const prefix = Buffer.from(scope.kind === 'prefix' && !scope.rangeEnd ? scope.prefix : []);
  return prefix.subarray(0, prefix.lastIndexOf('/') + 1);
}

/** Streams an export. Reading pauses while the consumer applies backpressure. */
export function openExport(
  etcd: PlanEtcd,
  input: KeyExport,
  sink: StreamSink<ExportItem>,
): StreamSource {
  return pausable(sink, (signal) => exportKeys(etcd, input, signal));
}

export function weighExport(item: ExportItem): Weight {
  return { count: 1, bytes: item.kind === 'chunk' ? 2 * item.text.length : 0 };
}
