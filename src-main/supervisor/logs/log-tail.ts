import { createReadStream } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { systemErrorCode } from '#base/errors.ts';
import type { LogLine } from '#contract/logs/logs.ts';
import { parseLogLine } from './log-line.ts';
import { type LogQuery, LogRing, type LogRingLimits } from './log-ring.ts';

/** Polling costs more than file watching, but works on every file system. */
const POLL_MS = 200;
/** The interval without listeners. It keeps the backlog small for the next listener. */
const IDLE_POLL_MS = 10_000;
/** How much of an existing log is read at first. */
const MAX_HISTORY_BYTES = 512 * 1024;
const READ_BYTES = 64 * 1024;
/** A longer line is cut into pieces of this size. */
const MAX_LINE_BYTES = 256 * 1024;
const NEWLINE = 0x0a;

export interface LogTailOptions {
  file: string;
  node: string;
  limits?: LogRingLimits;
  clock?: Clock;
  pollMs?: number;
}

/**
 * Follows a node's JSON log across rotation and truncation. A line is read once its newline is written. Lines that are
 * not JSON are kept as plain text.
 */
export class LogTail implements Disposable {
  readonly file: string;
  readonly #node: string;
  readonly #clock: Clock;
  readonly #pollMs: number;
  readonly #ring: LogRing;
  readonly #lines = new Emitter<LogLine[]>();
  readonly #buffer = Buffer.allocUnsafe(READ_BYTES);
  #handle: FileHandle | null = null;
  #offset = 0;
  /** A line whose end has not been written yet. */
  #partial: Buffer = Buffer.alloc(0);
  /** Reading started in the middle of a line, whose remainder is dropped. */
  #skipToNewline = false;
  #openedBefore = false;
  #nextSeq = 1;
  /** The sequence number of the current file's first line. */
  #fileSeq = 1;
  #polling: Promise<void> | null = null;
  #cancelTimer: (() => void) | null = null;
  #disposed = false;
  /** The last read failed, and the error has been reported. */
  #failing = false;

  constructor(options: LogTailOptions) {
    this.file = options.file;
    this.#node = options.node;
    this.#clock = options.clock ?? systemClock;
    this.#pollMs = options.pollMs ?? POLL_MS;
    this.#ring = new LogRing(options.limits);
  }

