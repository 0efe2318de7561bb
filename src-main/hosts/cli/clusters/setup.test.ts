import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { prepareSeed } from '#services/clusters/setup/seed.ts';
import { type ResetOptions, sourceOf } from './setup.ts';

/** Saves a seed without an encoding, and returns a function that reads the keys for a reset. */
async function savedSeed(content: Buffer) {
  const folder = await mkdtemp(join(tmpdir(), 'raftdeck-reset-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'seed');
  await writeFile(path, content);
  const cluster = { setup: { seed: { path, format: 'pairs' } } } as ClusterSummary;
  return async (options: ResetOptions): Promise<string[]> => {
    const from = sourceOf(cluster, options) ?? expect.unreachable();
    const reading = { seedFormat: from.format, seedEncoding: from.encoding };
    const { pages = [] } = await prepareSeed(from.path, reading, await mkdtemp(join(folder, 'r')));
    return (await Array.fromAsync(pages)).flat().map(({ key, value }) => `${key}=${value}`);
  };
}

it.each([
  ['gb18030', Buffer.from('a:1\ncity:\xb1\xb1\xbe\xa9\n', 'latin1')],
  ['utf-16le', Buffer.from('a:1\ncity:北京\n', 'utf16le')],
] as const)(
  'a reset rejects a saved seed in %s until the option of its hint is added',
  async (seedEncoding, content) => {
    const reset = await savedSeed(content);
    await expect(reset({})).rejects.toMatchObject({
      message: expect.stringContaining('line 2: the text is not valid UTF-8'),
      hint: expect.stringContaining('--seed-encoding'),
    });
    expect(await reset({ seedEncoding })).toEqual(['a=1', 'city=北京']);
  },
);

it('does not apply the reading of the saved seed to another file, or to an empty reset', () => {
  const cluster = { setup: { seed: { path: '/a', encoding: 'big5' } } } as ClusterSummary;
  expect(sourceOf(cluster, {})?.encoding).toBe('big5');
  expect(sourceOf(cluster, { seed: '/b' })?.encoding).toBeUndefined();
  expect(() => sourceOf(cluster, { empty: true, seedEncoding: 'big5' })).toThrow('describe a seed');
});
