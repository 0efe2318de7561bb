import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { KeyMap, READ_MS } from './key-map.svelte.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('the folder map follows revision changes, throttled', async () => {
  const fake = new FakeClient();
  let folders = ['/a/', '/b/'];
  let reads = 0;
  fake.answer('keys.level', () => {
    reads++;
    const entries = folders.map((name) => {
      const prefix = utf8Encode(name);
      return { kind: 'folder', prefix, first: prefix } as const;
    });
    return { entries, next: null, revision: 5 };
  });
  fake.answer('keys.countFolders', ({ prefixes }) => ({ counts: prefixes.map(() => 1) }));
  const map = new KeyMap(fake.client, 'c1');
  const shown = () => map.folders.map(({ prefix }) => utf8Decode(prefix));
  map.refreshForRevision(5);
  await vi.advanceTimersByTimeAsync(0);
  expect(shown()).toEqual(['/a/', '/b/']);

  folders = ['/a/', '/b/', '/zzz/'];
  for (const revision of [6, 7, 8]) map.refreshForRevision(revision);
  await vi.advanceTimersByTimeAsync(READ_MS);
  expect([shown(), reads]).toEqual([['/a/', '/b/', '/zzz/'], 2]);

  // Without changes nothing is read. Then all keys are deleted.
  await vi.advanceTimersByTimeAsync(10 * READ_MS);
  expect(reads).toBe(2);
  folders = [];
  map.refreshForRevision(9);
  await vi.advanceTimersByTimeAsync(0);
  expect(shown()).toEqual([]);
  map.dispose();
});

test('finds folders across short pages, and reports truncation', async () => {
  const fake = new FakeClient();
  let count = 3;
  fake.answer('keys.level', ({ from }) => {
    const i = from?.[0] ?? 0;
    const prefix = Uint8Array.of(i + 65, 47);
    const entries = [{ kind: 'folder', prefix, first: prefix } as const];
    return { entries, next: i + 1 < count ? Uint8Array.of(i + 1) : null, revision: 5 };
  });
  fake.answer('keys.countFolders', ({ prefixes }) => ({ counts: prefixes.map(() => 1) }));
  const map = new KeyMap(fake.client, 'c1');
  await map.read();
  expect(map.folders.map(({ prefix }) => utf8Decode(prefix))).toEqual(['A/', 'B/', 'C/']);
  expect(map.isTruncated).toBe(false);
  count = 20;
  await map.read();
  expect(map.isTruncated).toBe(true);
  map.dispose();
});

test('delays the next read by the number of keys, not by the response time', async () => {
  const fake = new FakeClient();
  let count = 1;
  let reads = 0;
  fake.answer('keys.level', async () => {
    reads++;
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    const entries = ['/a/', '/b/'].map((name) => {
      const prefix = utf8Encode(name);
      return { kind: 'folder', prefix, first: prefix } as const;
    });
    return { entries, next: null, revision: 5 };
  });
  fake.answer('keys.countFolders', ({ prefixes }) => ({ counts: prefixes.map(() => count) }));
  const map = new KeyMap(fake.client, 'c1');
  map.refreshForRevision(1);
  map.refreshForRevision(2);
  await vi.advanceTimersByTimeAsync(1_500 + READ_MS);
  expect(reads).toBe(2);
  count = 1_000_000;
  map.refreshForRevision(3);
  await vi.advanceTimersByTimeAsync(590_000);
  expect(reads).toBe(2);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(reads).toBe(3);
  map.dispose();
});

test('delays the next read by the response time if some folders are not counted', async () => {
  const fake = new FakeClient();
  let reads = 0;
  fake.answer('keys.level', async () => {
    reads++;
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    const entries = Array.from({ length: 13 }, (_, i) => {
      const prefix = Uint8Array.of(i + 65, 47);
      return { kind: 'folder', prefix, first: prefix } as const;
    });
    return { entries, next: null, revision: 5 };
  });
  fake.answer('keys.countFolders', ({ prefixes }) => ({ counts: prefixes.map(() => 1) }));
  const map = new KeyMap(fake.client, 'c1');
  map.refreshForRevision(1);
  map.refreshForRevision(2);
  await vi.advanceTimersByTimeAsync(100_000);
  expect(reads).toBe(1);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(reads).toBe(2);
  map.dispose();
});
