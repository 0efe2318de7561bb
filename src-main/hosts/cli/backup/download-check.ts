import type { FileHandle } from 'node:fs/promises';
import type { Worker } from 'node:worker_threads';
import { errorMessage } from '#base/errors.ts';
import type { CheckedSnapshot, DownloadState } from '#base/snapshot-reports.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { startWorker } from '#base/worker.ts';
import { failure } from '#remote/failure.ts';
import { nullIfDamaged, readerExited, unwrapReport } from '#services/snapshots/check.ts';
import { verifyLength } from '#services/snapshots/checksum.ts';
import { openFile } from '#services/snapshots/files.ts';
import type { DownloadReport } from './download-check.worker.ts';

const WORKER_SCRIPT = new URL('./download-check.worker.ts', import.meta.url);

/**
 * Verifies a snapshot file as `checkSnapshotFile` does, but starts while the file is being written. Only the pages have
 * to wait for the end, because the root of the tree can be anywhere in the file.
 */
export class DownloadCheck {
  readonly #file: FileHandle;
  readonly #path: string;
  readonly #worker: Worker;
  readonly #report: Promise<DownloadReport | string>;

  private constructor(file: FileHandle, path: string) {
    this.#file = file;
    this.#path = path;
    const worker = startWorker(WORKER_SCRIPT, { workerData: file.fd });
    this.#worker = worker;
    this.#report = new Promise((resolve) => {
      worker.once('message', resolve);
      worker.on('error', (error) => resolve(errorMessage(error)));
      worker.once('exit', (code) => resolve(String(code)));
    });
  }

  /** The file must exist, and may only be appended to. The caller must `close` the check. */
  static async start(path: string): Promise<DownloadCheck> {
    return new DownloadCheck(await openFile(path), path);
  }

  /** Call it after each write. */
  advance(): void {
    this.#send('grown');
  }

  /**
   * Call it after the last write. `contents` is null if the member's database is damaged. Throws Unavailable if the
   * file does not match its checksum, or cannot be read.
   */
  async finish(
    signal?: AbortSignal,
  ): Promise<{ sha256: string; contents: CheckedSnapshot | null }> {
    this.#send('complete');
    const report = await (signal ? untilAborted(this.#report, signal) : this.#report);
    if (typeof report === 'string') throw readerExited(this.#path, report);
    if (report === null) {
      const message = 'the snapshot is corrupt: its checksum does not match';
      throw failure('Unavailable', message, 'try again');
    }
    const contents = await verifyLength(this.#file, this.#path)
      .then(() => unwrapReport<'checked'>(report.pages, this.#path).snapshot)
      .catch(nullIfDamaged);
    return { sha256: report.sha256, contents };
  }

  async close(): Promise<void> {
    // The descriptor could be reused while the thread still reads from it.
    await this.#worker.terminate();
    await this.#file.close();
  }

  #send(state: DownloadState): void {
    this.#worker.postMessage(state);
  }
}
