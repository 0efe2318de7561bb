// @module-tag integration
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { openEnvironment } from './environment.ts';
import { FlushThread } from './flush-thread.ts';
import { Layer } from './layer.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-flush-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const bytes = (text: string) => Buffer.from(text);

function layerOf(rows: Record<string, string | null>): Layer {
  const layer = new Layer();
  for (const [key, value] of Object.entries(rows)) {
    layer.set('current', bytes(key), value === null ? null : bytes(value));
  }
  return layer;
}

async function written(thread: FlushThread): Promise<(string | undefined)[]> {
  const environment = openEnvironment(join(dir, 'state.mdb'), { thread, threadRows: 1 });
  await environment.write(layerOf({ a: '1', b: '', c: '3' }).tables);
  await environment.write(layerOf({ a: '2', c: null }).tables);
  const found = ['a', 'b', 'c'].map((key) => environment.get('current', bytes(key))?.toString());
  await environment.close();
  await thread.end();
  return found;
}

it('writes from the flush thread are immediately visible on the main thread', async () => {
  expect(await written(new FlushThread())).toEqual(['2', '', undefined]);
});

it('falls back to the main thread if the flush thread cannot start', async () => {
  const thread = new FlushThread({ script: pathToFileURL(join(dir, 'missing.cjs')) });
  expect(await thread.start()).toBe(false);
  expect(await written(thread)).toEqual(['2', '', undefined]);
});

it('rejects a pending write when the thread exits', async () => {
  const thread = new FlushThread();
  expect(await thread.start()).toBe(true);
  const file = { path: join(dir, 'state.mdb'), options: {}, names: [] };
  // The thread stops working here, but its exit has not been reported yet.
  const ending = thread.end();
  await expect(thread.write(file, [])).rejects.toThrow('has exited');
  await ending;
});

it('rejects a write that LMDB fails', async () => {
  const thread = new FlushThread();
  expect(await thread.start()).toBe(true);
  await writeFile(join(dir, 'file'), '');
  const path = join(dir, 'file', 'state.mdb');
  const file = { path, options: { noSubdir: true }, names: [] };
  await expect(thread.write(file, [])).rejects.toThrow();
  await thread.end();
});

it('the thread exits when idle, and restarts on the next write', async () => {
  const clock = new FakeClock();
  const thread = new FlushThread({ clock });
  const environment = openEnvironment(join(dir, 'state.mdb'), { thread, threadRows: 1 });
  const value = () => environment.get('current', bytes('a'))?.toString();
  for (const text of ['1', '2']) {
    await environment.write(layerOf({ a: text }).tables);
    clock.advance(9_000);
    expect([thread.isRunning, value()]).toEqual([true, text]);
    clock.advance(1_000);
    await expect.poll(() => thread.isRunning).toBe(false);
    expect(value()).toBe(text);
  }
  await environment.write(layerOf({ a: '3' }).tables);
  clock.advance(10_000);
  // This write arrives while the thread is exiting.
  await environment.write(layerOf({ a: '4' }).tables);
  expect([thread.isRunning, value()]).toEqual([true, '4']);
  await environment.close();
  await thread.end();
  expect([thread.isRunning, clock.pendingTimers]).toEqual([false, 0]);
});
