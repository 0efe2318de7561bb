import { once } from 'node:events';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { Event, KeyValue } from '#proto/etcd/kv.ts';
import { WatchResponse } from '#proto/etcd/rpc.ts';
import { readInFragments } from './watch-responses.ts';

const RESPONSES = 6;
const EVENTS_PER_RESPONSE = 5;
const value = Buffer.alloc(600_000);

it.each([false, true])(
  'splits responses in order, with a bounded buffer (pausing: %s)',
  async (pauses) => {
    expectToCross('watch: large response');
    let sent = 0;
    const nextEvent = () => ({
      ...Event.create(),
      kv: { ...KeyValue.create(), value, modRevision: ++sent },
    });
    const nextResponse = () => ({
      ...WatchResponse.create(),
      events: Array.from({ length: EVENTS_PER_RESPONSE }, nextEvent),
    });
    const stream: Readable = new Readable({
      objectMode: true,
      read: () =>
        setImmediate(() =>
          stream.push(sent < RESPONSES * EVENTS_PER_RESPONSE ? nextResponse() : null),
        ),
    });
    const revisions: unknown[] = [];
    const flags: boolean[] = [];
    let mostBuffered = 0;
    let isPaused = false;
    readInFragments(stream, ({ events, fragment }) => {
      expect(isPaused).toBe(false);
      mostBuffered = Math.max(mostBuffered, sent - revisions.length);
      revisions.push(...events.map(({ kv }) => kv?.modRevision));
      flags.push(fragment);
      if (!pauses) return;
      isPaused = true;
      stream.pause();
      setImmediate(() => {
        isPaused = false;
        stream.resume();
      });
    });
    await once(stream, 'end');
    expect(revisions).toEqual(
      Array.from({ length: RESPONSES * EVENTS_PER_RESPONSE }, (_, i) => i + 1),
    );
    expect(flags).toEqual(Array(RESPONSES).fill([true, true, false]).flat());
    expect(mostBuffered).toBeLessThanOrEqual(2 * EVENTS_PER_RESPONSE);
  },
);
