// Finds a snapshot in a gzip, zip or tar file. Formats and the snapshot are recognised by content, never by name.
import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable, type Transform } from 'node:stream';
import { constants, crc32, createGunzip, createInflateRaw } from 'node:zlib';
import { CodedError, errorMessage } from '../../base/errors.ts';
import type { Text } from '../../base/message.ts';
import { type ArchiveFormat, MAX_UNPACKED_GIB } from '../../contract/snapshots/info.ts';
import { snapshotsMessage } from '../../messages/snapshots.ts';
import { failure } from '../shared/errors.ts';
import { isBolt, MAGIC_END, readAt } from './files.ts';
import { zipEntries } from './zip.ts';

const GIB = 1024 ** 3;
const CHUNK_BYTES = 256 * 1024;
/** Inflates a truncated stream as far as possible. The database inside then shows the truncation. */
const ZLIB_OPTIONS = { chunkSize: CHUNK_BYTES, finishFlush: constants.Z_SYNC_FLUSH };
const TAR_HEADER_BYTES = 512;

type Chunks = AsyncIterable<Buffer>;

export interface UnpackOptions {
  /** Names the archive in errors. */
  path: string;
  signal: AbortSignal;
  onProgress?: (fraction: number) => void;
  maxBytes?: number;
}

export interface Unpacked {
  format: ArchiveFormat;
  /** The name of the snapshot inside the archive; null for plain gzip. */
  entry: string | null;
  /** True if the archive ends early or fails its own checksum. The target has what could be read. */
  isDamaged: boolean;
}

export async function isArchive(file: FileHandle): Promise<boolean> {
  return containerOf(await readAt(file, 0, TAR_HEADER_BYTES)) !== null;
}

/** Writes the archive's first snapshot to `target`. Throws InvalidArgument, TooLarge, AbortError, or a write error. */
export async function unpack(
  archive: FileHandle,
  target: FileHandle,
  options: UnpackOptions,
): Promise<Unpacked> {
  return new Unpacker(archive, (await archive.stat()).size, target, options).run();
}

function containerOf(head: Buffer): 'gz' | 'zip' | 'tar' | null {
  if (isBolt(head)) return null;
  if (head[0] === 0x1f && head[1] === 0x8b) return 'gz';
  if (head.toString('latin1', 0, 4) === 'PK\x03\x04') return 'zip';
  return head.toString('latin1', 257, 262) === 'ustar' ? 'tar' : null;
}

class Unpacker {
  readonly #archive: FileHandle;
  readonly #size: number;
  readonly #target: FileHandle;
  readonly #options: UnpackOptions;
  /** Counts skipped entries too, because they also take time. */
  #inflatedBytes = 0;
  #crc = 0;
  /** Set once the snapshot is found. Later errors of the archive leave a partial result. */
  #found: Unpacked | undefined;
  #writeError: unknown;

  constructor(archive: FileHandle, size: number, target: FileHandle, options: UnpackOptions) {
    this.#archive = archive;
    this.#size = size;
    this.#target = target;
    this.#options = options;
  }

