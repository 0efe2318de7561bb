// Finds a snapshot in a gzip, zip or tar file. Formats and the snapshot are recognised by content, never by name.
import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable, type Transform } from 'node:stream';
import { constants, crc32, createGunzip, createInflateRaw, gunzipSync } from 'node:zlib';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { orElse } from '#base/or-else.ts';
import { type FileFormat, formatOf, HEAD_BYTES } from '#common/snapshots/formats.ts';
import { type ArchiveFormat, MAX_UNPACKED_GIB } from '#contract/snapshots/info.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { failure } from '../shared/errors.ts';
import { EntryChoice } from './entry-choice.ts';
import { type ForeignFormat, foreignFormat, readAt, writeAt } from './files.ts';
import { zipEntries } from './zip.ts';

const GIB = 1024 ** 3;
const CHUNK_BYTES = 256 * 1024;
/** Inflates a truncated stream as far as possible. The database inside then shows the truncation. */
const ZLIB_OPTIONS = { chunkSize: CHUNK_BYTES, finishFlush: constants.Z_SYNC_FLUSH };
/** Enough of an entry to inflate the head of a gzip file. */
const PEEK_BYTES = 4_096;

type Chunks = AsyncIterable<Buffer>;

export interface UnpackOptions {
  /** Names the archive in errors. */
  path: string;
  /** The database to unpack, if the archive has several. */
  entry?: string | undefined;
  signal: AbortSignal;
  onProgress?: (fraction: number) => void;
  maxBytes?: number;
}

export interface Unpacked {
  format: ArchiveFormat;
  /** The name of the snapshot inside the archive; null for plain gzip. */
  entry: string | null;
  /** The other databases in the archive, and the packed files that could not be examined. */
  otherEntries: string[];
  /** True if the archive ends early or fails its own checksum. The target has what could be read. */
  isDamaged: boolean;
}

/** Throws InvalidArgument for a format that cannot be opened, or if an entry is wanted from a plain file. */
export async function isArchive(
  file: FileHandle,
  { path, entry }: Pick<UnpackOptions, 'path' | 'entry'>,
): Promise<boolean> {
  const format = formatOf(await readAt(file, 0, HEAD_BYTES));
  if (format === 'gz' || format === 'zip' || format === 'tar') return true;
  if (format !== null && format !== 'bolt') throw foreignFormat(path, format);
  if (entry !== undefined) throw noEntries(path);
  return false;
}

/** Writes the archive's snapshot to `target`. Throws InvalidArgument, TooLarge, AbortError, or a write error. */
export async function unpack(
  archive: FileHandle,
  target: FileHandle,
  options: UnpackOptions,
): Promise<Unpacked> {
  return new Unpacker(archive, (await archive.stat()).size, target, options).run();
}

class Unpacker {
  readonly #archive: FileHandle;
  readonly #size: number;
  readonly #target: FileHandle;
  readonly #options: UnpackOptions;
  /** Counts skipped entries too, because they also take time. */
  #inflatedBytes = 0;
  readonly #choice: EntryChoice;
  readonly #unexamined: string[] = [];
  /** Explains an entry that the user may have taken for a snapshot. */
  #foreign: Error | undefined;
  /** Set once the snapshot is found. Later errors of the archive leave a partial result. */
  #found: Omit<Unpacked, 'otherEntries'> | undefined;
  #writeError: unknown;

  constructor(archive: FileHandle, size: number, target: FileHandle, options: UnpackOptions) {
    this.#archive = archive;
    this.#size = size;
    this.#target = target;
    this.#options = options;
    this.#choice = new EntryChoice(options.entry);
  }

