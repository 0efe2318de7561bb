import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { StreamInput } from '#contract/streams.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { jsonLine } from './events/event-export.ts';
import type { EventList } from './events/event-list.svelte.ts';
import { EventLog, type LogEvent } from './events/event-log.ts';
import { gapOf } from './events/gap.ts';
import { MAX_HELD_EVENTS } from './hold.svelte.ts';
import {
  Bench,
  batch,
  completeBatch,
  event,
  events,
  opened,
  target,
  utf8,
} from './testing/bench.ts';
import { MAX_SESSIONS } from './watch-board.svelte.ts';
import { MAX_WAITING_EVENTS, type WatchSession } from './watch-session.svelte.ts';
import type { WatchTarget } from './watch-target.ts';

type WatchInput = StreamInput<'watch.open'>;

async function rowsOf({ events }: { events: EventList }): Promise<LogEvent[]> {
  const rows: LogEvent[] = [];
  for await (const row of events.rows()) rows.push(row);
  return rows;
}

describe('a watch', () => {
  test('starts an expensive replay only with consent, which a restart does not give', () => {
    const bench = new Bench();
    const session = bench.session(2);
    const refuse = () => bench.opened.at(-1)?.end(new ContractCallError('Expensive', 'too much'));
    refuse();
    expect(session.refusal).not.toBeNull();
    session.restart();
    refuse();
    session.replayAnyway();
    const policies = bench.opened.map(({ input }) => (input as WatchInput).ifExpensive);
    expect(policies).toEqual(['refuse', 'refuse', undefined]);
    expect([bench.startRevision, session.refusal]).toEqual([2, null]);
  });

  test('requests the right key range for a key, a prefix, a range and an open-ended range', () => {
    const asked = (prefix: string, change: Partial<WatchTarget>) => {
      const bench = new Bench();
      bench.board().start(target(prefix, change));
      const { key, rangeEnd, startRevision, only } = bench.fake.lastStream('watch.open')
        .input as WatchInput;
      return [key, rangeEnd, startRevision, only];
    };
    expect(asked('/a', { scope: 'key' })).toEqual([utf8('/a'), undefined, 0, undefined]);
    const deletions = { startRevision: 7, only: 'delete' } as const;
    expect(asked('/a', deletions)).toEqual([utf8('/a'), utf8('/b'), 7, 'delete']);
    const range = { scope: 'range', rangeEnd: utf8('c') } as const;
    expect(asked('a', range)).toEqual([utf8('a'), utf8('c'), 0, undefined]);
    expect(asked('a', { scope: 'range' })[1]).toEqual(Uint8Array.of(0));
  });

  test('applies received events once per frame, oldest first', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 2_000), events(2_001, 5_000));
    expect(session.events.length).toBe(0);
    expect(bench.frames).toHaveLength(1);
    bench.draw();
    expect(session.events.length).toBe(4_990);
    expect(session.events.at(0)?.modRevision).toBe(11);
    expect(session.events.at(4_989)?.modRevision).toBe(5_000);
    expect(session.status).toBe('live');
    expect(session.node).toBe('n1');
  });

  test('marks events written before it opened or while it was disconnected as past', () => {
    const bench = new Bench();
    const session = bench.session();
    // The watch opens at revision 10, and again at 20 after a disconnect.
    bench.send(opened, events(9, 12), { kind: 'opened', revision: 20, node: 'n1' }, events(13, 21));
    bench.draw();
    const timed = Array.from({ length: session.events.length }, (_, i) => session.events.at(i));
    expect(timed.flatMap((one) => (one?.isPast === false ? one.modRevision : []))).toEqual([
      11, 12, 21,
    ]);
  });

  test('holds events while paused and shows them in order on resume', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 12));
    session.pause();
    expect(session.events.length).toBe(2);
    bench.send(events(13, 15));
    bench.draw();
    expect(session.events.length).toBe(2);
    expect(session.hold.count).toBe(3);
    session.resume();
    expect(session.hold.count).toBe(0);
    expect(session.events.length).toBe(5);
    expect(session.events.at(4)?.modRevision).toBe(15);
  });

  test('stops buffering when the hold is full, and continues without loss or repetition', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened);
    session.pause();
    const last = 10 + MAX_HELD_EVENTS;
    // Later events in the same delivery are not added twice.
    bench.send(events(11, last), events(last + 1, last + 1));
    expect(session.hold.isFull).toBe(true);
    expect([session.hold.count, session.lastRevision]).toEqual([MAX_HELD_EVENTS, last]);
    session.resume();
    expect(bench.opened[0]?.closed).toBe(true);
    expect(bench.startRevision).toBe(last);
    bench.send(batch(event(last), event(last, { name: 'other' }), event(last + 1)));
    bench.draw();
    expect(session.events.at(session.events.length - 1)?.modRevision).toBe(last + 1);
    expect(session.events.length).toBe(MAX_HELD_EVENTS + 2);
  });

  test('keeps the selected event while hidden, and resumes when the hold is full', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 12));
    session.select(1);
    session.markHidden();
    bench.send(events(13, 13));
    expect(session.selected?.modRevision).toBe(11);
    bench.send(events(14, 13 + MAX_HELD_EVENTS));
    expect(session.hold.reason).toBeNull();
    expect(session.events.length).toBe(MAX_HELD_EVENTS + 3);
    expect(bench.opened.at(-1)?.closed).toBe(false);
  });

  test('holds new events while an event is selected, and stays paused after the detail closes', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 12));
    bench.draw();
    session.select(1);
    bench.send(events(13, 14));
    bench.draw();
    expect(session.events.length).toBe(2);
    expect(session.selected?.modRevision).toBe(11);
    session.closeDetail();
    expect(session.events.length).toBe(4);
    session.pause();
    session.select(2);
    session.closeDetail();
    expect(session.hold.reason).toBe('paused');
  });

  test('holds new events while the list is scrolled away from the end', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 30));
    bench.draw();
    session.scrolled(false);
    bench.send(events(31, 40));
    bench.draw();
    expect([session.events.length, session.hold.count]).toEqual([20, 10]);
    session.select(5);
    session.closeDetail();
    // The list is still scrolled away from the end.
    expect(session.hold.reason).toBe('reading');
    session.scrolled(true);
    expect([session.hold.reason, session.events.length]).toEqual([null, 30]);
  });

  test('drops duplicate and out-of-order events after a restart', () => {
    const bench = new Bench();
    const session = bench.session();
    // Only two of the three events of a revision arrive before the stream fails.
    bench.send(opened, events(11, 12), batch(event(13, { name: 'a' }), event(13, { name: 'b' })));
    bench.opened[0]?.end(new ContractCallError('Unavailable', 'lost'));
    session.restart();
    expect(bench.startRevision).toBe(13);
    bench.send(batch(event(13, { name: 'a' })));
    bench.send(batch(event(13, { name: 'b' }), event(13, { name: 'c' }), event(14)));
    bench.send(batch(event(9), event(15)));
    bench.draw();
    const shown = Array.from({ length: session.events.length }, (_, i) => session.events.at(i));
    expect(shown.map((e) => e?.modRevision)).toEqual([11, 12, 13, 13, 13, 14, 15]);
    expect(shown.map((e) => new TextDecoder().decode(e?.key))).toEqual([
      'k11',
      'k12',
      'a',
      'b',
      'c',
      'k14',
      'k15',
    ]);
  });

  test('filters existing and new events by type and text', async () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, batch(event(11, { name: 'a' }), event(12, { name: 'b', type: 'delete' })));
    bench.draw();
    session.events.narrow('delete', '');
    expect([session.events.length, session.events.kept]).toEqual([1, 2]);
    expect(session.events.at(0)?.modRevision).toBe(12);
    session.events.narrow('all', 'A');
    expect(session.events.at(0)?.modRevision).toBe(11);
    expect(session.events.isFiltered).toBe(true);
    bench.send(batch(event(13, { name: 'later/a' }), event(14, { name: 'x' })));
    bench.draw();
    expect([session.events.length, session.events.kept]).toEqual([2, 4]);
    expect([session.events.indexOfSeq(3), session.events.indexOfSeq(2)]).toEqual([1, -1]);
    expect((await rowsOf(session)).map((row) => row.modRevision)).toEqual([11, 13]);
    session.events.narrow('all', '');
    expect(session.events.length).toBe(4);
  });

  test('reports a reconnect, and resumes from the earliest revision after a compaction', async () => {
    const bench = new Bench();
    const session = bench.session(5);
    bench.send({ kind: 'reconnecting', nextRevision: 7, error: 'connection refused' });
    expect(session.status).toBe('reconnecting');
    expect(session.error).toBe('connection refused');
    bench.send({ kind: 'compacted', compactRevision: 90 });
    expect(bench.opened).toHaveLength(1);
    bench.send({ kind: 'opened', revision: 100, node: 'n2' }, events(90, 91));
    bench.draw();
    expect([session.events.kept, session.events.length]).toEqual([2, 3]);
    expect(gapOf(session.events.at(0) as LogEvent)).toEqual({ from: 5, to: 89 });
    session.events.narrow('delete', 'x');
    expect([session.events.matching, session.events.length]).toEqual([0, 1]);
    expect((await rowsOf(session)).map((row) => jsonLine(row))).toEqual([
      '{"type":"gap","from":5,"to":89}',
    ]);
  });

  test('includes the compact revision in the gap if the server may have dropped its deletions', () => {
    const bench = new Bench();
    const session = bench.session(5);
    bench.send({ kind: 'compacted', compactRevision: 5, mayLackDeletions: true });
    bench.send({ kind: 'opened', revision: 100, node: 'n2' }, events(5, 6));
    bench.draw();
    expect(gapOf(session.events.at(0) as LogEvent)).toEqual({ from: 5, to: 5 });
    expect(session.events.kept).toBe(2);
  });

  test('restarts a quiet watch after its progress, with the evidence of its history', () => {
    const bench = new Bench();
    const session = bench.session();
    const checkpoint = { revision: 50, witness: { count: 2, last: null } };
    bench.send(opened, events(11, 12), { kind: 'progress', revision: 50, checkpoint });
    session.stop();
    session.restart();
    expect(bench.opened.at(-1)?.input).toMatchObject({ startRevision: 51, checkpoint });
  });

  test('resumes without a prompt after it has lost the app, and marks the skipped revisions', async () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, { kind: 'progress', revision: 50 });
    bench.opened.at(-1)?.end(new ContractCallError('Unavailable', 'lost'));
    session.restart();
    const guard = { skipsBacklog: true, followsOutage: true };
    expect(bench.opened.at(-1)?.input).toMatchObject({ startRevision: 51, ...guard });
    expect(bench.opened.at(-1)?.input).not.toMatchObject({ ifExpensive: 'refuse' });
    bench.send({ kind: 'skipped', revision: 900 });
    bench.draw();
    expect((await rowsOf(session)).map((row) => jsonLine(row))).toEqual([
      '{"type":"gap","from":51,"to":900}',
    ]);
  });

  test('shows an event that arrives after progress has passed it', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, { kind: 'progress', revision: 50 }, events(20, 20));
    bench.draw();
    expect(session.events.kept).toBe(1);
  });

  test.each([
    [true, []],
    [false, [{ from: 12, to: 12 }]],
  ])('shows a gap for a compacted last revision unless it is complete: %s', (isComplete, gaps) => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, { ...events(12, 12), isComplete } as WatchItem);
    bench.send({ kind: 'compacted', compactRevision: 13 });
    bench.draw();
    const rows = Array.from({ length: session.events.length }, (_, i) => session.events.at(i));
    expect(rows.flatMap((row) => gapOf(row as LogEvent) ?? [])).toEqual(gaps);
  });

  test('shows new events after the store is restored to an older revision', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 20));
    bench.send({ kind: 'reconnecting', nextRevision: 21, error: 'gone' });
    bench.send({ kind: 'replaced', revision: 5 }, { kind: 'opened', revision: 5, node: 'n1' });
    expect([session.status, session.replacedRevision]).toEqual(['live', 5]);
    bench.send(events(6, 7));
    bench.draw();
    expect(session.events.kept).toBe(12);
    expect(session.events.at(12)?.modRevision).toBe(7);
    expect(gapOf(session.events.at(10) as LogEvent)).toEqual({ from: 0, to: 5 });
    session.stop();
    session.restart();
    expect(bench.startRevision).toBe(7);
  });

  test('remembers a reconnect that could not be checked for a restore', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened);
    expect(session.isUnchecked).toBe(false);
    bench.send({ kind: 'opened', revision: 9, node: 'n1', isUnchecked: true }, opened);
    expect([session.status, session.isUnchecked]).toEqual(['live', true]);
  });

  test('restarts after the revision at which it was stopped, and reports a failure', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened);
    session.stop();
    expect(session.status).toBe('stopped');
    session.restart();
    // No event arrived after the watch opened at 10, so it resumes from 11.
    expect(bench.startRevision).toBe(11);
    bench.opened.at(-1)?.end(new ContractCallError('Internal', 'main is gone'));
    expect(session.status).toBe('failed');
    expect(session.error).toBe('main is gone');
  });

  test('resumes without a gap when the connection to the main process returns', () => {
    const bench = new Bench();
    const board = bench.board();
    const session = board.start(target(''));
    bench.send(opened, events(11, 20));
    bench.opened[0]?.end(new ContractCallError('Unavailable', 'lost'));
    expect(session?.status).toBe('lost');
    board.resumeLost();
    expect(bench.startRevision).toBe(20);
    bench.send(events(20, 21));
    bench.draw();
    expect(session?.events.length).toBe(11);
  });

  test('applies events without a frame once too many are waiting', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 10 + MAX_WAITING_EVENTS));
    expect(session.events.length).toBe(MAX_WAITING_EVENTS);
  });

  test('restarts from the requested revision if no event arrived', () => {
    const bench = new Bench();
    const session = bench.session(1);
    session.stop();
    session.restart();
    expect(bench.startRevision).toBe(1);
  });

  test('counts dropped events, and resets the count when cleared', () => {
    const bench = new Bench();
    const session = bench.session(0, new EventLog(3));
    bench.send(opened, events(11, 15));
    bench.draw();
    expect([session.events.length, session.events.dropped]).toEqual([3, 2]);
    expect(session.events.at(0)?.modRevision).toBe(13);
    expect([
      session.events.indexOfSeq(3),
      session.events.indexOfSeq(5),
      session.events.indexOfSeq(1),
    ]).toEqual([0, 2, -1]);
    session.clear();
    expect([session.events.length, session.events.dropped]).toEqual([0, 0]);
    bench.send(events(16, 16));
    bench.draw();
    expect([session.events.length, session.events.dropped]).toEqual([1, 0]);
    expect(session.events.at(0)?.modRevision).toBe(16);
  });

  test('reports the event rate, which falls to zero when idle', () => {
    const bench = new Bench();
    const session = bench.session();
    bench.send(opened, events(11, 110));
    session.tick();
    expect(session.rate.perSecond).toBe(50);
    bench.nowMs += 5_000;
    session.tick();
    expect(session.rate.perSecond).toBe(0);
  });

  test('reports lag instead of a rate while it replays history or falls behind the store', () => {
    const bench = new Bench();
    const board = bench.board();
    const session = board.start(target('', { startRevision: 2 })) as WatchSession;
    /** Sends one event every 100 ms for a second. */
    const second = (from: number) => {
      for (let i = 0; i < 10; i++) {
        bench.nowMs += 100;
        bench.send(events(from + i, from + i));
      }
      board.tick();
    };
    bench.send({ kind: 'opened', revision: 1_000, node: 'n1' });
    second(2);
    expect(session.lag.behind).toEqual({ at: 11, of: 1_000 });
    expect([session.rate.perSecond, board.eventsPerSecond]).toEqual([null, null]);
    second(1_000);
    expect(session.lag.behind).toBeNull();
    // The store revision seen elsewhere shows that the watch lags.
    board.seen.observe(bench.nowMs, 9_000);
    second(1_010);
    second(1_020);
    expect(session.lag.behind).toBeNull();
    second(1_030);
    expect(session.lag.behind).toEqual({ at: 1_039, of: 9_000 });
    expect(session.rate.seconds.slice(-2)).toEqual([10, null]);
    bench.nowMs += 4_000;
    board.tick();
    expect([session.lag.behind, session.rate.perSecond]).toEqual([null, 0]);
  });
});

