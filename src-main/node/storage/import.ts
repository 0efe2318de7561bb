import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import type { LmdbEnvironment } from './environment.ts';
import { storageError } from './errors.ts';
import { Layer } from './layer.ts';
import { SnapshotReader } from './snapshot-format.ts';

/**
 * The size of one import transaction: large enough to amortize its sync, small enough for memory and the event loop.
 */
const IMPORT_BATCH_BYTES = 4 * 1024 * 1024;

/** Writes a snapshot stream into an empty file. The rows are valid only if this resolves. */
export async function importRows(
  environment: LmdbEnvironment,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const reader = new SnapshotReader();
  let layer = new Layer();
  // One batch is written and synced while the next is parsed.
  let writing = Promise.resolve();
  try {
    for await (const chunk of chunks) {
      reader.push(chunk);
      for (let row = reader.next(); row !== undefined; row = reader.next()) {
        layer.set(row.table, row.key, row.value);
      }
      if (layer.memoryBytes >= IMPORT_BATCH_BYTES) {
        await writing;
        writing = writeBatch(environment, layer);
        // A failure is thrown where the write is awaited.
        writing.catch(() => {});
        layer = new Layer();
      }
      await yieldToEventLoop();
    }
    reader.finish();
  } finally {
    await writing;
  }
  if (layer.rows > 0) await writeBatch(environment, layer);
}

async function writeBatch(environment: LmdbEnvironment, layer: Layer): Promise<void> {
  try {
    await environment.write(layer.tables);
  } catch (error) {
    throw storageError('ImportFailed', `the snapshot cannot be stored: ${errorMessage(error)}`, {
      hint: 'The state is unchanged. Free disk space: the old and new states must both fit temporarily.',
      cause: error,
    });
  }
}