  async run(): Promise<Unpacked> {
    const { path, signal } = this.#options;
    try {
      const container = formatOf(await readAt(this.#archive, 0, HEAD_BYTES));
      const packed = this.#read(0, this.#size);
      if (container === 'zip') await this.#fromZip();
      else if (container === 'tar') await this.#fromTar(packed, 'tar');
      else await this.#fromGzip(packed);
    } catch (error) {
      signal.throwIfAborted();
      if (this.#isFatal(error)) throw error;
      if (this.#found === undefined) throw cannotUnpack(path, errorMessage(error));
      this.#found.isDamaged = true;
    }
    this.#choice.requireUnambiguous(path);
    const found = this.#found;
    if (found === undefined) {
      throw (
        this.#foreign ??
        failure('InvalidArgument', snapshotsMessage('noSnapshotInArchive', { path }))
      );
    }
    const others = this.#choice.names.filter((name) => name !== found.entry);
    return { ...found, otherEntries: [...others, ...this.#unexamined] };
  }

  async #fromGzip(packed: Chunks): Promise<void> {
    const inflated = this.#inflate(packed, createGunzip(ZLIB_OPTIONS));
    const { head, chunks } = await peek(inflated, HEAD_BYTES);
    if (formatOf(head) === 'tar') await this.#fromTar(chunks, 'tar.gz');
    else if (this.#options.entry !== undefined) throw noEntries(this.#options.path);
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
        const { name, pax } = entry.header as { name: string; pax?: Record<string, string> | null };
        const sparseName = pax?.['GNU.sparse.name'];
        if (sparseName === undefined)
          await this.#takeIfSnapshot(entry as Chunks, format, name, true);
        else {
          this.#noteForeign(sparseName, 'sparse tar');
          entry.resume();
        }
      }
    } finally {
      source.destroy();
    }
  }

  async #fromZip(): Promise<void> {
    for await (const { name, start, end, method, crc } of zipEntries(this.#archive, this.#size)) {
      if (method === null) {
        this.#unexamined.push(name);
        this.#foreign ??= cannotUnpack(this.#options.path, snapshotsMessage('unsupportedZip'));
      }
      if (method === null || start === end) continue;
      const packed = this.#read(start, end);
      const chunks =
        method === 'stored' ? packed : this.#inflate(packed, createInflateRaw(ZLIB_OPTIONS));
      const before = this.#found;
      let sum = 0;
      const summed = tap(chunks, (chunk) => {
        sum = crc32(chunk, sum);
      });
      const isReadable = await this.#takeIfSnapshot(summed, 'zip', name).then(
        () => true,
        (error: unknown) => {
          if (this.#isFatal(error)) throw error;
          // The later entries are still listed, because the choice may be ambiguous.
          this.#foreign ??= cannotUnpack(this.#options.path, errorMessage(error));
          return false;
        },
      );
      const found = this.#found;
      if (found === undefined || found === before) {
        if (!isReadable) this.#unexamined.push(name);
      } else found.isDamaged = !isReadable || crc !== sum;
    }
  }

  /** `drains` reads the data even if it is not taken. */
  async #takeIfSnapshot(
    source: Chunks,
    format: ArchiveFormat,
    name: string | null,
    drains = false,
  ): Promise<void> {
    const { head, chunks } = await peek(source, PEEK_BYTES);
    const isGzip = formatOf(head) === 'gz';
    const content = isGzip ? formatInGzip(head) : formatOf(head);
    if (content === 'bolt') {
      const entry = name === null ? null : this.#choice.offer(name);
      if (name === null || entry !== null) {
        this.#found = { format, entry, isDamaged: false };
        return this.#write(isGzip ? this.#inflate(chunks, createGunzip(ZLIB_OPTIONS)) : chunks);
      }
    } else if (content !== null) this.#noteForeign(name, content);
    for await (const _ of chunks) if (!drains) return;
  }

  #noteForeign(entry: string | null, format: ForeignFormat): void {
    const { path } = this.#options;
    const isPacked = format !== 'wal' && format !== 'sqlite';
    if (entry !== null && isPacked) this.#unexamined.push(entry);
    const error = foreignFormat(
      entry === null ? path : snapshotsMessage('inArchive', { entry, path }),
      format,
    );
    if (isPacked || this.#foreign === undefined) this.#foreign = error;
  }

  /** Replaces the content of the target. */
  async #write(chunks: Chunks): Promise<void> {
    const fail = (error: unknown): never => {
      this.#writeError = error;
      throw error;
    };
    await this.#target.truncate(0).catch(fail);
    let size = 0;
    for await (const chunk of chunks) {
      await writeAt(this.#target, chunk, size).catch(fail);
      size += chunk.length;
    }
  }

  /** Any other error is damage in the archive. */
  #isFatal(error: unknown): boolean {
    return (
      this.#options.signal.aborted || error instanceof CodedError || error === this.#writeError
    );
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

async function* tap(chunks: Chunks, onChunk: (chunk: Buffer) => void): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    onChunk(chunk);
    yield chunk;
  }
}

function cannotUnpack(path: string, cause: Text): Error {
  return failure(
    'InvalidArgument',
    snapshotsMessage('cannotUnpack', { path, cause }),
    snapshotsMessage('unpackHint'),
  );
}

function noEntries(path: string): Error {
  return failure('InvalidArgument', snapshotsMessage('noEntries', { path }));
}

function formatInGzip(head: Buffer): FileFormat | null {
  return orElse(() => formatOf(gunzipSync(head.subarray(0, PEEK_BYTES), ZLIB_OPTIONS)), 'gz');
}
