import { beforeEach, expect, test } from 'vitest';
import { KeyValue } from '#proto/etcd/kv.ts';
import { costOf, ReadScheduler } from './read-scheduler.ts';

const LARGE_BYTES = 1024 * 1024;

let timers: (() => void)[];
let turns: ReadScheduler;
let read: string[];
beforeEach(() => {
  timers = [];
  turns = new ReadScheduler({
    nowMs: () => 0,
    setTimer: (_delayMs, callback) => {
      timers.push(callback);
      return () => {};
    },
  });
  read = [];
});

function ask(peer: string, bytes = LARGE_BYTES, state = { aborted: false, isCongested: false }) {
  const response = turns.take(
    {
      peer,
      ...state,
      get aborted() {
        return state.aborted;
      },
      get isCongested() {
        return state.isCongested;
      },
    },
    () => {
      read.push(peer);
      return peer;
    },
    () => bytes,
  );
  return { response: Promise.resolve(response).catch(String), state };
}

/** Simulates one event-loop tick. */
function nextTurn(): void {
  timers.shift()?.();
}

test('runs any number of small reads immediately', () => {
  for (let i = 0; i < 10_000; i++) ask('a', 100);
  expect(read).toHaveLength(10_000);
});

test('runs one large read per event-loop tick, alternating between clients', async () => {
  const last = [ask('a'), ask('a'), ask('a'), ask('b'), ask('b')].at(-1);
  expect(read).toEqual(['a']);
  nextTurn();
  expect(read).toEqual(['a', 'a']);
  nextTurn();
  expect(read).toEqual(['a', 'a', 'b']);
  for (let turn = 0; turn < 3; turn++) nextTurn();
  expect(read).toEqual(['a', 'a', 'b', 'a', 'b']);
  expect(await last?.response).toBe('b');
});

test('delays the reads of a congested client without delaying other clients', () => {
  const slow = ask('a', 100, { aborted: false, isCongested: true });
  nextTurn();
  ask('b', 100);
  expect(read).toEqual(['b']);
  slow.state.isCongested = false;
  nextTurn();
  expect(read).toEqual(['b', 'a']);
});

test('skips the queued read of a cancelled call', async () => {
  const { response, state } = ask('a', 100, { aborted: false, isCongested: true });
  state.aborted = true;
  nextTurn();
  expect(await response).toContain('context canceled');
  expect(read).toEqual([]);
});

test('fails only the call whose read throws', async () => {
  ask('a');
  const reader = { peer: 'b', aborted: false };
  const failing = turns.take(
    reader,
    () => {
      throw new Error('compacted');
    },
    () => 0,
  );
  const failure = expect(failing).rejects.toThrow('compacted');
  const next = ask('c', 100);
  nextTurn();
  await failure;
  expect(await next.response).toBe('c');
});

test('the cost of a response grows with its entries and their values', () => {
  const entry = KeyValue.fromPartial({ value: Buffer.alloc(1_000) });
  expect(costOf([])).toBe(0);
  expect(costOf([entry, entry])).toBe(2 * costOf([entry]));
  expect(costOf([entry])).toBeGreaterThan(1_000);
});
