import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import { EventLog, MAX_ENTRIES, type PageReader, REPLAY_STEP } from './list/event-log.svelte.ts';
import { mergeRows } from './list/rows.ts';
import { Visits } from './visits.ts';

function entryAt(revision: number): HistoryEntry {
  return {
    revision,
    counts: { created: 1, changed: 0, deleted: 0 },
    changes: [],
    summary: null,
    atMs: null,
  };
}

/** Opens a log on a store that has an entry at every revision, and pages of 100. */
async function openLog(newest: number, compactedAt = 0, since = 0) {
  const store = { newest, compactedAt };
  const log = new EventLog(async (wanted) => {
    if (store.newest < (wanted.newest ?? 0)) {
      const { text, ref } = historyMessage('wentBack', { from: newest, to: store.newest });
      throw new ContractCallError('FailedPrecondition', text, null, { messageRef: ref });
    }
    const upTo = wanted.upTo ?? store.newest;
    const after = Math.min(upTo, Math.max(upTo - 100, wanted.after ?? 0, compactedAt, 1));
    const entries = Array.from({ length: upTo - after }, (_, i) => entryAt(upTo - i));
    return { ...store, after, upTo, entries, isConfirmed: true };
  }, since);
  await log.open();
  const advance = (revisions: number) => {
    store.newest += revisions;
    return log.readNewer();
  };
  return { log, advance };
}

describe('the event log', () => {
  it('distinguishes unread, compacted and complete history', async () => {
    const logs = await Promise.all([
      openLog(500),
      openLog(500, 450),
      openLog(500, 450, 450),
      openLog(50),
    ]);
    expect(logs.map(({ log }) => log.end)).toEqual(['unread', 'compacted', 'complete', 'complete']);
  });

  it('drops the oldest entries beyond its limit, and reports them as unread', async () => {
    const { log, advance } = await openLog(50);
    for (let i = 0; i < 12; i++) {
      await advance(100);
      log.release();
    }
    expect(log.shown?.entries).toHaveLength(MAX_ENTRIES);
    expect([log.shown?.after, log.end]).toEqual([1_250 - MAX_ENTRIES, 'unread']);
  });

  it('holds new entries, and never joins them across unread revisions', async () => {
    const { log, advance } = await openLog(50);
    await advance(500);
    expect([log.shown?.upTo, log.hasGap]).toEqual([50, true]);
    log.release();
    expect([log.shown?.entries.length, log.shown?.after]).toEqual([100, 450]);
  });

  it('skips the revisions of a long operation', async () => {
    const { log } = await openLog(9_000);
    await log.readOlder([{ after: 20, upTo: 9_000 }]);
    expect([log.shown?.entries[100]?.revision, log.end]).toEqual([20, 'complete']);
  });

  it('never dates an older entry after a newer one', async () => {
    const timesMs = [2_000, 3_000, 1_000];
    const log = new EventLog(async ({ upTo = 9 }) => {
      const entries = [{ ...entryAt(upTo), atMs: timesMs.shift() ?? null }];
      return { newest: 9, compactedAt: 0, after: upTo - 1, upTo, entries, isConfirmed: true };
    }, 0);
    await log.open();
    await log.readOlder([]);
    await log.readOlder([]);
    expect(log.shown?.entries.map(({ atMs }) => atMs)).toEqual([2_000, 2_000, 1_000]);
  });

  it('detects a restored cluster', async () => {
    const { log, advance } = await openLog(50);
    await advance(-10);
    expect(log.isReplaced).toBe(true);
  });
});

