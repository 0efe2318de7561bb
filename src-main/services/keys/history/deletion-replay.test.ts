import { EventEmitter } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { replayAnywhere } from './deletion-replay.ts';

const MIB = 1024 * 1024;
const NEWEST = 10_000;

/** Replays on two members, of which the first one dies during the replay. Returns the result and the members tried. */
async function replayOnDyingMember(databaseBytes: number, alwaysResumes = false) {
  const tried = new Set<string>();
  const createMember = (address: string, respond: (stream: EventEmitter) => void) => ({
    endpoint: { address },
    allowingForDistance: (ms: number) => ms,
    duplex() {
      tried.add(address);
      const stream = Object.assign(new EventEmitter(), { write() {}, cancel() {} });
      setImmediate(respond, stream);
      return stream;
    },
  });
  const dropped = Object.assign(new Error(), {
    code: status.UNAVAILABLE,
    details: 'Connection dropped',
    metadata: new Metadata(),
  });
  const members = [
    createMember('first', (stream) => stream.emit('error', dropped)),
    createMember('second', (stream) => stream.emit('data', { canceled: true, compactRevision: 5 })),
  ];
  const etcd = {
    candidates: () => members,
    report() {},
    read: async () => ({ dbSizeInUse: databaseBytes }),
  };
  const result = await replayAnywhere(etcd as never, {
    range: { key: Buffer.from('k') },
    from: 2,
    newest: NEWEST,
    deadline: Number.POSITIVE_INFINITY,
    clock: systemClock,
    alwaysResumes,
    onDeletion() {},
    signal: undefined,
  }).catch((error: unknown) => error);
  return { result, tried: [...tried] };
}

test('repeats a cheap replay on another member', async () => {
  expect(await replayOnDyingMember(MIB)).toEqual({
    result: { kind: 'compacted', revision: 5 },
    tried: ['first', 'second'],
  });
});

test('repeats an expensive replay for a caller that always resumes', async () => {
  expect((await replayOnDyingMember(1024 * MIB, true)).tried).toEqual(['first', 'second']);
});

test('does not repeat a replay that may have exhausted the memory of its member', async () => {
  expect(await replayOnDyingMember(1024 * MIB)).toMatchObject({
    result: { code: 'Unavailable', message: expect.stringContaining('could exhaust') },
    tried: ['first'],
  });
});
