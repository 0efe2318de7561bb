import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { HashKVRequest, MaintenanceService, type SnapshotResponse } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import type { CallContext } from '../rpc/service.ts';
import { streamSnapshot } from './snapshot.ts';
import { TestBackend } from './testing/backend.ts';
import { TestCaller } from './testing/call.ts';

/** A cancellable call whose backpressure the test controls. */
class TestCall {
  readonly backend = new TestBackend();
  readonly received: SnapshotResponse[] = [];
  full = false;
  /** The number of chunks requested. */
  read = 0;
  readonly abort = new AbortController();
  #drain = (): void => {};

  constructor(chunks: Buffer[], failure?: Error) {
    const call = this;
    this.backend.snapshotBytes = chunks.reduce((sum, { length }) => sum + length, 0);
    this.backend.snapshotChunks = (async function* () {
      for (const chunk of chunks) {
        call.read++;
        yield chunk;
      }
      if (failure !== undefined) throw failure;
    })();
  }

  run(): Promise<void> {
    const sink = {
      write: (response: SnapshotResponse) => {
        this.received.push(response);
        return !this.full;
      },
      onDrain: (listener: () => void) => {
        this.#drain = listener;
      },
    };
    const context = { signal: this.abort.signal } as CallContext;
    return streamSnapshot(this.backend, undefined, sink, context, { clock: new FakeClock() });
  }

  drain(): void {
    this.full = false;
    this.#drain();
  }
}

const CHUNKS = [Buffer.alloc(4096, 'a'), Buffer.alloc(4096, 'b'), Buffer.alloc(100, 'c')];
const OPENED = ['openSnapshot'];
const settle = () => new Promise((resolve) => setTimeout(resolve, 5));

describe('a snapshot', () => {
  it('counts down the remaining bytes and ends with the SHA-256 digest', async () => {
    const call = new TestCall(CHUNKS);
    await call.run();
    expect(call.received.map(({ remainingBytes }) => remainingBytes)).toEqual([4196, 100, 0, 0]);
    const digest = createHash('sha256').update(Buffer.concat(CHUNKS)).digest();
    expect(call.received.map(({ blob }) => blob)).toEqual([...CHUNKS, digest]);
    expect(call.backend.asked).toEqual([...OPENED, 'closeSnapshot']);
  });

  it('reads no more chunks while the response stream is full', async () => {
    const call = new TestCall(CHUNKS);
    call.full = true;
    const done = call.run();
    await settle();
    expect([call.read, call.received.length]).toEqual([1, 1]);
    call.drain();
    await done;
    expect(call.received).toHaveLength(4);
  });

  it('is aborted and closed when the client cancels, with or without backpressure', async () => {
    for (const full of [true, false]) {
      const call = new TestCall(CHUNKS);
      call.full = full;
      const done = call.run();
      if (full) await settle();
      call.abort.abort();
      await done;
      expect(call.received.length).toBeLessThan(4);
      expect(call.backend.asked).toEqual([...OPENED, 'closeSnapshot']);
    }
  });

  it('is closed without a digest after a read failure', async () => {
    const call = new TestCall(CHUNKS, new Error('the disk failed'));
    await expect(call.run()).rejects.toThrow('the disk failed');
    expect(call.received).toHaveLength(3);
    expect(call.backend.asked).toEqual([...OPENED, 'closeSnapshot']);
  });

  it('is served from the local state without a quorum', async () => {
    const call = new TestCall(CHUNKS);
    call.backend.failures.linearizableRead = nodeError('Timeout');
    await call.run();
    expect(call.received).toHaveLength(4);
  });

  it('that cannot be opened is not closed', async () => {
    const call = new TestCall(CHUNKS);
    call.backend.failures.openSnapshot = nodeError('TooManyRequests');
    await expect(call.run()).rejects.toMatchObject({ code: 'TooManyRequests' });
    expect(call.backend.asked).toEqual(OPENED);
  });
});

describe('Hash and HashKV', () => {
  it('return the hash and its revision after a read barrier', async () => {
    const backend = new TestBackend();
    const caller = new TestCaller(backend);
    expect(await caller.unary(MaintenanceService.hash, {})).toMatchObject({
      header: { revision: 9, memberId: 22n },
      hash: 88,
    });
    const ask = (revision: number) =>
      caller.unary(MaintenanceService.hashKv, HashKVRequest.fromPartial({ revision }));
    const response = { header: { revision: 10 }, hash: 77, hashRevision: 10 };
    // etcd reports -1 for "never compacted".
    expect(await ask(0)).toMatchObject({ ...response, compactRevision: -1 });
    backend.kvHash = { ...backend.kvHash, compactRevision: 4 };
    expect(await ask(7)).toMatchObject({ ...response, compactRevision: 4 });
    expect(backend.asked).toEqual(
      ['hash', 'hashKv 0', 'hashKv 7'].flatMap((call) => ['linearizableRead', call]),
    );
  });

  it.each([
    ['Compacted', 'etcdserver: mvcc: required revision has been compacted'],
    ['FutureRev', 'etcdserver: mvcc: required revision is a future revision'],
  ] as const)('report %s with the message of etcd', async (code, message) => {
    const backend = new TestBackend();
    backend.failures['hashKv 3'] = nodeError(code);
    const request = HashKVRequest.fromPartial({ revision: 3 });
    const asked = new TestCaller(backend).unary(MaintenanceService.hashKv, request);
    await expect(asked).rejects.toMatchObject({ message });
  });
});
