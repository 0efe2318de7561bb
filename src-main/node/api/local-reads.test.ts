// @module-tag integration
import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import {
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
  WatchResponse,
} from '#proto/etcd/rpc.ts';
import { MEMBER } from '../auth/types.ts';
import type { WatchBatch } from '../mvcc/types.ts';
import type { CallContext } from '../rpc/service.ts';
import { txnParts } from './kv/large-responses.ts';
import type { EncodedRange } from './kv/range-writer.ts';
import { withOpHeaders } from './kv/txn-headers.ts';
import { LiveBackend } from './testing/live-backend.ts';
import { SlicedSink } from './watch/sliced-sink.ts';

const KEYS = 600;
/** Together the values are too large for one event-loop tick. */
const VALUE_BYTES = 40_000;
const ALL = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const caller = { peer: 'client' } as CallContext;

function filled(): LiveBackend {
  const backend = new LiveBackend();
  for (let i = 0; i < KEYS; i++)
    backend.machine.put(`k${(i * 7) % KEYS}`, `${i % 11}`.padEnd(VALUE_BYTES));
  return backend;
}

/** Deletes and compacts all keys while the read is in progress. */
async function besideCompaction<T>({ machine }: LiveBackend, read: Promise<T>): Promise<T> {
  expect(await Promise.race([read.then(() => 'done'), nextTick('in progress')])).toBe(
    'in progress',
  );
  machine.delete('k', 'l');
  machine.compact(machine.state.revision);
  while (machine.state.compactSlice(KEYS));
  return read;
}

it.each<Partial<RangeRequest>>([
  {},
  { sortOrder: 2, limit: KEYS - 1 },
  { sortTarget: 4, sortOrder: 1, keysOnly: true },
  { revision: KEYS - 5, limit: KEYS - 20, minModRevision: 4 },
])('a long read with %j yields, and returns the revision at its start', async (options) => {
  const backend = filled();
  const request = RangeRequest.create({ ...ALL, ...options });
  const expected = RangeResponse.encode({
    ...backend.state.range(request),
    header: backend.header(),
  });
  const response = await besideCompaction(
    backend,
    backend.reads.range(request, caller, () => MEMBER),
  );
  expect((response as EncodedRange).bytes.equals(expected.finish())).toBe(true);
});

it('a long list that starts from the cache shows the writes since it was cached', async () => {
  const backend = filled();
  const request = RangeRequest.create(ALL);
  for (const key of ['k0', 'k150', 'k99']) {
    // Each attempt caches more, so the list has to grow to stay long.
    for (let i = 0; i < 5; i++) backend.machine.put(`${key}/${i}`, ''.padEnd(1_000_000));
    const expected = RangeResponse.encode({
      ...backend.state.range(request),
      header: backend.header(),
    });
    const response = await backend.reads.range(request, caller, () => MEMBER);
    expect((response as EncodedRange).bytes.equals(expected.finish())).toBe(true);
  }
});

it('replays and encodes a revision in steps if only its previous values are large', async () => {
  const backend = filled();
  backend.machine.delete('k', 'l');
  const { hub, revision: startRevision } = backend.machine.state;
  const write = vi.fn(() => true);
  const writeParts = vi.fn((_parts: Buffer[]) => true);
  const sink = new SlicedSink({ write, writeParts, onDrain() {} }, backend.pacer());
  const deliver = vi.fn(({ events }: WatchBatch) =>
    sink.write({ ...WatchResponse.create(), watchId: 0, header: backend.header(), events }),
  );
  hub.watch(
    { key: ALL.key, end: ALL.rangeEnd, startRevision, prevKv: true, noPut: false, noDelete: false },
    { deliver, compacted() {} },
  );
  hub.step();
  expect(deliver).not.toHaveBeenCalled();
  while (hub.step());
  await new Promise<void>((resolve) => sink.onDrain(resolve));
  expect(write).not.toHaveBeenCalled();
  const { events } = WatchResponse.decode(Buffer.concat(writeParts.mock.lastCall?.[0] ?? []));
  expect(events.map(({ prevKv }) => prevKv?.value.length)).toEqual(Array(KEYS).fill(VALUE_BYTES));
});

it('reads the keys of a large lease while long lists have taken every place', async () => {
  const backend = new LiveBackend();
  vi.spyOn(backend.state.meter, 'ifShort').mockReturnValue(undefined);
  const withView = vi.spyOn(backend, 'withView').mockReturnValue(new Promise(() => {}));
  for (const peer of ['a', 'b', 'c']) {
    void backend.reads.range(RangeRequest.create(ALL), { peer } as CallContext, () => MEMBER);
  }
  await expect.poll(() => withView.mock.calls.length).toBe(3);
  withView.mockRestore();
  expect(await backend.reads.leaseKeys(1n)).toEqual([]);
});

it.each([1n, 2n])(
  'a long read-only transaction that expects version %d reads one revision',
  async (version) => {
    const backend = filled();
    const read = (limit: number) => ({
      request: { $case: 'requestRange' as const, value: { ...ALL, limit } },
    });
    const compare = [{ ...ALL, targetUnion: { $case: 'version' as const, value: version } }];
    const request = TxnRequest.create({ compare, success: [read(0), read(1)], failure: [read(0)] });
    const header = backend.header();
    const expected = {
      ...withOpHeaders(backend.state.readOnlyTxn(request), header.revision),
      header,
    };
    const response = await besideCompaction(
      backend,
      backend.reads.txn(request, caller, () => MEMBER),
    );
    const parts = await backend.pacer().run(txnParts(response));
    expect(response.succeeded).toBe(version === 1n);
    expect(Buffer.concat(parts).equals(TxnResponse.encode(expected).finish())).toBe(true);
  },
);

it('sorts more keys than fit in one step, and keeps ties in key order', () => {
  const { state } = filled();
  const expected = state
    .range(RangeRequest.create(ALL))
    .kvs.sort((a, b) => a.value.compare(b.value));
  const { kvs } = state.range(RangeRequest.create({ ...ALL, sortTarget: 4, sortOrder: 1 }));
  expect(kvs.map(({ key }) => `${key}`)).toEqual(expected.map(({ key }) => `${key}`));
});

it.each([false, true])(
  'replays a large revision in steps, and never a part of it (compacted: %s)',
  (isCompacted) => {
    const { machine } = new LiveBackend();
    for (let i = 0; i < 2_500; i++) machine.put(`k${i}`);
    machine.delete('k', 'l');
    const { hub, revision: startRevision } = machine.state;
    const seen: (number | string)[] = [];
    hub.watch(
      {
        key: ALL.key,
        end: ALL.rangeEnd,
        startRevision,
        prevKv: true,
        noPut: false,
        noDelete: false,
      },
      {
        deliver: ({ events }) => seen.push(events.length) > 0,
        compacted: () => seen.push('compacted'),
      },
    );
    hub.step();
    expect(seen).toEqual([]);
    machine.put('other');
    if (isCompacted) machine.compact(startRevision + 1);
    while (hub.step());
    expect(seen).toEqual([isCompacted ? 'compacted' : 2_500]);
  },
);