describe('an expensive history', () => {
  /** Has 20,000 revisions, of which 100 are cheap. Each agreed replay and each poll waits for the test. */
  async function openExpensive() {
    const pageOf = (after: number, upTo: number, entries: HistoryEntry[]) => ({
      newest: 20_000,
      compactedAt: 0,
      isConfirmed: true,
      after,
      upTo,
      entries,
    });
    const pending: { resolve(): void; reject(error: unknown): void }[] = [];
    const netSpans: number[][] = [];
    const replay: PageReader = async ({ after = 0, upTo, listedAt, ifExpensive }, signal) => {
      if (upTo === undefined && after === 0) return pageOf(19_900, 20_000, [entryAt(20_000)]);
      if (upTo !== undefined && ifExpensive !== 'once') return net(upTo, listedAt);
      await new Promise<void>((resolve, reject) => {
        pending.push({ resolve, reject });
        signal?.addEventListener('abort', () => reject(signal.reason));
      });
      return upTo === undefined ? pageOf(after, after, []) : pageOf(after, upTo, [entryAt(upTo)]);
    };
    const net = (upTo: number, listedAt?: number) => {
      netSpans.push([upTo, listedAt ?? upTo]);
      const entries = [1, 8_000].map(
        (age): HistoryEntry => ({ ...entryAt(upTo - age), isNet: true }),
      );
      const refusal = { code: 'Expensive', message: 'too much' } as const;
      return { ...pageOf(upTo - 9_000, upTo, entries), ...(!listedAt && { refusal }) };
    };
    const log = new EventLog(replay, 0);
    await log.open();
    const revisions = () => log.shown?.entries.map(({ revision }) => revision);
    return { log, pending, netSpans, revisions };
  }

  it('reads all net pages from the keys of one revision', async () => {
    const { log, netSpans } = await openExpensive();
    await log.readOlder([]);
    await log.readOlder([]);
    expect(netSpans).toEqual([
      [19_900, 19_900],
      [10_900, 19_900],
    ]);
  });

  it('keeps what a stopped replay has read, and the net changes before it', async () => {
    const { log, pending, revisions } = await openExpensive();
    await log.readOlder([]);
    const replaying = log.replayAll([]);
    pending[0]?.resolve();
    await expect.poll(() => pending).toHaveLength(2);
    log.replay?.abort();
    await replaying;
    expect([revisions(), log.error]).toEqual([[20_000, 19_900, 11_900], null]);
    expect(log.net?.upTo).toBe(19_900 - REPLAY_STEP);
  });

  it('lists the net changes again if a stopped replay has replaced the row of a busy key', async () => {
    const { log, pending, netSpans, revisions } = await openExpensive();
    await log.readOlder([]);
    Object.assign(log.shown?.entries[1] ?? {}, { hidesEarlier: true });
    const replaying = log.replayAll([]);
    pending[0]?.resolve();
    await expect.poll(() => pending).toHaveLength(2);
    log.replay?.abort();
    await replaying;
    const upTo = 19_900 - REPLAY_STEP;
    expect(netSpans.at(-1)).toEqual([upTo, upTo]);
    expect(revisions()).toEqual([20_000, 19_900, upTo - 1, upTo - 8_000]);
  });

  it('reads an older page during a poll, and keeps its error after the poll', async () => {
    const { log, pending, revisions } = await openExpensive();
    const polling = log.readNewer();
    await log.readOlder([]);
    expect(revisions()).toEqual([20_000, 19_899, 11_900]);
    const replaying = log.replayAll([]);
    const timeout = new Error('the replay timed out');
    pending[1]?.reject(timeout);
    await replaying;
    pending[0]?.resolve();
    await polling;
    expect(log.error).toBe(timeout);
  });
});

it('lists an operation once, and keeps the write of another client between its transactions', () => {
  const spans = [
    { after: 2, upTo: 4 },
    { after: 5, upTo: 6 },
  ];
  const own = { id: 'b1', entry: null, operation: null, spans };
  const rows = mergeRows([7, 6, 5, 4, 3, 2].map(entryAt), [own], { after: 1, upTo: 7 });
  expect(rows.map(({ id }) => id)).toEqual(['7', 'b1', '5', '2']);
});

it('keeps the previous visit until the user has been away for a while', () => {
  const sample = (minute: number, revision: number) => ({ atMs: minute * 60_000, revision });
  const items = new Map<string, string>();
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
  };
  new Visits(storage, 'dev').record(sample(0, 1));
  const visits = new Visits(storage, 'dev');
  const previous = [sample(1, 2), sample(2, 3), sample(60, 4)].map((now) => {
    visits.record(now);
    return visits.previous(now.atMs);
  });
  expect(previous).toEqual([sample(0, 1), sample(0, 1), sample(2, 3)]);
});
