import { expect, it, onTestFinished, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { LiveKey, MAX_READ_MS, REREAD_MS } from './live-key.svelte.ts';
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

/** Opens and follows a key as the pane does. Its read takes `readMs`, and happens at revision 40. */
function openAndFollow(readMs: number, isFound = true) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  const key = Uint8Array.of(1);
  const stored = { modRevision: 5, revision: 40, value: Uint8Array.of(1) };
  fake.answer('keys.get', async () => {
    const found = isFound ? ({ ...stored } as KeyDetail) : null;
    await new Promise((resolve) => setTimeout(resolve, readMs));
    return found;
  });
  const [opened, live] = [new OpenKey(fake.client, 'dev'), new LiveKey(fake.client, 'dev')];
  void opened.open(key);
  const stop = live.followKey(key, () => opened.update(), opened.revisionOfRead);
  const watch = () => fake.lastStream('watch.open');
  return { fake, stored, opened, live, stop, watch };
}

it.each([
  ['a quick read', MAX_READ_MS, true, 41, 1],
  ['a slow read', MAX_READ_MS + 1, true, undefined, 2],
  ['a read that finds no key', 5, false, undefined, 2],
])('after %s, leaves no gap before the watch', async (_, readMs, isFound, startRevision, reads) => {
  const { fake, watch } = openAndFollow(readMs, isFound);
  await vi.advanceTimersByTimeAsync(readMs);
  watch().push(OPENED);
  await vi.runAllTimersAsync();
  expect(watch().input).toMatchObject({ startRevision });
  expect(fake.calls).toHaveLength(reads);
});

it.each([CHANGED, { kind: 'compacted', compactRevision: 50 }])(
  'shows a write between the read and the watch, which reports "$kind"',
  async (item) => {
    const { stored, opened, live, watch } = openAndFollow(5);
    await vi.advanceTimersByTimeAsync(5);
    Object.assign(stored, { modRevision: 41, revision: 50, value: Uint8Array.of(2) });
    watch().push(OPENED, item);
    await vi.advanceTimersByTimeAsync(REREAD_MS);
    watch().push(OPENED);
    await vi.advanceTimersByTimeAsync(5);
    expect([opened.detail?.value[0], live.isOutdated]).toEqual([2, false]);
  },
);

it('opens no watch for a key that is left before its read ends', async () => {
  const { fake, stop } = openAndFollow(5);
  stop();
  await vi.runAllTimersAsync();
  expect(fake.streams).toEqual([]);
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
