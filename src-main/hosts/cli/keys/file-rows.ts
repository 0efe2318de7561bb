/** Reads a file of keys as the first side of `keys diff`. */
import { createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { startsWith } from '#base/bytes.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { Scan } from '#services/compare/merge.ts';
import { findMismatch } from '#services/keys/bulk/file-match.ts';
import type { FileEntry } from '#services/keys/files/entry.ts';
import { readInThread } from '#services/keys/files/file-reader.ts';
import { readSorted } from '#services/keys/files/staged-entries.ts';
import type { Output } from '../output/output.ts';
import { inTemporaryFolder } from '../target/own-connection.ts';
import { noticesOf } from './bulk/plan-report.ts';
import type { EscapeOptions } from './escaping.ts';
import { type FileFlags, invalidFile, reportReading, unreadable } from './file-report.ts';
import { mismatchError } from './matched-prefix.ts';

type FileScan = Scan<FileEntry>;

/**
 * Parses a file, or standard input for "-", while `work` connects. Its `scanFile` returns the keys with the prefix, and
 * throws if `keys import --delete` would refuse the file.
 */
export function withFileRows<T>(
  flags: FileFlags & EscapeOptions & { file: string; prefix: Uint8Array },
  output: Output,
  work: (scanFile: () => Promise<FileScan>) => Promise<T>,
): Promise<T> {
  const { file, prefix, format, encoding } = flags;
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
    const unneeded = new AbortController();
    const reading = readInThread(job, unneeded.signal, () => {});
    const settled = Promise.allSettled([reading]);
    let outside = 0;
    async function* pages(count: number): FileScan['pages'] {
      let remaining = count;
      for await (const entries of readSorted(to)) {
        const rows = entries.filter(({ key }) => startsWith(key, prefix));
        outside += entries.length - rows.length;
        yield { rows, remaining };
        remaining -= entries.length;
      }
    }
    async function scanFile(): Promise<FileScan> {
      const read = { ...(await reading), name: file };
      reportReading(read, 'compared', output);
      if (read.faultCount > 0) throw invalidFile(read, 'nothing was compared; correct the file');
      const mismatch = await findMismatch({ ...read, path: to }, prefix);
      if (mismatch) throw mismatchError(mismatch, prefix, flags);
      return { prefix, pages: pages(read.count) };
    }
    const result = await work(scanFile).finally(() => {
      unneeded.abort();
      return settled;
    });
    output.err(noticesOf('import', { ...NO_COUNTS, outside }));
    return result;
  });
}
