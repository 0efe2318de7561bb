import { describe, expect, it } from 'vitest';
import { creations } from '../../testing/bulk.ts';
import { type BulkStep, MAX_BULK_BYTES, requestBytes } from '../bulk-change.ts';
import { BatchQueue } from './batch-queue.ts';
import { MAX_BYTES_IN_FLIGHT, WriteWindow } from './write-window.ts';

/** Returns the size and the duration of each round, on a link with this round trip and upload rate. */
function simulate(roundTripMs: number, bitsPerSecond: number, txnBytes: number) {
  const window = new WriteWindow({ roundTripMs });
  const txns = Array(100).fill({ steps: creations(['k'], () => Buffer.alloc(txnBytes)) });
  return Array.from({ length: 12 }, () => {
    const round = window.fit<{ steps: BulkStep[] }>(txns);
    const bytes = requestBytes(round.flatMap(({ steps }) => steps));
    const durationMs = roundTripMs + (8_000 * bytes) / bitsPerSecond;
    window.complete(round, durationMs);
    return { size: round.length, durationMs };
  });
}
const sizesOf = (rounds: { size: number }[]) => rounds.map(({ size }) => size);

describe('WriteWindow', () => {
  it('sends one transaction at a time to a nearby cluster', () => {
    expect(new Set(sizesOf(simulate(1, 1e9, 20_000)))).toEqual(new Set([1]));
  });

  it('doubles up to 32 transactions on a fast, distant link', () => {
    expect(sizesOf(simulate(100, 1e9, 20_000)).slice(0, 8)).toEqual([1, 1, 2, 4, 8, 16, 32, 32]);
  });

  it('keeps at most 8 MiB in flight', () => {
    expect(Math.max(...sizesOf(simulate(100, 1e10, 1_000_000)))).toBe(8);
  });

  it.each([
    [20e6, 20_000],
    [20e6, 1_000_000],
    [1e6, 20_000],
  ])('adds at most 400 ms to a round at %d bit/s with %d bytes each', (bitsPerSecond, bytes) => {
    const durations = simulate(300, bitsPerSecond, bytes).map(({ durationMs }) => durationMs);
    expect(Math.max(...durations) - Math.min(...durations)).toBeLessThanOrEqual(400);
  });
});

describe('BatchQueue', () => {
  /** Returns a window that has grown to its full size. */
  function openWindow(): WriteWindow {
    const window = new WriteWindow({ roundTripMs: 100 });
    window.complete(Array(32).fill({ steps: creations(['k'], () => Buffer.alloc(100_000)) }), 100);
    return window;
  }

  it('reads only a bounded number of previous values ahead', async () => {
    const old = { value: Buffer.alloc(MAX_BULK_BYTES / 128), lease: 0n };
    let read = 0;
    function* deletions(): Generator<BulkStep> {
      for (;;) {
        const change = { key: Buffer.from(`k${read}`), expectModRevision: 1, put: null, old };
        yield { changes: [change], cursor: ++read };
      }
    }
    const queue = new BatchQueue(deletions(), openWindow(), undefined);
    const taken = [...(await queue.take()), ...(await queue.take())];
    await new Promise(setImmediate);
    await queue.close();
    expect(taken).toHaveLength(16);
    const ahead = read - taken.flatMap(({ steps }) => steps).length;
    expect(ahead * old.value.length).toBeLessThan(MAX_BYTES_IN_FLIGHT + MAX_BULK_BYTES);
  });

  it('never puts a key into two transactions of one round', async () => {
    const keys = [...Array.from({ length: 300 }, (_, i) => `k${i}`), 'k0'];
    const queue = new BatchQueue(creations(keys), openWindow(), undefined);
    const rounds = [await queue.take(), await queue.take(), await queue.take()];
    expect(rounds.map((round) => round.length)).toEqual([2, 1, 0]);
  });
});
