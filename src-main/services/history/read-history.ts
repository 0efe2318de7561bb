/** Chooses between a replay and net changes for a page of the history, and detects a replaced cluster. */

import { hasCode } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { HistoryPage } from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import { replayPolicy } from '../keys/revisions/replay-policy.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { readNetPage } from './net/net-page.ts';
import { type PageSource, readPage } from './page.ts';

/** Throws Expensive if a replay is refused and `mayList` returns false. */
export async function readHistory(
  source: PageSource,
  input: CallParsed<'history.page'>,
  signal: AbortSignal,
  mayList = async (): Promise<boolean> => input.ifExpensive === 'net',
): Promise<HistoryPage> {
  const { upTo = Number.POSITIVE_INFINITY, listedAt = 0, newest = 0 } = input;
  const replays = input.ifExpensive === 'once';
  const list = (at?: number) => readNetPage(source, { ...input, upTo, listedAt: at }, signal);
  const policy = replayPolicy({ ifExpensive: replays ? 'once' : 'refuse' });
  const page =
    upTo <= listedAt && !replays
      ? await list(listedAt)
      : await readPage(source, input, signal, policy).catch(async (error: unknown) => {
          if (!hasCode(error, 'Expensive') || !(await mayList())) throw error;
          return { ...(await list()), refusal: toContractError(error) };
        });
  if (page.newest >= newest) return page;
  const message = historyMessage('wentBack', { from: newest, to: page.newest });
  throw failure('FailedPrecondition', message, historyMessage('wentBackHint'));
}
