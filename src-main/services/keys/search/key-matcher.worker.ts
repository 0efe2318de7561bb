// The worker thread that matches one regular expression against pages of texts.
import { parentPort, workerData } from 'node:worker_threads';
import { firstMatch, type Needle } from './first-match.ts';

/** The concatenated texts of a page, and the length of each. */
export interface PackedTexts {
  bytes: Uint8Array;
  lengths: Uint32Array;
}

const { pattern, isLatin1 } = workerData as Needle;

parentPort?.on('message', ({ bytes, lengths }: PackedTexts) => {
  let end = 0;
  const matches = Array.from(lengths, (length) => {
    end += length;
    return firstMatch(pattern, bytes.subarray(end - length, end), isLatin1);
  });
  parentPort?.postMessage(matches);
});
parentPort?.postMessage('ready');