describe('the board', () => {
  test('shows the newest watch, steps through the others, and keeps all of them running', () => {
    const bench = new Bench();
    const board = bench.board();
    for (const name of ['a', 'b', 'c']) board.start(target(name));
    expect(board.activeId).toBe(3);
    board.step(1);
    expect(board.activeId).toBe(1);
    board.step(-1);
    expect(board.activeId).toBe(3);
    expect(bench.opened.map((stream) => stream.closed)).toEqual([false, false, false]);
  });

  test('pauses and resumes all watches together', () => {
    const bench = new Bench();
    const board = bench.board();
    board.start(target('a'));
    board.start(target('b'));
    expect(board.isAnyRunning).toBe(true);
    board.pauseAll();
    expect(board.sessions.map((session) => session.hold.reason)).toEqual(['paused', 'paused']);
    expect(board.isAnyRunning).toBe(false);
    board.resumeAll();
    expect(board.isAnyRunning).toBe(true);
  });

  test('saves disconnected watches with the number of events that will not be replayed', () => {
    const bench = new Bench();
    const board = bench.board();
    board.start(target('a'));
    bench.send(opened, events(11, 1_500));
    bench.draw();
    bench.opened[0]?.end(new ContractCallError('Unavailable', 'lost'));
    const saved = board.saved();
    expect(saved.targets).toMatchObject([{ startRevision: 501, dropped: 490 }]);
    const next = new Bench();
    const again = next.board();
    again.restore(saved);
    next.send(events(501, 1_500));
    next.draw();
    expect([again.active?.events.kept, again.active?.events.dropped]).toEqual([1_000, 490]);
  });

  test.each([
    ['had been listed', false, 15, []],
    ['were written after the reload', false, 18, [{ from: 17, to: 17 }]],
    ['were only buffered', true, 15, [{ from: 12, to: 14 }]],
  ])(
    'marks a gap after a reload only for unlisted revisions, if the compacted ones %s',
    async (_, pauses, compactRevision, gaps) => {
      const bench = new Bench();
      const board = bench.board();
      const session = board.start(target(''));
      bench.send(opened, completeBatch(event(11)));
      if (pauses) session?.pause();
      bench.send(completeBatch(event(12)), { kind: 'progress', revision: 16 });
      const again = bench.board();
      again.restore(board.saved());
      bench.send({ kind: 'compacted', compactRevision }, { ...opened, revision: 18 });
      bench.draw();
      const rows = await rowsOf(again.active as WatchSession);
      expect(rows.flatMap((row) => gapOf(row) ?? [])).toEqual(gaps);
    },
  );

  test('rejects watches beyond the limit, and activates another when one is closed', () => {
    const bench = new Bench();
    const board = bench.board();
    const every = target('');
    for (let i = 0; i < MAX_SESSIONS; i++) board.start(every);
    expect(board.start(every)).toBeNull();
    board.activeId = 3;
    board.close(3);
    expect(board.activeId).toBe(4);
    board.close(1);
    expect(board.activeId).toBe(4);
    expect(bench.opened[2]?.closed).toBe(true);
    expect(board.start(every)).not.toBeNull();
  });
});
