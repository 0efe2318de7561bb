/** The result of a comparison, on disk. It includes the values, so that it can be applied after a compaction. */
import type { DiffFilter, DiffPreview, DiffSelection, SideName } from '#contract/diff/diff.ts';
import { folderOf } from '#contract/diff/kinds.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { Spool } from '../shared/spool.ts';
import { type Difference, kindOf } from './merge.ts';
import { SpooledList } from './spooled-list.ts';

const BLOCK_ITEMS = 512;
/** Values are read in windows of this size, because neighbouring keys are usually read together. */
const WINDOW_BYTES = 256 * 1024;

export interface StoredVersion {
  modRevision: number;
  lease: bigint;
  /** The position of the value in the file of values. */
  at: number;
  size: number;
}

export interface StoredDifference extends Difference<StoredVersion> {
  index: number;
}

export function isLeased({ left, right }: StoredDifference): boolean {
  return Boolean(left?.lease || right?.lease);
}

export class Differences {
  readonly #list: SpooledList<StoredDifference>;
  readonly #values: Spool;
  readonly #prefixes: Record<SideName, Uint8Array>;
  #valueBytes = 0;
  #window: { at: number; bytes: Buffer } = { at: 0, bytes: Buffer.alloc(0) };

  private constructor(
    list: SpooledList<StoredDifference>,
    values: Spool,
    prefixes: Record<SideName, Uint8Array>,
  ) {
    this.#list = list;
    this.#values = values;
    this.#prefixes = prefixes;
  }

  static async open(prefixes: Record<SideName, Uint8Array>): Promise<Differences> {
    return new Differences(await SpooledList.open(BLOCK_ITEMS), await Spool.open(), prefixes);
  }

  async add(differences: readonly Difference<KeyValue>[]): Promise<void> {
    const values: Buffer[] = [];
    const store = ({ value, modRevision, lease }: KeyValue): StoredVersion => {
      const at = this.#valueBytes;
      this.#valueBytes += value.length;
      values.push(value);
      return { modRevision, lease, at, size: value.length };
    };
    const stored = differences.map(({ name, left, right }, i) => ({
      index: this.#list.length + i,
      // A view of the key would keep its whole response in memory until the block is written.
      name: Buffer.from(name),
      left: left && store(left),
      right: right && store(right),
    }));
    await Promise.all([this.#values.write(Buffer.concat(values)), this.#list.add(stored)]);
  }

  finish(): Promise<void> {
    return this.#list.finish();
  }

  at(index: number): Promise<StoredDifference | undefined> {
    return this.#list.at(index);
  }

  keyOf(side: SideName, name: Uint8Array): Buffer {
    return Buffer.concat([this.#prefixes[side], name]);
  }

  async valueOf({ at, size }: StoredVersion): Promise<Buffer> {
    let window = this.#window;
    if (at < window.at || at + size > window.at + window.bytes.length) {
      window = { at, bytes: await this.#values.readAt(at, Math.max(size, WINDOW_BYTES)) };
      this.#window = window;
    }
    return Buffer.from(window.bytes.subarray(at - window.at, at - window.at + size));
  }

  /** Yields the differences that pass a filter, in key order. */
  async *filtered(
    { kinds, text }: DiffFilter,
    signal: AbortSignal,
  ): AsyncGenerator<StoredDifference[], undefined> {
    const words = text.toLowerCase().split(/\s+/).filter(Boolean);
    const hasWords = ({ name }: StoredDifference) => {
      const key = this.keyOf('left', name).toString().toLowerCase();
      return words.every((word) => key.includes(word));
    };
    for await (const block of this.#list.blocks(signal)) {
      const wanted = block.filter((one) => kinds.includes(kindOf(one)));
      yield words.length === 0 ? wanted : wanted.filter(hasWords);
    }
  }

  async *selected(
    { filter, isAll, ...marks }: DiffSelection,
    signal: AbortSignal,
  ): AsyncGenerator<StoredDifference[], undefined> {
    const folders = new Set(marks.folders.map(nameOf));
    const indexes = new Set(marks.indexes);
    for await (const block of this.filtered(filter, signal)) {
      yield block.filter(({ name, index }) => {
        const isFolderInverted = folders.size > 0 && folders.has(nameOf(folderOf(name)));
        return (isAll !== isFolderInverted) !== indexes.has(index);
      });
    }
  }

  async preview(
    selection: DiffSelection,
    limit: number,
    signal: AbortSignal,
  ): Promise<DiffPreview> {
    const none = () => ({ keys: 0, leased: 0, sample: [] });
    const preview: DiffPreview = { left: none(), right: none(), changed: none() };
    for await (const block of this.selected(selection, signal)) {
      for (const difference of block) {
        const tally = preview[kindOf(difference)];
        tally.keys += 1;
        if (isLeased(difference)) tally.leased += 1;
        if (tally.sample.length >= limit) continue;
        tally.sample.push({ name: Buffer.from(difference.name), isLeased: isLeased(difference) });
      }
    }
    return preview;
  }

  async close(): Promise<void> {
    await Promise.all([this.#list.close(), this.#values.close()]);
  }
}
