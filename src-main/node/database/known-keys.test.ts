import { expect, test } from 'vitest';
import { encodeDelete, encodePut, revisionKey } from '../storage/schema/revisions.ts';
import { type KeysAt, KnownKeys } from './known-keys.ts';
import { encodeEvents, type LogEvent } from './log-events.ts';

function put(key: string, revision: number, value: string): LogEvent {
  const numbers = { createRevision: 2, modRevision: revision, sub: 0, version: 1, lease: 0n };
  const row = encodePut(Buffer.from(key), Buffer.from(value), numbers, 0, 0);
  return { place: revisionKey(revision, 0), row };
}

function deletion(key: string, revision: number): LogEvent {
  return { place: revisionKey(revision, 0), row: encodeDelete(Buffer.from(key), 2, 0) };
}

function endOf(known: KeysAt, key: string): string | null | undefined {
  const version = known.find(key)?.version;
  return version === null ? null : version?.toString().slice(-2);
}

test('keys that a node has written are known, until others have written too much', () => {
  const known = new KnownKeys();
  known.wrote(2, 3, [put('a', 2, 'a2'), put('b', 3, 'b3')]);
  known.wrote(4, 5, [put('a', 4, 'a4'), deletion('b', 5)]);
  expect([known.revision, endOf(known, 'a'), endOf(known, 'b')]).toEqual([5, 'a4', null]);

  const events = encodeEvents([put('a', 6, 'a6'), put('c', 7, 'c7')]);
  known.follow([{ first: 6, last: 7, events }], 7);
  expect([known.revision, endOf(known, 'a'), endOf(known, 'c')]).toEqual([7, 'a6', undefined]);

  const held = known.find('a');
  known.follow([{ first: 8, last: 9, events: undefined }], 9);
  expect([known.revision, held?.version]).toEqual([0, undefined]);
});

test('what was written behind something unknown is all that is known', () => {
  const known = new KnownKeys();
  known.wrote(2, 2, [put('a', 2, 'a2')]);
  known.wrote(4, 4, [put('b', 4, 'b4')]);
  expect([known.revision, known.find('a'), endOf(known, 'b')]).toEqual([4, undefined, 'b4']);
});

test('a small value keeps no more memory than it has bytes', () => {
  const known = new KnownKeys();
  known.wrote(2, 2, [put('a', 2, 'a2')]);
  const version = known.find('a')?.version as Buffer;
  expect(version.buffer.byteLength).toBe(version.length);
});

test('once it is full it keeps few of the keys that pass, and one that comes again and again', () => {
  const known = new KnownKeys();
  const learn = (name: string) => known.learn(new Map([[name, Buffer.alloc(16_000)]]), 2);
  const namesOf = (kind: string, length: number) => Array.from({ length }, (_, i) => kind + i);
  namesOf('early', 2_000).forEach(learn);
  const passing = namesOf('passing', 310);
  passing.forEach(learn);
  expect(passing.filter((name) => known.find(name) !== undefined)).toHaveLength(10);
  for (let i = 0; i < 31; i++) learn('often');
  expect(known.find('often')).toBeDefined();
  // What it has is never left as it was.
  known.wrote(3, 3, [put('early9', 3, 'e3')]);
  expect(endOf(known, 'early9')).toBe('e3');
});

test('keys are told as they will be after a batch, which changes nothing yet', () => {
  const known = new KnownKeys();
  known.wrote(2, 4, [put('a', 2, 'a2'), put('b', 3, 'b3'), put('c', 4, 'c4')]);
  const events = [put('a', 5, 'a5'), deletion('b', 6)];
  const ends = (keys: KeysAt) => ['a', 'b', 'c'].map((key) => endOf(keys, key));
  expect(ends(known.after(4, 6, events))).toEqual(['a5', null, 'c4']);
  expect(ends(known)).toEqual(['a2', 'b3', 'c4']);
  // Others have written in between.
  expect(ends(known.after(5, 7, events))).toEqual(['a5', null, undefined]);
});
