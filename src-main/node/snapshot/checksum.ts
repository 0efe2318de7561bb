import { once } from 'node:events';
import { startWorker } from '#base/worker.ts';
import type { ChecksumJob } from './checksum.worker.ts';

export const DIGEST_BYTES = 32;

const WORKER_SCRIPT = new URL('./checksum.worker.ts', import.meta.url);

/** Compares the file with its trailing SHA-256, on another thread. An unreadable file does not match. */
export async function matchesChecksum(fd: number, fileBytes: number): Promise<boolean> {
  const workerData: ChecksumJob = { fd, end: fileBytes - DIGEST_BYTES };
  const worker = startWorker(WORKER_SCRIPT, { workerData });
  const [matches] = await once(worker, 'message').catch(() => [false]);
  return matches === true;
}
