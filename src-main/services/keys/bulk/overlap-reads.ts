import type { KeyValue } from '#proto/etcd/kv.ts';
import { type Distance, isDistant } from '../../shared/distance.ts';
import { mapAhead } from '../../shared/read-ahead.ts';
import { rowBytes } from '../page-sizer.ts';

const MAX_PAGES_AHEAD = 8;
const BYTES_AHEAD = 2 * 1024 * 1024;

/**
 * Reads the keys that each page needs, and yields the results in order. The first page is read alone. On a distant
 * cluster the others overlap, as far as the size of the rows in the latest result allows.
 */
export function overlapReads<Page, Result>(
  link: Distance,
  pages: AsyncGenerator<Page>,
  read: (page: Page) => Promise<Result>,
  rowsOf: (result: Result) => readonly (KeyValue | null)[],
): AsyncGenerator<Result, undefined> {
  let pagesAhead = 0;
  const readAndMeasure = async (page: Page): Promise<Result> => {
    const result = await read(page);
    if (!isDistant(link)) return result;
    const bytes = rowsOf(result).reduce((sum, row) => sum + (row === null ? 0 : rowBytes(row)), 1);
    pagesAhead = Math.min(MAX_PAGES_AHEAD, Math.floor(BYTES_AHEAD / bytes));
    return result;
  };
  return mapAhead(pages, () => pagesAhead, readAndMeasure);
}
