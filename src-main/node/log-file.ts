import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import { rotateLog } from '#base/fs/log-rotation.ts';
import { retryWhileHeldSync } from '#base/held-file.ts';

/** The size at which a log file is rotated, and the number of old files to keep. */
export const LOG_FILE_BYTES = 8 * 1024 * 1024;
export const LOG_FILES_KEPT = 3;

/**
 * A pino destination that writes complete lines to a file and rotates it: `x.log`, `x.log.1` (newest) to `x.log.3`. It is
 * synchronous, so that the last line before a crash is written. A full disk loses log lines but does not stop the node.
 */
export class RotatingLogFile {
  readonly #path: string;
  readonly #maxBytes: number;
  readonly #kept: number;
  #fd: number;
  /** Bytes in the current file. */
  #size: number;

  constructor(path: string, maxBytes = LOG_FILE_BYTES, kept = LOG_FILES_KEPT) {
    this.#path = path;
    this.#kept = kept;
    this.#fd = openSync(path, 'a');
    const stat = fstatSync(this.#fd);
    this.#size = stat.size;
    // A device or a pipe, such as /dev/null, must never be renamed.
    this.#maxBytes = stat.isFile() ? maxBytes : Number.POSITIVE_INFINITY;
  }

  write(line: string): void {
    try {
      if (this.#size > 0 && this.#size + line.length > this.#maxBytes) this.#rotate();
      this.#size += writeSync(this.#fd, line);
    } catch {
      // There is no other place to report this.
    }
  }

  close(): void {
    closeSync(this.#fd);
  }

  #rotate(): void {
    closeSync(this.#fd);
    try {
      retryWhileHeldSync(() => rotateLog(this.#path, this.#kept));
    } catch {
      // The file keeps growing, and the next write retries the rotation.
    }
    this.#fd = openSync(this.#path, 'a');
    this.#size = fstatSync(this.#fd).size;
  }
}
