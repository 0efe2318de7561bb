/** Streams the keys of a range as rows, for a caller that wants all of them. */
import type { ScannedKeys } from '#contract/keys/search.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { exportsMessage } from '#messages/exports.ts';
import { RemoteError } from '#remote/errors.ts';
import { pausable } from '../session/pausable.ts';
import type { ItemSize, StreamSink, StreamSource } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { toRow } from './keys.ts';
import { scanPages } from './paged-scan.ts';
import { type KeySource, readerOf } from './stale-reads.ts';
import { markPartial } from './unreadable-keys.ts';

/** Reading pauses while the consumer applies backpressure. */
export function openScan(
  source: KeySource,
  input: StreamParsed<'keys.scan'>,
  sink: StreamSink<ScannedKeys>,
): StreamSource {
  const { prefix, rangeEnd, detail, revision = 0 } = input;
  const keysOnly = detail !== 'values';
  const withLeases = detail === 'leases';
  const options = { prefix, rangeEnd, revision, keysOnly, withLeases, mayMix: false };
  const etcd = readerOf(source);
  return pausable(sink, async function* (signal): AsyncGenerator<ScannedKeys, undefined> {
    let left = input.limit ?? Number.POSITIVE_INFINITY;
    try {
      for await (const page of scanPages(etcd, options, signal)) {
        const rows = page.rows.slice(0, left).map((kv) => {
          return Object.assign(toRow(kv, keysOnly ? null : kv.value.length), { value: kv.value });
        });
        yield markPartial<ScannedKeys>({ rows }, source, [input]);
        left -= rows.length;
        if (left === 0) return;
      }
    } catch (error) {
      throw keysOnly ? error : explainedCompaction(error, revision);
    }
  });
}

/** The usual advice, to read the current revision, does not help a user who chose none. */
export function explainedCompaction(error: unknown, chosenRevision: number): unknown {
  if (chosenRevision > 0 || !(error instanceof RemoteError && error.code === 'Compacted')) {
    return error;
  }
  return failure('Compacted', exportsMessage('compacted'), exportsMessage('compactedHint'));
}

export function sizeOfScan({ rows }: ScannedKeys): ItemSize {
  const bytes = rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  return { count: Math.max(1, rows.length), bytes };
}
