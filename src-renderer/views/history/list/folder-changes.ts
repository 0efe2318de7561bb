/** Reads the changes of one folder in a short span. That is cheaper and more thorough than a page of the entire list. */
import type { ContractClient } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import type { CallInput } from '#contract/calls.ts';
import type { HistoryPage, RevisionSpan } from '#contract/history/history.ts';
import { MAX_PAGE_ENTRIES } from './event-log.svelte.ts';

export type FolderQuery = Pick<CallInput<'history.page'>, 'clusterId' | 'filter' | 'search'>;

/** Yields the pages newest first. */
export async function* readFolderPages(
  client: ContractClient,
  query: FolderQuery,
  { after: wanted, upTo }: RevisionSpan,
  signal: AbortSignal,
): AsyncGenerator<HistoryPage> {
  const after = Math.max(1, wanted);
  for (let end = upTo; end > after;) {
    const page = await readPage(client, { ...query, after, upTo: end }, signal);
    yield page;
    end = page.after <= page.compactedAt ? after : page.after;
  }
}

async function readPage(
  client: ContractClient,
  input: FolderQuery & RevisionSpan,
  signal: AbortSignal,
): Promise<HistoryPage> {
  try {
    const rules = { ifExpensive: 'refuse', limit: MAX_PAGE_ENTRIES } as const;
    return await client.call('history.page', { ...input, ...rules }, { signal });
  } catch (error) {
    if (!isExpensive(error)) throw error;
    return client.call('history.netPage', input, { signal });
  }
}
