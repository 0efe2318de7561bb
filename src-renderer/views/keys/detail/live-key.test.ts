import { expect, it, onTestFinished, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { LiveKey, REREAD_MS } from './live-key.svelte.ts';
import { OpenKey } from './open-key.svelte.ts';

const OPENED = { kind: 'opened', revision: 1, node: 'n1' };
const CHANGED = { kind: 'events', events: [] };

function setup(read = () => Promise.resolve()) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  const live = new LiveKey(fake.client, 'dev');
  const reread = vi.fn(read);
  const stop = live.followKey(new Uint8Array([1]), reread);
  const watch = () => fake.lastStream('watch.open');
  watch().push(OPENED);
  return { fake, live, reread, stop, watch };
}

it('reads the key once for a burst of changes, after the watch is open again', async () => {
  const { reread, watch } = setup();
  for (let i = 0; i < 100; i++) watch().push(CHANGED);
  await vi.advanceTimersByTimeAsync(REREAD_MS);
  expect(reread).toHaveBeenCalledTimes(1);
  watch().push(OPENED);
  expect(reread).toHaveBeenCalledTimes(2);
});

it('waits for a slow read before it watches again', async () => {
  const { fake, watch } = setup(() => new Promise(() => {}));
  watch().push(CHANGED);
  await vi.advanceTimersByTimeAsync(10 * REREAD_MS);
  expect(fake.streams).toHaveLength(1);
});

it.each(['reconnecting', 'failed', 'ended'])(
  'is outdated from "%s" until the key has been read again',
  async (kind) => {
    const { live, watch } = setup();
    if (kind === 'ended') watch().end(new ContractCallError('Unavailable', 'lost'));
    else watch().push({ kind });
    await vi.advanceTimersByTimeAsync(REOPEN_MS);
    expect(live.isOutdated).toBe(true);
    watch().push(OPENED);
    expect(live.isOutdated).toBe(true);
    await vi.advanceTimersByTimeAsync(0);
    expect(live.isOutdated).toBe(false);
  },
);

it('opens no further watch after it is stopped', async () => {
  const { fake, stop, watch } = setup();
  watch().push(CHANGED);
  stop();
  await vi.runAllTimersAsync();
  expect(fake.streams.map(({ closed }) => closed)).toEqual([true]);
});

it('an update keeps an unchanged key, and takes another value at the same revision', async () => {
  const fake = new FakeClient();
  let byte = 1;
  fake.answer('keys.get', () => ({ modRevision: 5, value: new Uint8Array([byte]) }) as KeyDetail);
  const opened = new OpenKey(fake.client, 'dev');
  await opened.open(new Uint8Array([1]));
  const { state } = opened;
  await opened.update();
  expect(opened.state).toBe(state);
  byte = 2;
  await opened.update();
  expect([opened.detail?.value[0], opened.changes]).toEqual([2, 1]);
});

it.each([
  ['PermissionDenied', true],
  ['Unavailable', false],
] as const)('a read that fails with %s sets isDenied to %s', async (code, isDenied) => {
  const fake = new FakeClient();
  fake.answer('keys.get', () => Promise.reject(new ContractCallError(code, code)));
  const opened = new OpenKey(fake.client, 'dev');
  await opened.open(new Uint8Array([1]));
  expect(opened.isDenied).toBe(isDenied);
});