  /** Keeps reading until disposed. */
  follow(): void {
    if (this.#disposed || this.#cancelTimer !== null) return;
    this.#pollLater();
    void this.poll();
  }

  #pollLater(): void {
    this.#cancelTimer?.();
    const pauseMs = this.#lines.hasListeners ? this.#pollMs : IDLE_POLL_MS;
    this.#cancelTimer = this.#clock.setTimer(pauseMs, async () => {
      await this.poll();
      if (!this.#disposed) this.#pollLater();
    });
  }

  query(query?: LogQuery): LogLine[] {
    return this.#ring.query(query);
  }

  /** Calls the listener with each batch of new lines. */
  onLines(listener: (lines: LogLine[]) => void): Disposable {
    const subscription = this.#lines.on(listener);
    if (this.#cancelTimer !== null) {
      this.#pollLater();
      void this.poll();
    }
    return subscription;
  }

  /** Returns up to `limit` lines before `beforeSeq` from the current file, oldest first. */
  async older(beforeSeq: number, limit: number): Promise<LogLine[]> {
    const found: LogLine[] = [];
    if (this.#handle === null) return found;
    let seq = this.#fileSeq;
    const input = this.#handle.createReadStream({ start: 0, autoClose: false });
    const lines = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
    for await (const text of lines) {
      if (seq >= beforeSeq) break;
      if (text.trimEnd() === '') continue;
      if (seq >= beforeSeq - limit) found.push({ seq, node: this.#node, ...parseLogLine(text) });
      seq++;
    }
    return found;
  }

  /** Reads the lines that were written since the last poll. */
  poll(): Promise<void> {
    this.#polling ??= this.#readNew().finally(() => {
      this.#polling = null;
    });
    return this.#polling;
  }

  dispose(): void {
    this.#disposed = true;
    this.#cancelTimer?.();
    this.#lines.dispose();
    const close = () => this.#close();
    if (this.#polling === null) void close();
    else void this.#polling.then(close);
  }

  async #readNew(): Promise<void> {
    const fresh: LogLine[] = [];
    try {
      if (this.#handle === null && !(await this.#open())) return;
      await this.#readToEnd(fresh);
      if (await this.#wasReplaced()) {
        // The old file was read to its end; the new one is read from its start.
        await this.#close();
        this.#partial = Buffer.alloc(0);
        if (await this.#open()) await this.#readToEnd(fresh);
      }
      this.#failing = false;
    } catch (error) {
      // An unreadable log must not crash the supervisor. The next poll retries.
      await this.#close();
      if (!this.#failing) this.#append(`cannot read ${this.file}: ${String(error)}`, fresh, true);
      this.#failing = true;
    } finally {
      if (fresh.length > 0 && !this.#disposed) this.#lines.emit(fresh);
    }
  }

  async #open(): Promise<boolean> {
    if (this.#disposed) return false;
    try {
      this.#handle = await open(this.file, 'r');
    } catch (error) {
      if (systemErrorCode(error) === 'ENOENT') return false;
      throw error;
    }
    this.#offset = 0;
    this.#fileSeq = this.#nextSeq;
    if (!this.#openedBefore) {
      const { size } = await this.#handle.stat();
      this.#offset = Math.max(0, size - MAX_HISTORY_BYTES);
      this.#skipToNewline = this.#offset > 0;
      // Count the skipped lines, including the partial one.
      if (this.#skipToNewline) this.#nextSeq += (await countLines(this.file, this.#offset)) + 1;
    }
    this.#openedBefore = true;
    return true;
  }

  async #close(): Promise<void> {
    const handle = this.#handle;
    this.#handle = null;
    await handle?.close();
  }

  async #wasReplaced(): Promise<boolean> {
    if (this.#handle === null) return false;
    try {
      const [ours, named] = await Promise.all([this.#handle.stat(), stat(this.file)]);
      return ours.ino !== named.ino || ours.dev !== named.dev;
    } catch (error) {
      // The file was renamed and its successor does not exist yet, so the old file may still grow.
      if (systemErrorCode(error) === 'ENOENT') return false;
      throw error;
    }
  }

  async #readToEnd(fresh: LogLine[]): Promise<void> {
    while (this.#handle !== null && !this.#disposed) {
      const { bytesRead } = await this.#handle.read(this.#buffer, 0, READ_BYTES, this.#offset);
      if (bytesRead > 0) {
        this.#offset += bytesRead;
        this.#split(Buffer.from(this.#buffer.subarray(0, bytesRead)), fresh);
        continue;
      }
      const { size } = await this.#handle.stat();
      if (size >= this.#offset) return;
      // The file was truncated in place, so the partial line is lost.
      this.#offset = 0;
      this.#fileSeq = this.#nextSeq;
      this.#partial = Buffer.alloc(0);
      this.#skipToNewline = false;
    }
  }

  #split(chunk: Buffer, fresh: LogLine[]): void {
    let rest = this.#partial.length === 0 ? chunk : Buffer.concat([this.#partial, chunk]);
    for (;;) {
      const end = rest.indexOf(NEWLINE);
      if (end < 0 && rest.length < MAX_LINE_BYTES) break;
      const length = end < 0 ? MAX_LINE_BYTES : Math.min(end, MAX_LINE_BYTES);
      const line = rest.subarray(0, length);
      rest = rest.subarray(length === end ? length + 1 : length);
      if (this.#skipToNewline) this.#skipToNewline = length !== end;
      else this.#append(line.toString('utf8').trimEnd(), fresh);
    }
    this.#partial = Buffer.from(rest);
  }

  #append(text: string, fresh: LogLine[], isError = false): void {
    if (text === '') return;
    const parsed = parseLogLine(text);
    const level = isError ? 'error' : parsed.level;
    const line: LogLine = { seq: this.#nextSeq++, node: this.#node, ...parsed, level };
    this.#ring.push(line, text);
    fresh.push(line);
  }
}

/** Counts the newlines before an offset. */
async function countLines(file: string, offset: number): Promise<number> {
  let count = 0;
  for await (const chunk of createReadStream(file, { end: offset - 1 })) {
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, at + 1)) count++;
  }
  return count;
}
