/** Chooses the sentence in the header of the key list. */
import { useMessages } from '#lib/context.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysPastMessages } from '../past/messages.ts';
import type { KeyResults } from '../search/key-results.svelte.ts';
import { keysSearchMessages } from '../search/messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import { isEveryKey, isOneKey, listedText } from './listed.ts';
import { keysListMessages } from './messages.ts';

const PREFIX_CHARS = 100;

/** Must be called during component initialisation. */
export function useListStatus(): (browser: KeyBrowser) => string {
  const w = useMessages(keysListMessages);
  const viewMessages = useMessages(keysMessages);
  const pastMessages = useMessages(keysPastMessages);
  const searchMessages = useMessages(keysSearchMessages);
  const storeMessages = useMessages(keysStoreMessages);

  function ofMatches({ scan, folder, query }: KeyResults): string {
    const n = scan.hits.length;
    if (scan.progress === null || (n === 0 && !scan.isComplete)) return '';
    const found = { n, total: scan.progress.total, folder };
    if (query.terms.length === 0) return w('statusReadable', { n: scan.progress.total });
    if (!scan.isComplete) return searchMessages('statusAtLeast', found);
    return searchMessages(folder === '' ? 'status' : 'statusUnder', found);
  }

  function ofListing({ pages, scan, listedCount }: KeyResults): string {
    const { count: n, listed } = pages;
    if (pages.isUnlisted && n > 0) return storeMessages('statusLevels');
    if (pages.isCounting) return w('statusCounting');
    if (isEveryKey(listed)) return n === 0 ? w('statusNone') : w('statusCount', { n });
    if (isOneKey(listed)) return w('statusOne');
    const prefix = listedText(listed, PREFIX_CHARS);
    if (listed.rangeEnd !== undefined) return w('statusRange', { n, range: prefix });
    const text = w('statusPrefix', { n, prefix });
    if (listedCount === 0 || scan.hits.length === 0) return text;
    return searchMessages(scan.isComplete ? 'statusMore' : 'statusMoreAtLeast', {
      text,
      n: scan.hits.length,
    });
  }

  return ({ results, pages, past }) => {
    const isSearch = results.prefixCount === 0 && (results.query.terms.length > 0 || !pages.loaded);
    const hasMatches = isSearch && (pages.loaded || results.scan.plan !== null);
    if (!hasMatches && !pages.loaded)
      return pages.problem === null ? viewMessages('statusLoading') : '';
    const text = hasMatches ? ofMatches(results) : ofListing(results);
    // The rows of the previous revision stay until the new ones have loaded.
    const revision = hasMatches ? results.scan.progress?.revision : pages.revision;
    return past === null || text === ''
      ? text
      : pastMessages('status', { text, revision: revision ?? past });
  };
}
