import { expect, it, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import {
  CATCH_UP_MS,
  FIRST_PROGRESS_MS,
  MAX_WAITING_BYTES,
  MergedWatch,
  type OpenPart,
} from './merged-watch.ts';

function part(name: string) {
  const state = { isPaused: false, push: (_: WatchItem) => {} };
  const watch = {
    requestProgress: vi.fn(),
    dispose: vi.fn(),
    pause: () => (state.isPaused = true),
    resume: () => (state.isPaused = false),
  };
  const open: OpenPart = (push) => {
    state.push = push;
    return watch;
  };
  const event = (modRevision: number, bytes = 0) =>
    ({
      key: Buffer.from(name),
      modRevision,
      value: Buffer.alloc(bytes),
    }) as unknown as WatchEventView;
  const events = (...revisions: number[]) =>
    state.push({ kind: 'events', events: revisions.map((revision) => event(revision)) });
  return { ...watch, state, open, event, events, push: (item: WatchItem) => state.push(item) };
}

/** Opens the range a at revision 10, and b at revision 12. */
function merge(startRevision: number) {
  const [a, b, clock] = [part('a'), part('b'), new FakeClock()];
  const sent: string[] = [];
  const send = (item: WatchItem) => {
    if (item.kind === 'events') sent.push(...item.events.map((e) => `${e.key}${e.modRevision}`));
    else if (item.kind !== 'progress') sent.push(item.kind);
  };
  const merged = new MergedWatch([a.open, b.open], startRevision, send, clock);
  a.push({ kind: 'opened', revision: 10, node: 'm' });
  expect(sent).toEqual([]);
  b.push({ kind: 'opened', revision: 12, node: 'm' });
  expect(sent.splice(0)).toEqual(['opened']);
  return { a, b, clock, sent, merged };
}

it('sends a revision once every range has reached it, in order', () => {
  const { a, b, sent } = merge(1);
  b.events(2, 5, 7);
  expect(sent).toEqual([]);
  expect(a.requestProgress).toHaveBeenCalled();
  a.events(3, 5);
  expect(sent).toEqual(['b2', 'a3', 'a5', 'b5']);
  a.push({ kind: 'progress', revision: 9 });
  expect(sent.at(-1)).toBe('b7');
});

it('holds a revision until its last fragment', () => {
  const { a, b, sent } = merge(1);
  b.push({ kind: 'progress', revision: 9 });
  a.push({ kind: 'events', events: [a.event(3), a.event(4)], isFragment: true });
  expect(sent).toEqual(['a3']);
  a.events(4);
  expect(sent).toEqual(['a3', 'a4', 'a4']);
});

it('starts a watch from now after the range that opened last', () => {
  const { a, b, sent, merged } = merge(0);
  a.events(11, 13);
  b.push({ kind: 'progress', revision: 13 });
  expect(sent).toEqual(['a13']);
  expect(merged.nextRevision).toBe(14);
});

it('reports a gap once, and sends no event from inside it', () => {
  const { a, b, sent } = merge(1);
  a.events(3);
  b.push({ kind: 'compacted', compactRevision: 8 });
  a.push({ kind: 'compacted', compactRevision: 8 });
  a.events(8);
  b.events(9);
  expect(sent).toEqual(['compacted', 'a8']);
});

it('is open again only once every range has reconnected', () => {
  const { a, b, sent } = merge(1);
  for (const one of [a, b]) one.push({ kind: 'reconnecting', nextRevision: 1, error: 'lost' });
  a.push({ kind: 'opened', revision: 20, node: 'm' });
  expect(sent).not.toContain('opened');
  b.push({ kind: 'opened', revision: 20, node: 'm' });
  expect(sent.at(-1)).toBe('opened');
});

it('pauses only the range that is far ahead', () => {
  const { a, b } = merge(1);
  a.push({ kind: 'events', events: [a.event(5, MAX_WAITING_BYTES)] });
  expect([a.state.isPaused, b.state.isPaused]).toEqual([true, false]);
  b.push({ kind: 'progress', revision: 5 });
  expect(a.state.isPaused).toBe(false);
});

it.each([
  ['fails if the server never reports progress', false, ['failed']],
  ['keeps waiting for a slow range of a server that reports progress', true, []],
])('%s', (_, hasProgress, expected) => {
  const { a, b, clock, sent } = merge(1);
  if (hasProgress) a.push({ kind: 'progress', revision: 4 });
  a.events(5);
  for (let ms = 0; ms <= FIRST_PROGRESS_MS; ms += CATCH_UP_MS) clock.advance(CATCH_UP_MS);
  expect(sent).toEqual(expected);
  expect(b.dispose).toHaveBeenCalledTimes(expected.length);
});
