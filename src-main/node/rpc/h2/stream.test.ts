// @module-tag integration
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { H2Stream } from './stream.ts';
import { Unsent } from './unsent.ts';

const host = {
  schedule: () => {},
  writeNow: () => false,
  releaseCredit: () => {},
  hold: () => {},
  unsent: new Unsent(),
};

/** Dequeues `bytes` bytes and returns them. */
function take(stream: H2Stream, bytes: number): string {
  let taken = '';
  stream.take(bytes, (chunk, start, end) => {
    taken += chunk.toString('latin1', start, end);
  });
  return taken;
}

test('returns queued bytes in order, whatever the size of each take', () => {
  const stream = new H2Stream(1, 'peer', 65_535, host);
  const sent = Array.from({ length: 40 }, (_, i) => `${i},`);
  for (const text of sent) stream.write(Buffer.from(text));
  let all = '';
  for (let size = 1; stream.queuedBytes > 0; size = (size % 7) + 1) {
    all += take(stream, Math.min(size, stream.queuedBytes));
    if (all.length === 28) stream.write(Buffer.from('late'));
  }
  expect(all).toBe(`${sent.join('')}late`);
});

test('frees sent chunks even if the queue is never empty', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const stream = new H2Stream(1, 'peer', 65_535, host);
  const refs: WeakRef<Buffer>[] = [];
  const queue = () => {
    const chunk = Buffer.alloc(10_000);
    refs.push(new WeakRef(chunk));
    stream.write(chunk);
  };
  queue();
  // Every take ends in the middle of a chunk.
  take(stream, 5_000);
  for (let i = 0; i < 100; i++) {
    queue();
    take(stream, 10_000);
  }
  expect(stream.queuedBytes).toBe(5_000);
  // A WeakRef keeps its target alive until the end of the tick that created it.
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  expect(refs.filter((ref) => ref.deref() !== undefined).length).toBeLessThan(3);
});
