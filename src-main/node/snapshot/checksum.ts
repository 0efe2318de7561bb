import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export const DIGEST_BYTES = 32;

/** Source text, so that the bundle needs no second entry point. */
const WORKER = `
const { parentPort, workerData: { fd, end } } = require('node:worker_threads');
const { readSync } = require('node:fs');
const hash = require('node:crypto').createHash('sha256');
const block = Buffer.alloc(256 * 1024);
const read = (at, length) => block.subarray(0, readSync(fd, block, 0, length, at));
for (let at = 0; at < end; at += block.length) hash.update(read(at, Math.min(block.length, end - at)));
parentPort.postMessage(hash.digest().equals(read(end, ${DIGEST_BYTES})));
`;

/** Compares the file with its trailing SHA-256, on another thread. An unreadable file does not match. */
export async function matchesChecksum(fd: number, fileBytes: number): Promise<boolean> {
  const worker = new Worker(WORKER, {
    eval: true,
    workerData: { fd, end: fileBytes - DIGEST_BYTES },
  });
  const [matches] = await once(worker, 'message').catch(() => [false]);
  return matches === true;
}
