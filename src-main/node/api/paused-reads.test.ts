// @module-tag integration
/** Reads that are somewhat too long for one event-loop tick, on the real store and beside writes. */
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { RangeRequest, RangeResponse, TxnRequest, TxnResponse } from '#proto/etcd/rpc.ts';
import { STORE_KINDS, type StoreHome } from '../apply/testing/stores.ts';
import { MEMBER } from '../auth/types.ts';
import { nodeError } from '../errors.ts';
import type { CallContext } from '../rpc/service.ts';
import { ReadView } from '../storage/view.ts';
import type { EncodedRange } from './kv/range-writer.ts';
import { withOpHeaders } from './kv/txn-headers.ts';
import { LocalReads } from './local-reads.ts';
import { LiveBackend } from './testing/live-backend.ts';

const KEYS = 16_000;
const LEASE = 5n;
/** Stands for the revision before the latest writes. */
const PAST = -1;
const ALL = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const keyOf = (i: number) => `k${`${i}`.padStart(5, '0')}`;

let home: StoreHome;
let backend: LiveBackend;
let reads: LocalReads;
let caller: CallContext;
/** The number of keys that have been read from views. */
let viewedKeys = 0;

beforeAll(async () => {
  home = await (STORE_KINDS.find(({ name }) => name === 'LMDB') ?? expect.unreachable()).home();
  backend = new LiveBackend(await home.open());
  backend.machine.grant(LEASE);
  for (let i = 0; i < KEYS; i++)
    backend.machine.put(keyOf(i), `${i}`.padEnd(100), { lease: LEASE });
  backend.machine.tasks.drain();
  const { range } = ReadView.prototype;
  vi.spyOn(ReadView.prototype, 'range').mockImplementation(function* (this: ReadView, ...args) {
    for (const row of range.apply(this, args)) {
      if (args[0] !== 'history') viewedKeys++;
      yield row;
    }
    return undefined;
  });
});
beforeEach(({ task }) => {
  // A new scheduler has its entire budget, so that the first read starts synchronously.
  reads = new LocalReads(backend, systemClock);
  caller = { peer: task.id } as CallContext;
  viewedKeys = 0;
});
afterAll(async () => {
  vi.restoreAllMocks();
  await home.dispose();
});

let writes = 0;

/** Changes, deletes and creates keys at both ends of the range. */
function write(): void {
  const { machine } = backend;
  writes++;
  for (const i of [writes, KEYS - writes]) {
    machine.put(keyOf(i), 'changed');
    machine.delete(keyOf(Math.abs(i - 100)));
    machine.put(`${keyOf(i)}+`, 'new', { lease: LEASE });
  }
}

/** Writes and compacts while a serializable read, which has started synchronously, is in progress. */
function besideWrites<T>(read: Promise<T>): Promise<T> {
  write();
  backend.machine.compact(backend.state.revision);
  backend.machine.compactAll();
  return read;
}

function expectedBytes(request: RangeRequest): Uint8Array {
  const response = { ...backend.state.range(request), header: backend.header() };
  return RangeResponse.encode(response).finish();
}

async function read(request: RangeRequest): Promise<Buffer> {
  return ((await reads.range(request, caller, () => MEMBER)) as EncodedRange).bytes;
}

function expectContinued(): void {
  expect(viewedKeys).toBeGreaterThan(0);
  expect(viewedKeys).toBeLessThan(KEYS * 0.75);
}

it.each<Partial<RangeRequest>>([
  { limit: KEYS - 50 },
  { keysOnly: true },
  { keysOnly: true, limit: KEYS - 50 },
  { keysOnly: true, sortOrder: 2 },
  { sortOrder: 2, limit: KEYS - 50 },
  { minModRevision: 500 },
  { sortTarget: 3, sortOrder: 2 },
  { revision: PAST },
  { revision: PAST, limit: KEYS - 50 },
])('a range with %j continues its first attempt, at the same revision', async (options) => {
  const past = backend.state.revision;
  write();
  const revision = options.revision === PAST ? past : 0;
  const request = RangeRequest.create({ ...ALL, ...options, revision, serializable: true });
  const expected = expectedBytes(request);
  const ranges = backend.state.operations.range;
  expect((await besideWrites(read(request))).equals(expected)).toBe(true);
  expect(backend.state.operations.range).toBe(ranges + 1);
  expectContinued();
});

it('a transaction continues its first attempt, at the same revision', async () => {
  const rangeOp = (options: Partial<RangeRequest>) => ({
    request: { $case: 'requestRange' as const, value: { ...ALL, ...options, serializable: true } },
  });
  const success = [rangeOp({ sortOrder: 2 }), rangeOp({ limit: 200 })];
  const request = TxnRequest.create({ success });
  const header = backend.header();
  const expected = withOpHeaders(backend.state.readOnlyTxn(request), header.revision);
  const response = await besideWrites(reads.txn(request, caller, () => MEMBER));
  const encode = (txn: TxnResponse) => Buffer.from(TxnResponse.encode(txn).finish());
  expect(encode(response).equals(encode({ ...expected, header }))).toBe(true);
  expectContinued();
});

it('the keys of a lease continue their first attempt, at the same revision', async () => {
  const expected = Buffer.concat(backend.state.leaseKeys(LEASE));
  const keys = await besideWrites(reads.leaseKeys(LEASE));
  expect(Buffer.concat(keys).equals(expected)).toBe(true);
  expectContinued();
});

const NAMES = RangeRequest.create({ ...ALL, keysOnly: true, serializable: true });

it('a read that waits for the previous one of its client starts again, at the later revision', async () => {
  const walkKeys = vi.spyOn(backend.state, 'walkKeys');
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  vi.spyOn(backend, 'withView').mockReturnValueOnce(held);
  void reads.range(NAMES, caller, () => MEMBER);
  const second = read(NAMES);
  await expect.poll(() => walkKeys.mock.calls.length).toBe(2);
  write();
  const expected = expectedBytes(NAMES);
  release();
  expect((await second).equals(expected)).toBe(true);
});

it('a read that gets no view starts again, at the later revision', async () => {
  let expected: Uint8Array = Buffer.alloc(0);
  vi.spyOn(backend, 'withView').mockImplementationOnce(async () => {
    write();
    expected = expectedBytes(NAMES);
    throw nodeError('TooManyRequests');
  });
  expect((await read(NAMES)).equals(expected)).toBe(true);
});
