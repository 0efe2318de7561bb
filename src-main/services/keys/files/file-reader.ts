/** Parses a key file in a worker thread, so that the app stays responsive. */
import { Worker } from 'node:worker_threads';
import { systemErrorCode } from '#base/errors.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import type { ReaderMessage } from './key-file-reader.ts';
import { type ReadFile, type ReadingJob, readKeyFile } from './read-file.ts';

/**
 * The worker script next to the built app. Node.js cannot start a worker from the sources, so tests parse in-process.
 */
const WORKER_SCRIPT = import.meta.url.endsWith('.ts')
  ? null
  : new URL(/* @vite-ignore */ ['.', 'key-file-reader.js'].join('/'), import.meta.url);

/** Enough for the hashes of about ten million keys. A larger file fails without taking the app down. */
const MAX_HEAP_MIB = 1_024;

/** Throws Cancelled if `signal` is aborted. */
export async function readInThread(
  job: ReadingJob,
  signal: AbortSignal,
  onRead: (bytes: number) => void,
): Promise<ReadFile> {
  if (WORKER_SCRIPT === null) return readKeyFile(job, onRead);
  const worker = new Worker(WORKER_SCRIPT, {
    workerData: job,
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MIB },
  });
  const cancel = () => void worker.terminate();
  signal.addEventListener('abort', cancel);
  try {
    return await new Promise((resolve, reject) => {
      worker.on('message', (message: ReaderMessage) => {
        if ('file' in message) resolve(message.file);
        else onRead(message.read);
      });
      worker.on('error', (error) => {
        const isFull = systemErrorCode(error) === 'ERR_WORKER_OUT_OF_MEMORY';
        reject(isFull ? failure('TooLarge', importsMessage('outOfMemory')) : error);
      });
      worker.on('exit', () => reject(failure('Cancelled', keysMessage('readingCancelled'))));
    });
  } finally {
    signal.removeEventListener('abort', cancel);
    await worker.terminate();
  }
}
