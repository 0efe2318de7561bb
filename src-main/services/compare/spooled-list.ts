import { decodeRecord, encodeRecord } from '../shared/record-format.ts';
import { Spool } from '../shared/spool.ts';

/** A list on disk that is written once and then read in blocks. It keeps one number per block in memory. */
export class SpooledList<T> {
  length = 0;
  readonly #spool: Spool;
  readonly #blockItems: number;
  /** The offset of each block, followed by the end of the last. */
  readonly #starts = [0];
  #pending: T[] = [];

  private constructor(spool: Spool, blockItems: number) {
    this.#spool = spool;
    this.#blockItems = blockItems;
  }

  static async open<T>(blockItems: number): Promise<SpooledList<T>> {
    return new SpooledList<T>(await Spool.open(), blockItems);
  }

  async add(items: readonly T[]): Promise<void> {
    this.length += items.length;
    const all = this.#pending.concat(items);
    const complete = all.length - (all.length % this.#blockItems);
    this.#pending = all.slice(complete);
    await this.#write(all.slice(0, complete));
  }

  /** Writes the last, incomplete block. Call it once, before reading. */
  finish(): Promise<void> {
    return this.#write(this.#pending.splice(0));
  }

  /** Returns a block, or no items beyond the end. */
  async block(index: number): Promise<T[]> {
    const [start, end] = this.#starts.slice(index, index + 2);
    if (start === undefined || end === undefined) return [];
    return decodeRecord(await this.#spool.readAt(start, end - start)) as T[];
  }

  async at(index: number): Promise<T | undefined> {
    return (await this.block(Math.floor(index / this.#blockItems)))[index % this.#blockItems];
  }

  async *blocks(signal: AbortSignal): AsyncGenerator<T[], undefined> {
    for (let index = 0; index < this.#starts.length - 1; index++) {
      signal.throwIfAborted();
      yield await this.block(index);
    }
  }

  close(): Promise<void> {
    return this.#spool.close();
  }

  async #write(items: readonly T[]): Promise<void> {
    const records: Buffer[] = [];
    for (let at = 0; at < items.length; at += this.#blockItems) {
      const record = encodeRecord(items.slice(at, at + this.#blockItems));
      records.push(record);
      this.#starts.push((this.#starts.at(-1) as number) + record.length);
    }
    await this.#spool.write(Buffer.concat(records));
  }
}
