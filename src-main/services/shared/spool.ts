import { type FileHandle, statfs } from 'node:fs/promises';
import { temporaryFile, temporaryFolder } from '#base/fs/temporary-file.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure } from './errors.ts';

const MIB = 1024 * 1024;
const READ_BYTES = MIB;

/** Buffers a byte stream on disk, so that the writer and the reader can run at different speeds. */
export class Spool {
  readonly file: FileHandle;
  readonly #folder: string;
  #size = 0;
  #end: { error?: unknown } | null = null;
  #wake = () => {};

  private constructor(file: FileHandle, folder: string) {
    this.file = file;
    this.#folder = folder;
  }

  static async open(folder = temporaryFolder()): Promise<Spool> {
    return new Spool(await temporaryFile(folder), folder);
  }

  /** Throws FailedPrecondition if the disk does not have this much free space. */
  async expect(bytes: number): Promise<void> {
    const { bavail, blocks, bsize } = await statfs(this.#folder);
    const freeBytes = bavail * bsize;
    // Some file systems, such as ramfs, report no size.
    if (blocks > 0 && freeBytes < bytes) throw this.#diskFull(bytes, freeBytes);
  }

  async write(...parts: Uint8Array[]): Promise<void> {
    let rest = parts;
    let length = parts.reduce((sum, part) => sum + part.length, 0);
    while (length > 0) {
      const { bytesWritten } = await this.#write(rest, length);
      this.#size += bytesWritten;
      length -= bytesWritten;
      if (length > 0) rest = [Buffer.concat(rest).subarray(bytesWritten)];
    }
    this.#wake();
  }

  /** Ends the input, with an error if it was interrupted. */
  end(error?: unknown): void {
    this.#end ??= error === undefined ? {} : { error };
    this.#wake();
  }

  /** Reads from the start until the writer ends. Throws the writer's error. */
  async *read(): AsyncGenerator<Buffer> {
    for (let at = 0; ;) {
      if (this.#end?.error !== undefined) throw this.#end.error;
      if (at < this.#size) {
        const bytes = await this.readAt(at, Math.min(READ_BYTES, this.#size - at));
        at += bytes.length;
        yield bytes;
      } else if (this.#end !== null) return;
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  /** Returns up to `length` bytes that were written earlier. */
  async readAt(at: number, length: number): Promise<Buffer> {
    const { bytesRead, buffer } = await this.file.read(
      Buffer.allocUnsafeSlow(length),
      0,
      length,
      at,
    );
    return buffer.subarray(0, bytesRead);
  }

  close(): Promise<void> {
    return this.file.close();
  }

  async #write(parts: Uint8Array[], length: number): Promise<{ bytesWritten: number }> {
    try {
      return await this.file.writev(parts, this.#size);
    } catch (error) {
      const isFull = error instanceof Error && 'code' in error && error.code === 'ENOSPC';
      throw isFull ? this.#diskFull(length, 0) : error;
    }
  }

  #diskFull(bytes: number, freeBytes: number): Error {
    const [needed, free] = [Math.ceil(bytes / MIB), Math.floor(freeBytes / MIB)];
    return failure(
      'FailedPrecondition',
      clustersMessage('diskFull', { folder: this.#folder, needed: needed, free }),
      clustersMessage('diskFullHint'),
    );
  }
}
