import { describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import type { ServerFrame } from '#contract/wire.ts';
import { STREAM_QUEUE_ITEMS } from '#contract/wire.ts';
import { failure } from '../shared/errors.ts';
import { featureOf, featuresOf } from '../testing/features.ts';
import {
  type CallHandlers,
  MAX_CALLS,
  MAX_STREAMS,
  Session,
  type StreamHandlers,
} from './dispatcher.ts';
import type { StreamSink } from './stream.ts';

const TEXT = { en: 'a', zh: 'b' };
const LISTED = { id: 'one', title: TEXT, summary: TEXT, members: 1, steps: [] };

interface Source {
  sink: StreamSink<never>;
  input: unknown;
  disposed: boolean;
  paused: boolean;
}

/** Creates a session whose handlers the test controls. */
function setUp() {
  const frames: ServerFrame[] = [];
  const sources: Source[] = [];
  const waiting: { resolve(value: unknown): void; signal: AbortSignal }[] = [];
  const open = (input: unknown, sink: StreamSink<never>) => {
    const source: Source = { sink, input, disposed: false, paused: false };
    sources.push(source);
    return {
      pause: () => {
        source.paused = true;
      },
      resume: () => {
        source.paused = false;
      },
      dispose: () => {
        source.disposed = true;
      },
    };
  };
  const calls: Partial<CallHandlers> = {
    'scenarios.list': () => [LISTED],
    'storeComparison.topics': () => {
      throw failure('NotFound', 'no notes', 'write some');
    },
    'clusters.list': () => {
      throw new TypeError('a defect');
    },
    'keys.count': (input) => ({ count: input.key.length, revision: 1 }),
    'app.info': (_, { signal }) =>
      new Promise((resolve) => waiting.push({ resolve: resolve as (v: unknown) => void, signal })),
  };
  const streams = {
    'clusters.follow': { mode: 'latest', open },
    'logs.follow': { mode: 'queue', open, sizeOf: () => ({ count: 1, bytes: 10 }) },
    'watch.open': {
      mode: 'queue',
      open: () => {
        throw failure('NotFound', 'there is no cluster x');
      },
    },
  } as unknown as StreamHandlers;
  const session = new Session(
    featuresOf(calls, streams),
    (frame) => frames.push(frame),
    silentLogger,
  );
  return { session, frames, sources, waiting };
}

/** Runs all pending callbacks. */
async function settle(): Promise<void> {
  for (let i = 0; i < 5; i++) await new Promise((resolve) => setImmediate(resolve));
}

const LOGS = { clusterId: 'dev', tail: 0 };

describe('Session: calls', () => {
  it('returns the result of a call', async () => {
    const { session, frames } = setUp();
    session.receive({ t: 'call', id: 7, name: 'scenarios.list', input: {} });
    await settle();
    expect(frames).toEqual([{ t: 'result', id: 7, output: [LISTED] }]);
  });

  it('accepts a call whose input the encoder omitted', async () => {
    const { session, frames } = setUp();
    session.receive({ t: 'call', id: 1, name: 'scenarios.list' });
    await settle();
    expect(frames[0]?.t).toBe('result');
  });

  it.each([
    ['nope', {}, 'Unsupported', /unknown call "nope"/],
    ['__proto__', {}, 'Unsupported', /unknown call/],
    ['toString', {}, 'Unsupported', /unknown call/],
    ['scenarios.list', { extra: 1 }, 'InvalidArgument', /extra/],
    ['keys.count', { clusterId: 'a b', key: new Uint8Array(1) }, 'InvalidArgument', /clusterId/],
    ['keys.count', { clusterId: 'a', key: 'text' }, 'InvalidArgument', /key/],
    ['keys.count', { clusterId: 'a', key: new Uint8Array(65_537) }, 'InvalidArgument', /65536/],
    ['keys.count', null, 'InvalidArgument', /clusterId/],
    ['keys.count', [1, 2], 'InvalidArgument', /object/],
    ['storeComparison.topics', {}, 'NotFound', /no notes/],
    ['clusters.list', {}, 'Internal', /a defect/],
  ])('rejects %s(%j) with %s', async (name, input, code, message) => {
    const { session, frames } = setUp();
    session.receive({ t: 'call', id: 1, name, input });
    await settle();
    expect(frames).toHaveLength(1);
    const [frame] = frames;
    expect(frame).toMatchObject({ t: 'error', id: 1, error: { code } });
    expect(frame?.t === 'error' && frame.error.message).toMatch(message);
  });

  it('includes the hint in an error', async () => {
    const { session, frames } = setUp();
    session.receive({ t: 'call', id: 1, name: 'storeComparison.topics', input: {} });
    await settle();
    expect(frames[0]).toMatchObject({ error: { hint: 'write some' } });
  });

  it('aborts a cancelled call, and sends no late result', async () => {
    const { session, frames, waiting } = setUp();
    session.receive({ t: 'call', id: 3, name: 'app.info', input: {} });
    session.receive({ t: 'cancel', id: 3 });
    await settle();
    expect(waiting[0]?.signal.aborted).toBe(true);
    waiting[0]?.resolve({});
    await settle();
    expect(frames).toMatchObject([{ t: 'error', id: 3, error: { code: 'Cancelled' } }]);
    session.receive({ t: 'cancel', id: 99 });
  });

  it('rejects an ID that is in use, and more calls than its limit', async () => {
    const { session, frames, waiting } = setUp();
    for (let id = 0; id < MAX_CALLS; id++) {
      session.receive({ t: 'call', id, name: 'app.info', input: {} });
    }
    session.receive({ t: 'call', id: 0, name: 'app.info', input: {} });
    session.receive({ t: 'call', id: MAX_CALLS, name: 'app.info', input: {} });
    await settle();
    expect(frames).toMatchObject([
      { t: 'error', id: 0, error: { code: 'InvalidArgument' } },
      { t: 'error', id: MAX_CALLS, error: { code: 'Unavailable' } },
    ]);
    waiting[0]?.resolve({ done: true });
    await settle();
    expect(frames[2]).toEqual({ t: 'result', id: 0, output: { done: true } });
  });

  it('aborts its calls and sends nothing after dispose()', async () => {
    const { session, frames, waiting, sources } = setUp();
    session.receive({ t: 'call', id: 1, name: 'app.info', input: {} });
    session.receive({ t: 'open', id: 2, name: 'clusters.follow', input: {}, credits: 1 });
    await settle();
    session.dispose();
    expect(waiting[0]?.signal.aborted).toBe(true);
    expect(sources[0]?.disposed).toBe(true);
    waiting[0]?.resolve({});
    sources[0]?.sink.push({} as never);
    session.receive({ t: 'call', id: 5, name: 'scenarios.list', input: {} });
    await settle();
    expect(frames).toEqual([]);
  });

  it('survives a transport that throws', async () => {
    const broken = () => {
      throw new Error('cannot encode');
    };
    const features = featuresOf({ 'scenarios.list': () => ({}) });
    const session = new Session(features, broken, silentLogger);
    session.receive({ t: 'call', id: 1, name: 'scenarios.list', input: {} });
    await settle();
    expect(session.receive({ t: 'cancel', id: 1 })).toBe(true);
  });
});

describe('Session: features that load on first use', () => {
  it('keeps the order of the frames while a feature loads', async () => {
    const loading = Promise.withResolvers<void>();
    const handled: string[] = [];
    const feature = featureOf(
      { 'scenarios.list': () => handled.push('call') },
      { 'logs.follow': { mode: 'queue', open: () => ({ dispose: () => handled.push('close') }) } },
    );
    const find = async (name: string) => {
      if (name === 'logs.follow') await loading.promise;
      return feature;
    };
    const session = new Session({ find }, () => {}, silentLogger);
    session.receive({ t: 'open', id: 1, name: 'logs.follow', input: LOGS, credits: 1 });
    session.receive({ t: 'close', id: 1 });
    session.receive({ t: 'call', id: 2, name: 'scenarios.list' });
    await settle();
    expect(handled).toEqual([]);
    loading.resolve();
    await settle();
    expect(handled.toSorted()).toEqual(['call', 'close']);
  });

  it('responds with an error if a feature cannot be loaded', async () => {
    const frames: ServerFrame[] = [];
    const find = () => Promise.reject(new Error('Cannot find module'));
    const session = new Session({ find }, (frame) => frames.push(frame), silentLogger);
    session.receive({ t: 'call', id: 1, name: 'scenarios.list' });
    await settle();
    expect(frames).toMatchObject([{ t: 'error', id: 1, error: { code: 'Internal' } }]);
  });
});

describe('Session: a dry run', () => {
  it('runs reads, and rejects the calls and streams that write before their handlers', async () => {
    const frames: ServerFrame[] = [];
    const features = featuresOf(
      { 'keys.hasV2': () => ({ hasKeys: false }), 'keys.put': () => ({}) },
      { 'keys.resume': { mode: 'latest', open: () => ({ dispose() {} }) } },
    );
    const session = new Session(features, (frame) => frames.push(frame), silentLogger);
    const request = { input: { clusterId: 'dev' }, dryRun: true };
    session.receive({ t: 'call', id: 1, name: 'keys.hasV2', ...request });
    session.receive({ t: 'call', id: 2, name: 'keys.put', ...request });
    session.receive({ t: 'open', id: 3, name: 'keys.resume', credits: 1, ...request });
    await settle();
    const error = { code: 'PermissionDenied', outcome: 'notApplied' };
    expect(frames.toSorted((a, b) => a.id - b.id)).toMatchObject([
      { t: 'result' },
      { t: 'error', error },
      { t: 'end', error },
    ]);
  });
});

describe('Session: malformed frames', () => {
  it.each([
    null,
    undefined,
    42,
    'call',
    [],
    {},
    { t: 'call' },
    { t: 'call', id: -1, name: 'scenarios.list', input: {} },
    { t: 'call', id: 1.5, name: 'scenarios.list' },
    { t: 'call', id: '1', name: 'scenarios.list' },
    new Uint8Array(8),
  ])('rejects %j without a response', async (frame) => {
    const { session, frames } = setUp();
    expect(session.receive(frame)).toBe(false);
    await settle();
    expect(frames).toEqual([]);
  });

  it.each([
    { t: 'nope', id: 1 },
    { t: 'call', id: 1 },
    { t: 'call', id: 1, name: 'x'.repeat(65), input: {} },
    { t: 'call', id: 1, name: 'scenarios.list', input: {}, extra: true },
    { t: 'open', id: 1, name: 'logs.follow', input: LOGS },
    { t: 'open', id: 1, name: 'logs.follow', input: LOGS, credits: 0 },
    { t: 'open', id: 1, name: 'logs.follow', input: LOGS, credits: Number.NaN },
    { t: 'credit', id: 1, credits: -5 },
  ])('responds to %j with InvalidArgument', async (frame) => {
    const { session, frames } = setUp();
    expect(session.receive(frame)).toBe(true);
    await settle();
    expect(frames).toMatchObject([{ t: 'error', id: 1, error: { code: 'InvalidArgument' } }]);
  });
});

describe('Session: streams', () => {
  async function openLogs(credits: number) {
    const all = setUp();
    all.session.receive({ t: 'open', id: 1, name: 'logs.follow', input: LOGS, credits });
    await settle();
    const source = all.sources[0] as Source;
    return { ...all, source, push: (item: unknown) => source.sink.push(item as never) };
  }

  it('sends items that arrive together as one batch, for one credit', async () => {
    const { frames, push } = await openLogs(2);
    push('a');
    push('b');
    await settle();
    push('c');
    await settle();
    push('d');
    await settle();
    expect(frames).toEqual([
      { t: 'items', id: 1, items: ['a', 'b'] },
      { t: 'items', id: 1, items: ['c'] },
    ]);
  });

  it('resumes sending when credits arrive', async () => {
    const { session, frames, push } = await openLogs(1);
    for (const item of ['a', 'b', 'c']) {
      push(item);
      await settle();
    }
    expect(frames).toHaveLength(1);
    session.receive({ t: 'credit', id: 1, credits: 1 });
    await settle();
    expect(frames[1]).toEqual({ t: 'items', id: 1, items: ['b', 'c'] });
  });

  it('keeps only the newest state for a slow client', async () => {
    const { session, frames, sources } = setUp();
    session.receive({ t: 'open', id: 1, name: 'clusters.follow', input: {}, credits: 1 });
    await settle();
    for (const item of [1, 2, 3, 4]) {
      sources[0]?.sink.push(item as never);
      await settle();
    }
    session.receive({ t: 'credit', id: 1, credits: 5 });
    await settle();
    expect(frames).toEqual([
      { t: 'items', id: 1, items: [1] },
      { t: 'items', id: 1, items: [4] },
    ]);
  });

  it('pauses the source of a slow client at the limit and loses nothing', async () => {
    const { session, frames, source, push } = await openLogs(1);
    for (let i = 0; i < STREAM_QUEUE_ITEMS; i++) push(i);
    expect(source.paused).toBe(true);
    push('in its hands');
    await settle();
    expect(source.paused).toBe(true);
    while (source.paused) {
      session.receive({ t: 'credit', id: 1, credits: 1 });
      await settle();
    }
    session.receive({ t: 'credit', id: 1, credits: 100 });
    await settle();
    const items = frames.flatMap((frame) => (frame.t === 'items' ? frame.items : []));
    expect(items).toHaveLength(STREAM_QUEUE_ITEMS + 1);
    expect(items.at(-1)).toBe('in its hands');
  });

  it('fails a stream whose source ignores backpressure', async () => {
    const { session, frames, source, push } = await openLogs(1);
    for (let i = 0; i <= STREAM_QUEUE_ITEMS * 4; i++) push(i);
    expect(source.disposed).toBe(true);
    session.receive({ t: 'credit', id: 1, credits: 1_000 });
    await settle();
    expect(frames.at(-1)).toMatchObject({ t: 'end', id: 1, error: { code: 'Internal' } });
  });

  it('sends the queued items before the end frame', async () => {
    const { session, frames, source, push } = await openLogs(1);
    push('a');
    await settle();
    push('b');
    source.sink.end(failure('Unavailable', 'gone'));
    push('too late');
    await settle();
    expect(frames).toHaveLength(1);
    session.receive({ t: 'credit', id: 1, credits: 1 });
    await settle();
    expect(frames.slice(1)).toEqual([
      { t: 'items', id: 1, items: ['b'] },
      { t: 'end', id: 1, error: { code: 'Unavailable', message: 'gone' } },
    ]);
    expect(source.disposed).toBe(true);
    // The ID can be reused.
    session.receive({ t: 'open', id: 1, name: 'logs.follow', input: LOGS, credits: 1 });
    await settle();
    expect(frames).toHaveLength(3);
  });

  it('disposes the source and sends nothing after the client closes the stream', async () => {
    const { session, frames, source, push } = await openLogs(8);
    push('a');
    session.receive({ t: 'close', id: 1 });
    await settle();
    push('b');
    session.receive({ t: 'credit', id: 1, credits: 1 });
    await settle();
    expect(frames).toEqual([]);
    expect(source.disposed).toBe(true);
  });

  it('ends a stream with an error if its handler throws, or its name or input is invalid', async () => {
    const { session, frames } = setUp();
    const input = { clusterId: 'x', key: new Uint8Array(1) };
    session.receive({ t: 'open', id: 1, name: 'watch.open', input, credits: 1 });
    session.receive({ t: 'open', id: 2, name: 'nope', input: {}, credits: 1 });
    session.receive({ t: 'open', id: 3, name: 'watch.open', input: {}, credits: 1 });
    await settle();
    const codes = frames.map((f) => (f.t === 'end' ? [f.id, f.error?.code] : null));
    expect(codes.sort()).toEqual([
      [1, 'NotFound'],
      [2, 'Unsupported'],
      [3, 'InvalidArgument'],
    ]);
  });

  it('fills in defaults before the handler sees the input', async () => {
    const { session, sources } = setUp();
    const input = { clusterId: 'dev' };
    session.receive({ t: 'open', id: 1, name: 'logs.follow', input, credits: 1 });
    await settle();
    expect(sources[0]?.input).toEqual({ clusterId: 'dev', tail: 500 });
  });

  it('opens no more streams than its limit', async () => {
    const { session, frames } = setUp();
    for (let id = 0; id <= MAX_STREAMS; id++) {
      session.receive({ t: 'open', id, name: 'logs.follow', input: LOGS, credits: 1 });
    }
    await settle();
    expect(frames).toMatchObject([{ t: 'end', id: MAX_STREAMS, error: { code: 'Unavailable' } }]);
  });
});
