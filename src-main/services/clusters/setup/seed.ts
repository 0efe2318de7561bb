/** Reads the seed of a cluster with the app's importer, or recognises it as a snapshot. */
import { type FileHandle, open } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { hasCode } from '#base/errors.ts';
import { writtenLease } from '#common/leases/written-lease.ts';
import { formatOf, HEAD_BYTES } from '#common/snapshots/formats.ts';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '#contract/keys/file-formats.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { failuresMessage } from '#messages/failures.ts';
import { loadDecoder } from '../../keys/files/decoder.ts';
import { questionText } from '../../keys/files/detect/question-text.ts';
import { readKeyFile } from '../../keys/files/read-file.ts';
import { readStaged } from '../../keys/files/staged-entries.ts';
import { failure } from '../../shared/errors.ts';
import { verifyChecksum } from '../../snapshots/checksum.ts';
import { openFile, readAt, unusable } from '../../snapshots/files.ts';
import { isArchive, unpack } from '../../snapshots/unpack.ts';

export interface Seed {
  /** The path of a snapshot for the nodes to restore. */
  snapshot?: string;
  /** The keys to write once the nodes serve. */
  pages?: AsyncIterable<Pair[]> | Iterable<Pair[]>;
  /** How a file of keys was read. */
  file?: ImportedFile;
}

interface SeedOptions {
  seedFormat?: string | undefined;
  seedEncoding?: string | undefined;
  /** The database to use, if the file is an archive with several. */
  entry?: string | undefined;
}

interface Pair {
  key: Buffer;
  value: Buffer;
}

/** Validates the complete file, and writes intermediate files to `folder`. Throws NotFound, InvalidArgument. */
export async function prepareSeed(
  seed: string | Readonly<Record<string, string | Uint8Array>>,
  { seedFormat: formatName, seedEncoding, entry }: SeedOptions,
  folder: string,
): Promise<Seed> {
  if (typeof seed !== 'string') {
    const pairs = Object.entries(seed).map(([key, value]) => ({
      key: Buffer.from(key),
      value: Buffer.from(value),
    }));
    return { pages: [pairs] };
  }
  const path = resolve(seed);
  const format = IMPORT_FORMATS.find((one) => one === formatName) ?? null;
  if (format === null && formatName !== undefined) {
    throw failure(
      'InvalidArgument',
      failuresMessage('seedFormatUnknown', { name: formatName }),
      failuresMessage('seedFormatHint', { formats: IMPORT_FORMATS.join(', ') }),
    );
  }
  const encoding = IMPORT_ENCODINGS.find((one) => one === seedEncoding);
  if (encoding === undefined && seedEncoding !== undefined) {
    const names = { name: seedEncoding, encodings: IMPORT_ENCODINGS.join(', ') };
    throw failure('InvalidArgument', failuresMessage('seedEncodingUnknown', names));
  }
  const given = await openFile(path);
  const snapshot = await snapshotIn(given, { path, entry }, folder).finally(() => given.close());
  if (snapshot !== undefined) return { snapshot };

  const staged = join(folder, 'seed.jsonl');
  const job = {
    from: path,
    fileName: path,
    to: staged,
    format,
    encoding,
    prefix: new Uint8Array(),
  };
  const Decoder = await loadDecoder(encoding);
  const { faults, faultCount: _, count: __, ...file } = readKeyFile(job, () => {}, Decoder);
  const { question } = file;
  if (question !== undefined) {
    const readings = questionText(question, '--seed-');
    throw failure(
      'InvalidArgument',
      failuresMessage('seedAmbiguous', { path }),
      failuresMessage('seedReadingsHint', { readings }),
    );
  }
  for (const { line, message } of faults) {
    const cause = message.replace('(--format)', '(--seed-format)');
    throw failure(
      'InvalidArgument',
      failuresMessage('seedInvalid', { path, line, cause }),
      failuresMessage(file.needsEncoding ? 'seedEncodingHint' : 'seedInvalidHint'),
    );
  }
  return { pages: pagesOf(staged), file };
}

/** Returns the path of the snapshot that the file is or contains, or undefined for a file of keys. */
async function snapshotIn(
  file: FileHandle,
  { path, entry }: { path: string; entry: string | undefined },
  folder: string,
): Promise<string | undefined> {
  const format = formatOf(await readAt(file, 0, HEAD_BYTES));
  if (format === 'bolt') return path;
  if (!(await isArchive(file, { path, entry }))) return undefined;
  const unpacked = join(folder, 'seed.db');
  const target = await open(unpacked, 'wx+');
  try {
    const { isDamaged } = await unpack(file, target, {
      path,
      entry,
      signal: new AbortController().signal,
    });
    if (isDamaged && !(await verifyChecksum(target, path))) throw unusable('damaged', path);
    return unpacked;
  } catch (error) {
    // An archive without a snapshot may be a compressed file of keys.
    const isEmpty = (await target.stat()).size === 0;
    if (isEmpty && hasCode(error, 'InvalidArgument')) return undefined;
    throw error;
  } finally {
    await target.close();
  }
}

async function* pagesOf(staged: string): AsyncIterable<Pair[]> {
  for await (const { entries } of readStaged(staged)) {
    // A new cluster has neither leases nor keys.
    const kept = entries.filter(({ isLeased: hadLease = false }) => {
      return !writtenLease({ hadLease, liveLease: null, currentLease: null }).needsConsent;
    });
    if (kept.length > 0) yield kept.map(({ key, value }) => ({ key, value }));
  }
}
