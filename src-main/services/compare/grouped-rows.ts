/** Arranges differences for the list: a heading for each folder, followed by the keys directly in it. */
import { crosses } from '#base/threshold.ts';
import type { CompareEntry, CompareFolder } from '#contract/compare/compare.ts';
import { COMPARE_PAGE_ROWS, folderOf } from '#contract/compare/kinds.ts';
import type { ListedDifference } from './differences.ts';
import { SpooledList } from './spooled-list.ts';

/**
 * In key order, a subfolder interrupts the keys of its parent. This many keys are regrouped at a time, so a folder's
 * heading can repeat in a longer result.
 */
const REGROUP_KEYS = 5_000;

/** At least this many consecutive folders with one key each lose their headings. */
const MIN_LONE_RUN = 3;

type Row = (ListedDifference & Pick<CompareEntry, 'isLone'>) | CompareFolder;

export class GroupedRows {
  readonly #list: SpooledList<Row>;
  /** The headings that were still growing when they were written, by row. */
  readonly #continued = new Map<number, CompareFolder>();
  #last: { row: number; heading: CompareFolder } | null = null;
  #keyCount = 0;

  private constructor(list: SpooledList<Row>) {
    this.#list = list;
  }

  static async from(blocks: AsyncIterable<readonly ListedDifference[]>): Promise<GroupedRows> {
    const rows = new GroupedRows(await SpooledList.open(COMPARE_PAGE_ROWS));
    try {
      const pending: ListedDifference[] = [];
      for await (const block of blocks) {
        pending.push(...block);
        if (crosses('compare: many differences', pending.length >= REGROUP_KEYS))
          await rows.#add(pending.splice(0));
      }
      await rows.#add(pending);
      await rows.#list.finish();
      return rows;
    } catch (error) {
      await rows.close();
      throw error;
    }
  }

  get length(): number {
    return this.#list.length;
  }

  get keyCount(): number {
    return this.#keyCount;
  }

  async page(page: number): Promise<Row[]> {
    const rows = await this.#list.block(page);
    return rows.map((row, i) => this.#continued.get(page * COMPARE_PAGE_ROWS + i) ?? row);
  }

  close(): Promise<void> {
    return this.#list.close();
  }

  async #add(differences: readonly ListedDifference[]): Promise<void> {
    this.#keyCount += differences.length;
    const sorted = differences
      .map((difference) => ({ difference, folder: folderOf(difference.name) }))
      .sort((a, b) => Buffer.compare(a.folder, b.folder));
    const rows: Row[] = [];
    const lone = findLone(sorted.map(({ folder }) => folder));
    for (const [index, { difference, folder }] of sorted.entries()) {
      if (lone.has(index)) {
        rows.push({ ...difference, isLone: true });
        this.#last = null;
        continue;
      }
      if (this.#last === null || Buffer.compare(this.#last.heading.name, folder) !== 0) {
        const heading: CompareFolder = {
          kind: 'folder',
          name: new Uint8Array(folder),
          keys: 0,
          selected: 0,
        };
        this.#last = { row: this.#list.length + rows.length, heading };
        rows.push(heading);
      }
      this.#last.heading.keys += 1;
      if (difference.isSelected) this.#last.heading.selected += 1;
      rows.push(difference);
    }
    if (this.#last !== null) this.#continued.set(this.#last.row, this.#last.heading);
    await this.#list.add(rows);
  }
}

/** Returns the indexes of the sorted folders that occur once, in a run of such folders. */
function findLone(folders: readonly Uint8Array[]): Set<number> {
  const lone = new Set<number>();
  let run = 0;
  for (const [index, folder] of folders.entries()) {
    const neighbours = [folders[index - 1], folders[index + 1]];
    run = neighbours.some((other) => other && Buffer.compare(other, folder) === 0) ? 0 : run + 1;
    if (run >= MIN_LONE_RUN) for (let back = 0; back < MIN_LONE_RUN; back++) lone.add(index - back);
  }
  return lone;
}
