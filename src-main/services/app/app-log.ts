import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rotateIfLarger } from '#base/fs/log-rotation.ts';
import type { Logger } from '#base/logger.ts';
import { orElse } from '#base/or-else.ts';

const FILE = 'app.log';
const MAX_BYTES = 1024 * 1024;
const KEEP = 2;

type Level = keyof Logger;

/** Writes the app's log to its data folder as well as to the host's logger, because only the file survives a crash. */
export class AppLog implements Logger {
  readonly #file: string;
  readonly #host: Logger;

  private constructor(file: string, host: Logger) {
    this.#file = file;
    this.#host = host;
  }

  /** Only the holder of the data folder's lock rotates the file. */
  static async open(dataDir: string, host: Logger, isShared = false): Promise<AppLog> {
    const file = join(dataDir, FILE);
    try {
      if (!isShared) await rotateIfLarger(file, MAX_BYTES, KEEP);
    } catch (error) {
      host.warn('cannot rotate the app log', { error: String(error) });
    }
    return new AppLog(file, host);
  }

  debug(message: string, fields?: Record<string, unknown>): void {
    this.#host.debug(message, fields);
  }

  info(message: string, fields?: Record<string, unknown>): void {
    this.#log('info', message, fields);
  }

  warn(message: string, fields?: Record<string, unknown>): void {
    this.#log('warn', message, fields);
  }

  error(message: string, fields?: Record<string, unknown>): void {
    this.#log('error', message, fields);
  }

  /** Returns the most recent lines, oldest first. */
  lines(limit: number): string[] {
    return orElse(() => readFileSync(this.#file, 'utf8').trimEnd().split('\n').slice(-limit), []);
  }

  #log(level: Level, message: string, fields: Record<string, unknown> | undefined): void {
    this.#host[level](message, fields);
    const line = { time: new Date().toISOString(), level, msg: message, ...fields };
    try {
      // The write is synchronous because the last lines before a crash matter most, and there are few lines.
      appendFileSync(this.#file, `${JSON.stringify(line)}\n`, { mode: 0o600 });
    } catch {
      // A full disk must not crash the app. The host has already logged the line.
    }
  }
}
