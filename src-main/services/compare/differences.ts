/** The result of a comparison, on disk. It includes the values, so that it can be applied after a compaction. */

import { nameOf } from '#base/bytes.ts';
import type { ChangeFilter } from '#common/changes/change-filter.ts';
import { type DeletionMark, deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { summarize } from '#common/values/summary.ts';
import { MAX_SUMMARY_VALUE_BYTES, NO_SUMMARY } from '#common/values/summary-sizes.ts';
import type {
  CompareEntry,
  CompareFilter,
  ComparePreview,
  CompareSelection,
  CompareSummary,
  SelectionStep,
  SideName,
} from '#contract/compare/compare.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { Spool } from '../shared/spool.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { type Difference, kindOf } from './merge.ts';
import { type BlockFilter, createSelector } from './selector.ts';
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
  /** The key was selected in the comparison that this one replaces. */
  isInherited?: true;
}

export type ListedDifference = StoredDifference & Pick<CompareEntry, 'isSelected'>;

type Sides = Record<SideName, { prefix: Uint8Array; values: ValueDecoder }>;

export function otherSide(side: SideName): SideName {
  return side === 'left' ? 'right' : 'left';
}

export class Differences {
  readonly #list: SpooledList<StoredDifference>;
  readonly #values: Spool;
  readonly #sides: Sides;
  #valueBytes = 0;
  #window: { at: number; bytes: Buffer } = { at: 0, bytes: Buffer.alloc(0) };

  private constructor(list: SpooledList<StoredDifference>, values: Spool, sides: Sides) {
    this.#list = list;
    this.#values = values;
    this.#sides = sides;
  }

  static async open(sides: Sides): Promise<Differences> {
    return new Differences(await SpooledList.open(BLOCK_ITEMS), await Spool.open(), sides);
  }

  async add(
    differences: readonly Difference<KeyValue>[],
    inherited?: ReadonlySet<string>,
  ): Promise<void> {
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
      ...(inherited?.has(nameOf(name)) && { isInherited: true as const }),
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
    return Buffer.concat([this.#sides[side].prefix, name]);
  }

  async valueOf({ at, size }: StoredVersion): Promise<Buffer> {
    let window = this.#window;
    if (at < window.at || at + size > window.at + window.bytes.length) {
      window = { at, bytes: await this.#values.readAt(at, Math.max(size, WINDOW_BYTES)) };
      this.#window = window;
    }
    return Buffer.from(window.bytes.subarray(at - window.at, at - window.at + size));
  }

  /** Describes the change from the value of side `from` to that of the other side. */
  async summaryOf(difference: StoredDifference, from: SideName): Promise<CompareSummary> {
    const { name, left, right } = difference;
    if (Math.max(left?.size ?? 0, right?.size ?? 0) > MAX_SUMMARY_VALUE_BYTES) return NO_SUMMARY;
    const read = async (side: SideName) => {
      const version = difference[side];
      if (version === null) return null;
      const decoder = this.#sides[side].values;
      return { key: this.keyOf(side, name), value: await this.valueOf(version), decoder };
    };
    return summarize(await read(from), await read(otherSide(from)));
  }

  /** Yields the differences that pass a filter, in key order, and flags those that the `earlier` steps select. */
  async *filtered(
    filter: CompareFilter,
    signal: AbortSignal,
    earlier: readonly SelectionStep[] = [],
  ): AsyncGenerator<ListedDifference[], undefined> {
    const list = await this.#createFilter(filter);
    const select = await createSelector(earlier, (one) => this.#createFilter(one));
    for await (const block of this.#list.blocks(signal)) {
      const listed = await list(block);
      const selected = new Set(await select(listed));
      yield listed.map((one) => (selected.has(one) ? { ...one, isSelected: true } : one));
    }
  }

  async #createFilter({
    kinds,
    text,
    words = [],
    decodesKeys,
    onlyInherited,
  }: CompareFilter): Promise<BlockFilter<StoredDifference>> {
    const { left, right } = this.#sides;
    const byKey = await left.values.createFilter({ words: text.split(/\s+/).filter(Boolean) });
    const filters = {
      left: await left.values.createFilter({ words, decodesKeys }),
      right: await right.values.createFilter({ words, decodesKeys }),
    };
    return async (block) => {
      const passed: StoredDifference[] = [];
      for (const one of block) {
        if (!kinds.includes(kindOf(one)) || (onlyInherited && !one.isInherited)) continue;
        if (!byKey.isOff && !byKey.testKey(this.keyOf('left', one.name))) continue;
        if (words.length === 0 || (await this.#hasWords(one, filters))) passed.push(one);
      }
      return passed;
    };
  }

  /** Tests the write of each side's value, with that side's decoder, because only it may be able to read the value. */
  async #hasWords(
    difference: StoredDifference,
    filters: Record<SideName, ChangeFilter>,
  ): Promise<boolean> {
    const { name, left, right } = difference;
    if (filters.left.testKey(this.keyOf('left', name))) return true;
    const values = {
      left: left && (await this.valueOf(left)),
      right: right && (await this.valueOf(right)),
    };
    for (const side of ['left', 'right'] as const) {
      const revision = difference[side]?.modRevision;
      if (revision === undefined) continue;
      const change = {
        key: this.keyOf(side, name),
        before: values[otherSide(side)],
        after: values[side],
        revision,
      };
      const [passes] = await filters[side].testDecoded([change]);
      if (passes) return true;
    }
    return false;
  }

  async *selected(
    { earlier = [], ...last }: CompareSelection,
    signal: AbortSignal,
  ): AsyncGenerator<StoredDifference[], undefined> {
    const select = await createSelector([...earlier, last], (one) => this.#createFilter(one));
    for await (const block of this.#list.blocks(signal)) yield await select(block);
  }

  /** Uses the decryption keys of either side, because a snapshot has the same keys as its cluster. */
  markOf({ name }: StoredDifference, value: Uint8Array): DeletionMark {
    const decrypt = (side: SideName) =>
      this.#sides[side].values.decrypt({ key: this.keyOf(side, name), value });
    return deletionMarkOf(decrypt('left') ?? decrypt('right'));
  }

  async preview(
    selection: CompareSelection,
    limit: number,
    signal: AbortSignal,
  ): Promise<ComparePreview> {
    const none = () => ({ keys: 0, names: [] });
    const preview: ComparePreview = { left: none(), right: none(), changed: none() };
    for await (const block of this.selected(selection, signal)) {
      for (const difference of block) {
        const tally = preview[kindOf(difference)];
        tally.keys += 1;
        if (tally.keys <= limit) tally.names.push(Buffer.from(difference.name));
      }
    }
    return preview;
  }

  async close(): Promise<void> {
    await Promise.all([this.#list.close(), this.#values.close()]);
  }
}
