import { copyFile, readFile, rename } from 'node:fs/promises';
import type { z } from 'zod';
import { errorMessage, systemErrorCode } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { rotateLog } from '#base/fs/log-rotation.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import type { Logger } from '#base/logger.ts';
import { orElse } from '#base/or-else.ts';
import { Sequencer } from '#base/sequencer.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { ownerHint } from '#supervisor/owner-hint.ts';
import { failure } from './errors.ts';

/**
 * A small JSON file in the data folder. An invalid file is renamed with a warning, so that the app can start and the
 * content is not lost.
 */
export class JsonFile<T> {
  readonly path: string;
  readonly #schema: z.ZodType<T>;
  readonly #logger: Logger;
  /** Serializes writes, so that the last one wins. */
  readonly #queue = new Sequencer();

  constructor(path: string, schema: z.ZodType<T>, logger: Logger) {
    this.path = path;
    this.#schema = schema;
    this.#logger = logger;
  }

  /**
   * Returns null if the file is missing or invalid. With `onInvalid`, an invalid file is copied instead of renamed, so
   * it cannot be mistaken for a missing one until the caller replaces it. Throws DataDir if it cannot be read.
   */
  async read(onInvalid?: () => void): Promise<T | null> {
    const text = await this.#readText();
    if (text === null) return null;
    try {
      return this.#schema.parse(JSON.parse(text));
    } catch (error) {
      const aside = `${this.path}.broken`;
      const fields = { file: this.path, aside, error: errorMessage(error) };
      this.#logger.warn(onInvalid ? 'copied an invalid file' : 'renamed an invalid file', fields);
      // An earlier invalid file may be the only copy of the user's settings.
      rotateLog(aside, Number.POSITIVE_INFINITY);
      const preserve = onInvalid ? copyFile : rename;
      await retryWhileHeld(() => preserve(this.path, aside));
      onInvalid?.();
      return null;
    }
  }

  /** Like `read`, but leaves an invalid file in place, for a caller that does not hold the data folder. */
  async peek(): Promise<T | null | 'invalid'> {
    const text = await this.#readText();
    return text === null ? null : orElse(() => this.#schema.parse(JSON.parse(text)), 'invalid');
  }

  async #readText(): Promise<string | null> {
    try {
      return await readFile(this.path, 'utf8');
    } catch (error) {
      if (systemErrorCode(error) === 'ENOENT') return null;
      throw failure(
        'DataDir',
        clustersMessage('cannotRead', { path: this.path, cause: errorMessage(error) }),
        ownerHint(this.path, error),
      );
    }
  }

  /** Throws DataDir. */
  write(value: T): Promise<void> {
    return this.#queue.take(async () => {
      try {
        await writeFileAtomic(this.path, `${JSON.stringify(value, null, 2)}\n`);
      } catch (error) {
        throw failure(
          'DataDir',
          clustersMessage('cannotWrite', { path: this.path, cause: errorMessage(error) }),
          ownerHint(this.path, error),
        );
      }
    });
  }
}
