import { randomBytes } from 'node:crypto';
import { deflateSync, gzipSync } from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { unpack } from './unpack.ts';

afterEach(() => vi.unstubAllGlobals());

it('decompresses a value that spans several slices', async () => {
  const bytes = new Uint8Array(randomBytes(10_000));
  expect(await unpack(gzipSync(bytes), 'gzip')).toEqual({ ok: true, bytes });
  expect(await unpack(deflateSync(bytes), 'zlib')).toEqual({ ok: true, bytes });
  const truncated = gzipSync(bytes).subarray(0, 9_000);
  expect(await unpack(truncated, 'gzip')).toEqual({ ok: false, reason: 'broken' });
});

it('stops near the limit if the decompressor expands each chunk completely, as Chromium does', async () => {
  let expanded = 0;
  class Expanding extends TransformStream<Uint8Array, Uint8Array> {
    constructor() {
      super({
        transform(chunk, controller) {
          expanded += 10 * chunk.length;
          controller.enqueue(new Uint8Array(10 * chunk.length));
        },
      });
    }
  }
  vi.stubGlobal('DecompressionStream', Expanding);
  const result = await unpack(new Uint8Array(1_000_000), 'gzip', 100_000);
  expect(result).toEqual({ ok: false, reason: 'tooLarge' });
  expect(expanded).toBeLessThan(200_000);
});
