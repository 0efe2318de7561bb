import { setImmediate } from 'node:timers/promises';
import { Metadata, status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Event_EventType } from '#proto/etcd/kv.ts';
import { FakeWatchCall, fakeWatches } from '#remote/testing/fake-watches.ts';
import { type ReplayPlan, replay } from './replay.ts';

const MIB = 1024 * 1024;
const LAST = 1_000;
const key = Buffer.from('k');
const header = { revision: LAST };
const DROPPED = {
  code: status.UNAVAILABLE,
  details: 'Connection dropped',
  metadata: new Metadata(),
};

type Step = (call: FakeWatchCall) => void;

const cut: Step = (call) => call.emit('error', Object.assign(new Error(), DROPPED));
const compact: Step = (call) => call.respond({ canceled: true, compactRevision: 5 });
const deny: Step = (call) => call.respond({ canceled: true, cancelReason: 'permission denied' });

function deletion(modRevision: number, name = key): Step {
  const events = [{ type: Event_EventType.DELETE, kv: { key: name, modRevision } }];
  return (call) => call.respond({ events });
}

/** Replays on a server that ignores progress requests. Each watch with a start revision runs the next script. */
async function run(scripts: Step[][], rules: Partial<ReplayPlan> = {}, dbSizeInUse = MIB) {
  const starts: number[] = [];
  const watches = fakeWatches(() => {
    let watchId = 0;
    const call = new FakeWatchCall(async ({ requestUnion: request }) => {
      if (request?.$case !== 'createRequest') return;
      call.respond({ header, created: true, watchId: watchId++ });
      if (request.value.startRevision === 0) return;
      for (const step of scripts[starts.push(request.value.startRevision) - 1] ?? []) {
        await setImmediate();
        step(call);
      }
    });
    return call;
  });
  const range = async () => ({ header, count: 1, kvs: [] });
  const etcd = { ...watches, range, read: async () => ({ dbSizeInUse }), mayBe: async () => true };
  const clock = new FakeClock();
  const found: number[] = [];
  const onEvent: ReplayPlan['onEvent'] = ({ modRevision }) => found.push(modRevision);
  const plan = { range: { key }, from: 2, last: LAST, policy: {}, clock, onEvent, ...rules };
  const replayed = replay(etcd as never, plan).catch((error: unknown) => error);
  while ((await Promise.race([replayed, setImmediate()])) === undefined) clock.advance(50);
  expect(clock.pendingTimers).toBe(0);
  return { end: await replayed, found, starts };
}

test.each([
  ['quiet', 'Unsupported', [], {}],
  ['late', 'Timeout', [], { timeoutMs: 500 }],
  ['compacted', 'Compacted', [compact], {}],
] as const)(
  'the end "%s" is the error %s unless it is accepted',
  async (kind, code, steps, rules) => {
    expect((await run([[...steps]], rules)).end).toMatchObject({ code });
    const accepted = await run([[...steps]], { ...rules, accepts: [kind] });
    expect(accepted).toMatchObject({ end: { kind }, starts: [2] });
  },
);

test('completes a quiet replay with the events of all keys', async () => {
  const scripts = [[deletion(5)], [deletion(7), deletion(LAST, Buffer.from('other'))]];
  expect(await run(scripts)).toEqual({ end: { kind: 'done' }, found: [5, 7], starts: [2, 6] });
});

test('does not report its own range as denied if only the replay of all keys is', async () => {
  expect((await run([[], [deny]])).end).toMatchObject({ code: 'Unsupported' });
  expect((await run([[deny]])).end).toMatchObject({ code: 'PermissionDenied' });
});

test.each([
  [MIB, true],
  [1024 * MIB, false],
])('resumes after its last event in %i bytes with stopsIfCut %s', async (bytes, stopsIfCut) => {
  const result = await run(
    [[deletion(5), cut], [deletion(LAST + 1)]],
    { policy: { stopsIfCut } },
    bytes,
  );
  expect(result).toEqual({ end: { kind: 'done' }, found: [5], starts: [2, 6] });
});

test('does not resume a replay that may have exhausted the memory of its member', async () => {
  expect(await run([[cut]], { policy: { stopsIfCut: true } }, 1024 * MIB)).toMatchObject({
    end: { code: 'Unavailable', message: expect.stringContaining('could exhaust') },
    starts: [2],
  });
});

test('fails if every stream is cut, unless it is a download', async () => {
  const scripts = [...Array.from({ length: 10 }, () => [cut]), [deletion(LAST)]];
  expect((await run(scripts)).end).toMatchObject({ code: 'Unavailable' });
  expect((await run(scripts, { pace: () => 100 })).end).toEqual({ kind: 'done' });
});
