/** Parses a key file in a worker thread, so that the app stays responsive. */
import { Worker } from 'node:worker_threads';
import { keysMessage } from '../../../messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import type { ReaderMessage } from './key-file-reader.ts';
import { type ReadFile, type ReadingJob, readKeyFile } from './read-file.ts';

/**
 * The worker script next to the built app. Node.js cannot start a worker from the sources, so tests parse in-process.
 */
const WORKER_SCRIPT = import.meta.url.endsWith('.ts')
  ? null
  : new URL(/* @vite-ignore */ ['.', 'key-file-reader.js'].join('/'), import.meta.url);

/** Throws Cancelled if `signal` is aborted. */
export async function readInThread(
  job: ReadingJob,
  signal: AbortSignal,
  onRead: (bytes: number) => void,
): Promise<ReadFile> {
  if (WORKER_SCRIPT === null) return readKeyFile(job, onRead);
  const worker = new Worker(WORKER_SCRIPT, { workerData: job });
  const cancel = () => void worker.terminate();
  signal.addEventListener('abort', cancel);
  try {
    return await new Promise((resolve, reject) => {
      worker.on('message', (message: ReaderMessage) => {
        if ('file' in message) resolve(message.file);
        else onRead(message.read);
      });
      worker.on('error', reject);
      worker.on('exit', () => reject(failure('Cancelled', keysMessage('readingCancelled'))));
    });
  } finally {
    signal.removeEventListener('abort', cancel);
    await worker.terminate();
  }
}
