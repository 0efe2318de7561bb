// @module-tag integration
import { describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { MAX_KEPT_BYTES, unpackRecords } from '#base/request-record.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { RequestsResponse } from '#proto/raftdeck/recorder.ts';
import { encodeRequests } from './codec.ts';
import { callerAt, RequestRecorder } from './recorder.ts';

const HOLD_MS = 1_000;
const CALLER = callerAt('127.0.0.1:1', 'test');

function setUp() {
  const clock = new FakeClock();
  const recorder = new RequestRecorder(clock, silentLogger, 'info');
  const read = (reader: string, from = 0, holdMs = HOLD_MS) =>
    recorder.read({ reader, from, holdMs });
  const add = (text: string | Buffer, caller = CALLER) =>
    recorder.exchanged('/test/Call', caller, { request: Buffer.from(text) });
  return { clock, recorder, read, add };
}

function texts({ chunks }: RequestsResponse): string[] {
  const records = chunks.flatMap((chunk) => unpackRecords(chunk.records));
  return records.map(({ request }) => Buffer.from(request).toString());
}

describe('the request recorder', () => {
  it('is on from the first read until its last reader stops or times out', () => {
    const { clock, recorder, read } = setUp();
    expect(recorder.isOn).toBe(false);
    read('a');
    read('b');
    read('a', 0, 0);
    expect(recorder.isOn).toBe(true);
    clock.advance(HOLD_MS);
    expect(recorder.isOn).toBe(false);
    expect(read('b').isNewReader).toBe(true);
  });

  it('gives each reader the records since it started, and repeats those of a lost response', () => {
    const { read, add } = setUp();
    const start = read('a');
    add('1');
    read('b');
    add('2');
    expect(texts(read('a', start.next))).toEqual(['1', '2']);
    const again = read('a', start.next);
    expect(texts(again)).toEqual(['1', '2']);
    expect(texts(read('a', again.next))).toEqual([]);
    expect(texts(read('b'))).toEqual(['2']);
  });

  it('frees the records with the last reader, and ignores a position from before that', () => {
    const { read, add } = setUp();
    const { next } = read('a');
    add('old');
    expect(texts(read('a', next, 0))).toEqual(['old']);
    add('unrecorded');
    read('a', next);
    add('new');
    const response = read('a', next);
    expect([texts(response), response.dropped]).toEqual([['new'], 0]);
  });

  it('drops the oldest records beyond 16 MiB, and counts exactly those', () => {
    const { read, add } = setUp();
    let response = read('a');
    for (let i = 0; i < 1_000; i++) add(`${i} `.padEnd(2 * MAX_KEPT_BYTES, 'x'));
    response = read('a', response.next);
    const { dropped } = response;
    const kept = texts(response);
    while (response.more) {
      response = read('a', response.next);
      expect(response.dropped).toBe(0);
      kept.push(...texts(response));
    }
    expect(kept.length * MAX_KEPT_BYTES).toBeLessThanOrEqual(16 * 1024 * 1024);
    expect(kept.map((text) => Number.parseInt(text, 10))).toEqual(
      Array.from({ length: 1_000 - dropped }, (_, i) => dropped + i),
    );
  });

  it('reuses the memory of records only after every reader has acknowledged them', () => {
    const { read, add } = setUp();
    let { next } = read('fast');
    read('slow');
    const sent = Array.from({ length: 60 }, (_, i) => `${i} `.padEnd(MAX_KEPT_BYTES, 'x'));
    const exchange = (batch: string[]) => {
      for (const text of batch) add(text);
      const response = read('fast', next);
      expect(texts(RequestsResponse.decode(Buffer.concat(encodeRequests(response))))).toEqual(
        batch,
      );
      ({ next } = response);
    };
    for (let i = 0; i < sent.length; i += 10) exchange(sent.slice(i, i + 10));
    const last = read('slow', 0, 0);
    for (let i = 0; i < 3; i++) exchange(sent.toReversed());
    expect(texts(last)).toEqual(sent);
  });

  it('keeps the caller of each record when one address changes its user', () => {
    const { read, add } = setUp();
    read('a');
    const users = ['ann', 'bob', 'ann'];
    for (const user of users) add('x', callerAt(CALLER.address, 'test', user));
    const [{ records, callers } = expect.unreachable()] = read('a').chunks;
    expect(unpackRecords(records).map(({ caller }) => callers[caller]?.user)).toEqual(users);
  });

  it('limits the number of readers', () => {
    const { read } = setUp();
    for (let i = 0; i < 32; i++) read(`${i}`);
    expect(() => read('one more')).toThrow('too many request readers');
  });
});
