import { describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { LogLine } from '#contract/logs/logs.ts';
import { FakeClient } from '#testing/fake-client.ts';
import {
  fieldsText,
  LogBuffer,
  lineJson,
  MAX_HELD,
  MAX_LINES,
  nameMembers,
} from './log-buffer.svelte.ts';
import { LogStream } from './log-stream.svelte.ts';

function line(
  node: string,
  seq: number,
  atMs: number | null,
  change: Partial<LogLine> = {},
): LogLine {
  return { node, seq, atMs, level: 'info', message: `m${seq}`, fields: {}, ...change };
}

const order = (buffer: LogBuffer) => buffer.shown.map((l) => `${l.node}${l.seq}`).join(' ');

describe('LogBuffer', () => {
  it('merges nodes by time, whatever order they come in', () => {
    const buffer = new LogBuffer();
    buffer.appendLines([line('a', 1, 10), line('a', 2, 30)]);
    buffer.appendLines([line('b', 1, 20), line('b', 2, 40)]);
    buffer.appendLines([line('a', 3, 35)]);
    expect(order(buffer)).toBe('a1 b1 a2 a3 b2');
  });

  it('keeps the order of a node if a line has no time or the clock goes backwards', () => {
    const buffer = new LogBuffer();
    buffer.appendLines([line('a', 1, 10), line('a', 2, null), line('a', 3, 5), line('b', 1, 7)]);
    expect(order(buffer)).toBe('b1 a1 a2 a3');
  });

  it('filters by node, level and every word in message and fields', () => {
    const buffer = new LogBuffer();
    buffer.appendLines([
      line('a', 1, 1, { level: 'debug' }),
      line('a', 2, 2, { level: 'warn', message: 'peer lost', fields: { peer: 'B2' } }),
      line('b', 1, 3, { level: 'error', message: 'peer lost' }),
    ]);
    buffer.minLevel = 'warn';
    expect(order(buffer)).toBe('a2 b1');
    buffer.node = 'a';
    expect(order(buffer)).toBe('a2');
    buffer.showAll();
    buffer.query = 'LOST peer=b2';
    expect(order(buffer)).toBe('a2');
    expect(buffer.isFiltered).toBe(true);
    expect([buffer.total, buffer.warnings, buffer.errors]).toEqual([3, 1, 1]);
  });

  it('holds lines while paused, and shows them on resume', () => {
    const buffer = new LogBuffer();
    buffer.appendLines([line('a', 1, 1)]);
    buffer.pause(99);
    buffer.appendLines([line('a', 2, 2)]);
    expect(order(buffer)).toBe('a1');
    expect([buffer.heldCount, buffer.pausedAtMs]).toEqual([1, 99]);
    buffer.resume();
    expect(order(buffer)).toBe('a1 a2');
    expect(buffer.heldCount).toBe(0);
  });

  it('limits displayed and held lines, and counts the dropped ones', () => {
    const buffer = new LogBuffer();
    const many = (from: number, count: number) =>
      Array.from({ length: count }, (_, i) => line('a', from + i, from + i));
    buffer.appendLines(many(0, MAX_LINES + 1));
    expect(buffer.total).toBeLessThanOrEqual(MAX_LINES);
    expect(buffer.dropped + buffer.total).toBe(MAX_LINES + 1);
    expect(buffer.shown[buffer.shown.length - 1]?.seq).toBe(MAX_LINES);
    buffer.pause(0);
    buffer.appendLines(many(MAX_LINES + 1, MAX_HELD + 7));
    expect([buffer.heldCount, buffer.heldDropped]).toEqual([MAX_HELD, 7]);
  });

  it('starts where all nodes have lines, and counts and loads older lines', () => {
    const buffer = new LogBuffer();
    // The chatty node's tail is truncated. The quiet node's tail starts at its first line.
    buffer.appendLines([line('quiet', 1, 10), line('chatty', 801, 20), line('quiet', 2, 30)]);
    expect([order(buffer), buffer.total, buffer.older]).toEqual(['chatty801 quiet2', 2, 801]);
    expect(buffer.begin).toMatchObject({ node: 'chatty', seq: 801 });
    buffer.node = 'quiet';
    expect([order(buffer), buffer.older, buffer.begin]).toEqual(['quiet1 quiet2', 0, null]);
    buffer.node = '';
    buffer.takeOlder('chatty', [line('chatty', 799, 5), line('chatty', 800, 15)]);
    expect([order(buffer), buffer.older]).toEqual([
      'chatty799 quiet1 chatty800 chatty801 quiet2',
      798,
    ]);
    buffer.takeOlder('chatty', []);
    expect([buffer.older, buffer.begin?.isEnd]).toEqual([798, true]);
    buffer.clear();
    buffer.appendLines([line('chatty', 802, 40)]);
    expect([order(buffer), buffer.older]).toEqual(['chatty802', 0]);
  });

  it('formats a line as text fields and as JSON', () => {
    const one = line('n1', 1, 0, { fields: { node: 'n1', urls: ['a'], term: 2 } });
    expect(fieldsText(one)).toBe('urls=["a"] term=2');
    expect(JSON.parse(lineJson(one))).toMatchObject({ time: '1970-01-01T00:00:00.000Z', term: 2 });
  });
});

describe('LogStream', () => {
  it('reloads the tail after the stream fails', () => {
    vi.useFakeTimers();
    const fake = new FakeClient();
    const buffer = new LogBuffer();
    const stream = new LogStream(fake.client, 'c1', buffer);
    fake.lastStream('logs.follow').push([line('a', 1, 1)]);
    fake.lastStream('logs.follow').end(new ContractCallError('Unavailable', 'lost'));
    expect(stream.error).toBe('lost.');
    expect(buffer.total).toBe(1);
    vi.advanceTimersByTime(5_000);
    fake.lastStream('logs.follow').push([line('a', 1, 1), line('a', 2, 2)]);
    expect(order(buffer)).toBe('a1 a2');
    expect(stream.error).toBeNull();
    stream.dispose();
    vi.useRealTimers();
  });
});

it('shows known members by name, and finds them by name and by ID', () => {
  const [id, unknown] = ['8e9e05c52164694d', '91bc3c398fb3c146'];
  const elected = line('n1', 1, 10, { fields: { leader: id, peer: unknown } });
  const buffer = new LogBuffer();
  buffer.appendLines([elected, line('n1', 2, 20)]);
  buffer.memberNames = new Map([[id, 'n2']]);
  expect(nameMembers(fieldsText(elected), buffer.memberNames)).toBe(`leader=n2 peer=${unknown}`);
  expect(nameMembers(id, buffer.memberNames, true)).toBe(`n2 (${id})`);
  for (const query of ['leader=n2', `leader=${id}`]) {
    buffer.query = query;
    expect(buffer.shown).toEqual([elected]);
  }
});
