import { randomUUID } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import { MAX_UNPACKED_GIB } from '#contract/snapshots/info.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { failure } from '../shared/errors.ts';
import { explainFullDisk } from './files.ts';

/** A further upload discards the oldest one. */
const MAX_UPLOADS = 4;

/** Receives the files that a browser sends in chunks, into temporary files without names. */
export class Uploads {
  readonly #files = new Map<string, { file: FileHandle; bytes: number }>();

  /** Returns the upload's id. It is discarded when `sessionEnded` is aborted. Throws NotFound, TooLarge, NoSpace. */
  async append(given: string | undefined, bytes: Uint8Array, sessionEnded?: AbortSignal) {
    const id = given ?? (await this.#start(sessionEnded));
    const upload = this.#get(id);
    try {
      upload.bytes += bytes.length;
      if (upload.bytes > MAX_UNPACKED_GIB * 1024 ** 3) {
        throw failure('TooLarge', snapshotsMessage('uploadTooLarge', { max: MAX_UNPACKED_GIB }));
      }
      await upload.file.writeFile(bytes);
      return id;
    } catch (error) {
      await this.discard(id);
      throw explainFullDisk(error, 'snapshot');
    }
  }

  /** Hands the file to the caller, who closes it. Throws NotFound. */
  take(id: string): FileHandle {
    const { file } = this.#get(id);
    this.#files.delete(id);
    return file;
  }

  async discard(id: string): Promise<void> {
    if (this.#files.has(id)) await this.take(id).close();
  }

  async close(): Promise<void> {
    for (const id of [...this.#files.keys()]) await this.discard(id);
  }

  async #start(sessionEnded: AbortSignal | undefined): Promise<string> {
    const id = randomUUID();
    this.#files.set(id, { file: await temporaryFile(), bytes: 0 });
    sessionEnded?.addEventListener('abort', () => void this.discard(id), { once: true });
    const [oldest = id] = this.#files.keys();
    if (this.#files.size > MAX_UPLOADS) await this.discard(oldest);
    return id;
  }

  #get(id: string): { file: FileHandle; bytes: number } {
    const upload = this.#files.get(id);
    if (upload === undefined) throw failure('NotFound', snapshotsMessage('noUpload'));
    return upload;
  }
}
