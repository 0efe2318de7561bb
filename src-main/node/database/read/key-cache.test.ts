// @module-tag integration
import { expect, test } from 'vitest';
import { encodeDelete, encodePut, revisionKey } from '../../storage/schema/revisions.ts';
import { encodeEvents, type LogEvent } from '../log/log-events.ts';
import { KeyCache, type KeysAt } from './key-cache.ts';

function put(key: string, revision: number, value: string): LogEvent {
  const numbers = { createRevision: 2, modRevision: revision, sub: 0, version: 1, lease: 0n };
  const row = encodePut(Buffer.from(key), Buffer.from(value), numbers, 0, 0);
  return { eventKey: revisionKey(revision, 0), row };
}

function deletion(key: string, revision: number): LogEvent {
  return { eventKey: revisionKey(revision, 0), row: encodeDelete(Buffer.from(key), 2, 0) };
}

function endOf(known: KeysAt, key: string): string | null | undefined {
  const version = known.find(Buffer.from(key));
  return version === null ? null : version?.toString().slice(-2);
}

test('caches written keys and follows the log, until a log row omits its events', () => {
  const known = new KeyCache();
  known.wrote(2, 3, [put('a', 2, 'a2'), put('b', 3, 'b3')]);
  known.wrote(4, 5, [put('a', 4, 'a4'), deletion('b', 5)]);
  expect([known.revision, endOf(known, 'a'), endOf(known, 'b')]).toEqual([5, 'a4', null]);

  const events = encodeEvents([put('a', 6, 'a6'), put('c', 7, 'c7')]);
  known.follow([{ first: 6, last: 7, events }], 7);
  expect([known.revision, endOf(known, 'a'), endOf(known, 'c')]).toEqual([7, 'a6', undefined]);

  known.follow([{ first: 8, last: 9, events: undefined }], 9);
  expect([known.revision, endOf(known, 'a')]).toEqual([0, undefined]);
});

test('drops the cached keys if a write follows a gap in the revisions', () => {
  const known = new KeyCache();
  known.wrote(2, 2, [put('a', 2, 'a2')]);
  known.wrote(4, 4, [put('b', 4, 'b4')]);
  expect([known.revision, endOf(known, 'a'), endOf(known, 'b')]).toEqual([4, undefined, 'b4']);
});

test('packs small values next to each other in one buffer', () => {
  const known = new KeyCache();
  known.wrote(2, 3, [put('a', 2, 'a2'), put('b', 3, 'b3')]);
  const [a, b] = ['a', 'b'].map((key) => known.find(Buffer.from(key))) as [Buffer, Buffer];
  expect(a.buffer === b.buffer).toBe(true);
  expect(b.byteOffset - a.byteOffset - a.length).toBeLessThan(16);
});

test('does not cache a huge key, and evicts nothing for it', () => {
  const known = new KeyCache();
  known.wrote(2, 2, [put('a', 2, 'a2')]);
  const key = Buffer.alloc(33 * 1024 * 1024);
  known.learn([{ key, version: null }], 2);
  expect([known.has(key), endOf(known, 'a')]).toEqual([false, 'a2']);
});

test('drops a key whose new value is too large', () => {
  const known = new KeyCache();
  known.wrote(2, 2, [put('a', 2, 'a2')]);
  known.wrote(3, 3, [put('a', 3, 'x'.repeat(20_000))]);
  expect(endOf(known, 'a')).toBeUndefined();
});

test('admits few one-off keys when it is full, but admits a frequently read key', () => {
  const known = new KeyCache();
  const learn = (name: string) =>
    known.learn([{ key: Buffer.from(name), version: Buffer.alloc(16_000) }], 2);
  const namesOf = (kind: string, length: number) => Array.from({ length }, (_, i) => kind + i);
  namesOf('early', 2_200).forEach(learn);
  const passing = namesOf('passing', 310);
  passing.forEach(learn);
  expect(passing.filter((name) => known.has(Buffer.from(name)))).toHaveLength(10);
  for (let i = 0; i < 31; i++) learn('often');
  expect(endOf(known, 'often')).toBeDefined();
  // A write always updates a cached key.
  expect(endOf(known, 'early99')).toBeDefined();
  known.wrote(3, 3, [put('early99', 3, 'e3')]);
  expect(endOf(known, 'early99')).toBe('e3');
});

test('previews the keys after a batch without changing the cache', () => {
  const known = new KeyCache();
  known.wrote(2, 4, [put('a', 2, 'a2'), put('b', 3, 'b3'), put('c', 4, 'c4')]);
  const events = [put('a', 5, 'a5'), deletion('b', 6)];
  const ends = (keys: KeysAt) => ['a', 'b', 'c'].map((key) => endOf(keys, key));
  expect(ends(known.after(4, 6, events))).toEqual(['a5', null, 'c4']);
  expect(ends(known)).toEqual(['a2', 'b3', 'c4']);
  // Other nodes have written in between.
  expect(ends(known.after(5, 7, events))).toEqual(['a5', null, undefined]);
});
