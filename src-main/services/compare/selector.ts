/** Works out which differences the steps of a selection leave selected. */

import { nameOf } from '#base/bytes.ts';
import type { CompareFilter, SelectionStep } from '#contract/compare/compare.ts';
import { folderOf } from '#contract/compare/kinds.ts';

/** Returns the differences of a block that pass a test, in their order. */
export type BlockFilter<T> = (block: readonly T[]) => Promise<T[]>;

/** `createFilter` provides the test for the filter of each step. */
export async function createSelector<T extends { name: Uint8Array }>(
  steps: readonly SelectionStep[],
  createFilter: (filter: CompareFilter) => Promise<BlockFilter<T>>,
): Promise<BlockFilter<T>> {
  const prepared = await Promise.all(
    steps.map(async ({ filter, isAll, folders, keys }) => ({
      listed: await createFilter(filter),
      isAll,
      folders: byName(folders),
      keys: byName(keys),
    })),
  );
  return async (block) => {
    const selected = new Set<T>();
    const set = (one: T, isOn: boolean): unknown =>
      isOn ? selected.add(one) : selected.delete(one);
    for (const { listed, isAll, folders, keys } of prepared) {
      const stateOf = ({ name }: T): boolean | null =>
        folders.size === 0 ? isAll : (folders.get(nameOf(folderOf(name))) ?? isAll);
      // A filter may have to decode values, so it gets only the differences that the step would change.
      const changed = await listed(block.filter((one) => stateOf(one) === !selected.has(one)));
      for (const one of changed) set(one, !selected.has(one));
      if (keys.size === 0) continue;
      for (const one of block) set(one, keys.get(nameOf(one.name)) ?? selected.has(one));
    }
    return block.filter((one) => selected.has(one));
  };
}

function byName(marks: SelectionStep['keys']): Map<string, boolean> {
  return new Map(marks.map(({ name, isOn }) => [nameOf(name), isOn]));
}
