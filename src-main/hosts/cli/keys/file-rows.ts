/** Reads a file of keys as the first side of `keys diff`. */
import { createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { startsWith } from '#base/bytes.ts';
import type { CompareRows } from '#contract/compare/compare.ts';
import type { Scan } from '#services/compare/merge.ts';
import { readInThread } from '#services/keys/files/file-reader.ts';
import { readSorted } from '#services/keys/files/staged-entries.ts';
import type { Output } from '../output/output.ts';
import { inTemporaryFolder } from '../target/own-connection.ts';
import { countKeys } from './bulk/operation.ts';
import { type FileFlags, invalidFile, reportReading, unreadable } from './file-report.ts';

type FileScan = Scan<CompareRows['rows'][number]>;

/** Parses a file, or standard input for "-", and runs `work` on its keys with the prefix. Throws if it has errors. */
export function withFileRows<T>(
  { file, prefix, format, encoding }: FileFlags & { file: string; prefix: Uint8Array },
  output: Output,
  work: (scan: FileScan) => Promise<T>,
): Promise<T> {
  return inTemporaryFolder(async (folder) => {
    const [from, to] = [join(folder, 'file'), join(folder, 'keys')];
    // The parser reads its input several times, which a pipe does not allow.
    const input =
      file === '-' ? process.stdin : (await open(file).catch(unreadable)).createReadStream();
    await pipeline(input, createWriteStream(from, { mode: 0o600 })).catch(unreadable);
    const job = {
      from,
      to,
      fileName: file,
      format: format ?? null,
      encoding,
      prefix: new Uint8Array(),
    };
    const read = await readInThread(job, new AbortController().signal, () => {});
    reportReading(read, 'compared', output);
    if (read.faultCount > 0) throw invalidFile(read, 'nothing was compared; correct the file');
    let outside = 0;
    async function* pages(): FileScan['pages'] {
      let remaining = read.count;
      for await (const entries of readSorted(to)) {
        const rows = entries
          .filter(({ key }) => startsWith(key, prefix))
          .map(({ key, value, modRevision, isLeased = false }) => ({
            key,
            value,
            modRevision,
            isLeased,
          }));
        outside += entries.length - rows.length;
        yield { rows, remaining };
        remaining -= entries.length;
      }
    }
    const result = await work({ prefix, pages: pages() });
    if (outside > 0) output.err(`Skipped ${countKeys(outside)} of the file outside the prefix.\n`);
    return result;
  });
}
