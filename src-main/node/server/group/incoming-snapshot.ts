import { type WalFiles, writeAll } from '../../wal/files.ts';

/** A snapshot that is being received: written to a file until it is complete or cancelled. */
export class IncomingSnapshot {
  /** The term of the sending leader. */
  readonly term: number;
  /** Resolves when the snapshot is installed or abandoned, and its file is removed. */
  readonly ended: Promise<void>;
  readonly #end = Promise.withResolvers<void>();
  #cancelled: Error | undefined;
  #onCancel: (error: Error) => void = () => {};
  #spooling = true;

  constructor(term: number) {
    this.term = term;
    this.ended = this.#end.promise;
  }

  /**
   * Returns true if a snapshot from the leader of `term` may replace this one. A leader sends one snapshot at a time,
   * so a second one shows that it abandoned the first, and a snapshot from an earlier leader is obsolete. Either would
   * otherwise block the next snapshot until its connection times out. A complete snapshot is already with Raft and is
   * kept.
   */
  yieldsTo(term: number): boolean {
    return this.#spooling && term >= this.term;
  }

  cancel(error: Error): void {
    this.#cancelled = error;
    this.#onCancel(error);
  }

  /** Rejects with the error given to `cancel`. */
  async spool(files: WalFiles, path: string, chunks: AsyncIterable<Buffer>): Promise<void> {
    const file = await files.create(path);
    const source = chunks[Symbol.asyncIterator]();
    let position = 0;
    try {
      for (;;) {
        const next = await this.#next(source);
        if (next.done === true) break;
        await writeAll(file, next.value, position);
        position += next.value.length;
      }
      if (this.#cancelled !== undefined) throw this.#cancelled;
    } finally {
      this.#spooling = false;
      // Not awaited: if no more data arrives, this settles only when the connection closes.
      source.return?.().catch(() => {});
      await file.close();
    }
  }

  end(): void {
    this.#end.resolve();
  }

  #next(source: AsyncIterator<Buffer>): Promise<IteratorResult<Buffer>> {
    if (this.#cancelled !== undefined) return Promise.reject(this.#cancelled);
    return new Promise((resolve, reject) => {
      this.#onCancel = reject;
      source.next().then(resolve, reject);
    });
  }
}