  async run(): Promise<Unpacked> {
    const { path, signal } = this.#options;
    try {
      const container = containerOf(await readAt(this.#archive, 0, TAR_HEADER_BYTES));
      const packed = this.#read(0, this.#size);
      if (container === 'zip') await this.#fromZip();
      else if (container === 'tar') await this.#fromTar(packed, 'tar');
      else await this.#fromGzip(packed);
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof CodedError || error === this.#writeError) throw error;
      if (this.#found === undefined) throw cannotUnpack(path, errorMessage(error));
      this.#found.isDamaged = true;
    }
    if (this.#found !== undefined) return this.#found;
    throw failure('InvalidArgument', snapshotsMessage('noSnapshotInArchive', { path }));
  }

  async #fromGzip(packed: Chunks): Promise<void> {
    const inflated = this.#inflate(packed, createGunzip(ZLIB_OPTIONS));
    const { head, chunks } = await peek(inflated, TAR_HEADER_BYTES);
    if (containerOf(head) === 'tar') await this.#fromTar(chunks, 'tar.gz');
    else await this.#takeIfSnapshot(chunks, 'gz', null);
  }

  /** Reads to the end, because gzip's checksum comes last. */
  async #fromTar(chunks: Chunks, format: ArchiveFormat): Promise<void> {
    const entries = (await import('tar-stream')).extract();
    const source = Readable.from(chunks, { objectMode: false });
    source.once('error', (error) => entries.destroy(error));
    source.pipe(entries as unknown as Transform);
    try {
      for await (const entry of entries) {
        await this.#takeIfSnapshot(entry as Chunks, format, entry.header.name, true);
      }
    } finally {
      source.destroy();
    }
  }

  async #fromZip(): Promise<void> {
    let hasUnreadable = false;
    for await (const { name, start, end, method, crc } of zipEntries(this.#archive, this.#size)) {
      hasUnreadable ||= method === null;
      if (method === null || start === end) continue;
      const packed = this.#read(start, end);
      const chunks =
        method === 'stored' ? packed : this.#inflate(packed, createInflateRaw(ZLIB_OPTIONS));
      await this.#takeIfSnapshot(chunks, 'zip', name);
      if (this.#found === undefined) continue;
      this.#found.isDamaged = crc !== this.#crc;
      return;
    }
    if (hasUnreadable) throw cannotUnpack(this.#options.path, snapshotsMessage('unsupportedZip'));
  }

  /** `drains` reads the data even if it is not taken. */
  async #takeIfSnapshot(
    source: Chunks,
    format: ArchiveFormat,
    entry: string | null,
    drains = false,
  ): Promise<void> {
    const { head, chunks } = await peek(source, MAGIC_END);
    const isTaken = this.#found === undefined && isBolt(head);
    if (isTaken) this.#found = { format, entry, isDamaged: false };
    for await (const chunk of chunks) {
      if (!isTaken && !drains) return;
      if (!isTaken) continue;
      if (format === 'zip') this.#crc = crc32(chunk, this.#crc);
      await this.#target.writeFile(chunk).catch((error: unknown) => {
        this.#writeError = error;
        throw error;
      });
    }
  }

  async *#read(start: number, end: number): AsyncGenerator<Buffer> {
    for (let at = start; at < Math.min(end, this.#size); at += CHUNK_BYTES) {
      this.#options.signal.throwIfAborted();
      this.#options.onProgress?.(at / this.#size);
      yield await readAt(this.#archive, at, Math.min(CHUNK_BYTES, end - at));
    }
  }

  async *#inflate(packed: Chunks, inflater: Transform): AsyncGenerator<Buffer> {
    const { path, signal, maxBytes = MAX_UNPACKED_GIB * GIB } = this.#options;
    // The iteration below receives any error.
    pipeline(Readable.from(packed, { objectMode: false }), inflater, () => {});
    for await (const chunk of inflater as Chunks) {
      signal.throwIfAborted();
      this.#inflatedBytes += chunk.length;
      if (this.#inflatedBytes > maxBytes) {
        const message = snapshotsMessage('unpackedTooLarge', { path, max: maxBytes / GIB });
        throw failure('TooLarge', message, snapshotsMessage('unpackHint'));
      }
      yield chunk;
    }
  }
}

/** Returns at least the first `bytes`, if there are as many, and all chunks including those. */
async function peek(source: Chunks, bytes: number): Promise<{ head: Buffer; chunks: Chunks }> {
  const iterator = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < bytes) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    try {
      yield head;
      if (head.length >= bytes) yield* { [Symbol.asyncIterator]: () => iterator };
    } finally {
      await iterator.return?.();
    }
  }
  return { head, chunks: chunks() };
}

function cannotUnpack(path: string, cause: Text): Error {
  return failure(
    'InvalidArgument',
    snapshotsMessage('cannotUnpack', { path, cause }),
    snapshotsMessage('unpackHint'),
  );
}
