// The worker thread that reports whether a file matches its trailing SHA-256.
import { createHash } from 'node:crypto';
import { readSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';

export interface ChecksumJob {
  fd: number;
  /** The offset at which the data ends and its digest starts. */
  end: number;
}

const { fd, end } = workerData as ChecksumJob;
const block = Buffer.alloc(256 * 1024);
const read = (at: number, length: number) => block.subarray(0, readSync(fd, block, 0, length, at));

const hash = createHash('sha256');
for (let at = 0; at < end; at += block.length) {
  hash.update(read(at, Math.min(block.length, end - at)));
}
const digest = hash.digest();
parentPort?.postMessage(digest.equals(read(end, digest.length)));
