// @module-tag integration
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CodedError } from '#base/errors.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { has } from '#test/support/programs/find.ts';
import { LmdbStateStore, type LmdbStoreOptions } from './lmdb-store.ts';
import { TABLES } from './types.ts';

let dir: string;
let store: LmdbStateStore;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-store-'));
});
afterEach(async () => {
  await store.close().catch(() => {});
  await rm(dir, { recursive: true, force: true });
});

async function open(options: LmdbStoreOptions = {}): Promise<void> {
  store = await LmdbStateStore.open(dir, options);
}

async function reopen(options: LmdbStoreOptions = {}): Promise<void> {
  await store.close();
  await open(options);
}

/** Simulates a crash by opening a copy of the folder. */
async function afterCrash<T>(inspect: (copy: LmdbStateStore) => T): Promise<T> {
  const copyDir = await mkdtemp(join(tmpdir(), 'raftdeck-crash-'));
  try {
    // Copies within one tick. A running flush may commit meanwhile, but a second one, which could reuse pages, cannot.
    for (const name of readdirSync(dir)) {
      if (name.endsWith('-lock') || name === 'LOCK') continue;
      writeFileSync(join(copyDir, name), readFileSync(join(dir, name)));
    }
    const copy = await LmdbStateStore.open(copyDir);
    try {
      return inspect(copy);
    } finally {
      await copy.close();
    }
  } finally {
    await rm(copyDir, { recursive: true, force: true });
  }
}

const put = (key: string, value: string) =>
  store.put('current', Buffer.from(key), Buffer.from(value));
const get = (key: string, from = store) => from.get('current', Buffer.from(key))?.toString();
const all = (from = store) =>
  [...from.range('current', {})].map(({ key, value }) => `${key}=${value}`);

async function refusal(promise: Promise<unknown>): Promise<CodedError> {
  return promise.then(
    () => expect.unreachable('it was not refused'),
    (error: CodedError) => error,
  );
}

describe('flushing', () => {
  it('makes everything durable when flush resolves', async () => {
    await open({ clock: new FakeClock() });
    put('a', '1');
    store.put('meta', Buffer.from('applied'), Buffer.from('7'));
    store.endBatch();
    expect(await afterCrash((copy) => all(copy))).toEqual([]);
    await store.flush();
    expect(await afterCrash((copy) => all(copy))).toEqual(['a=1']);
    store.delete('current', Buffer.from('a'));
    await store.flush();
    expect(await afterCrash((copy) => all(copy))).toEqual([]);
    expect(await afterCrash((copy) => copy.get('meta', Buffer.from('applied'))?.toString())).toBe(
      '7',
    );
  });

  it('flushes automatically after enough rows, excluding an unfinished batch', async () => {
    await open({ clock: new FakeClock(), flushRows: 10 });
    for (let i = 0; i < 10; i++) put(`a${i}`, 'x');
    store.endBatch();
    put('half', 'x');
    await expect.poll(() => afterCrash((copy) => all(copy).length)).toBe(10);
    // The batch has not ended, so none of these ten rows may reach the disk.
    for (let i = 0; i < 10; i++) put(`b${i}`, 'x');
    await new Promise((resolve) => setImmediate(resolve));
    expect(await afterCrash((copy) => all(copy).length)).toBe(10);
    store.endBatch();
    await expect.poll(() => afterCrash((copy) => all(copy).length)).toBe(21);
  });

  it('does not flush an unfinished batch when the previous flush completes', async () => {
    await open({ clock: new FakeClock(), flushRows: 10 });
    for (let i = 0; i < 10; i++) put(`a${i}`, 'x');
    store.endBatch();
    // While a flush is running, this batch becomes due for the next flush, and another batch begins.
    for (let i = 0; i < 10; i++) put(`b${i}`, 'x');
    store.endBatch();
    put('half', 'x');
    await expect.poll(() => afterCrash((copy) => all(copy).length)).toBe(10);
    for (let turn = 0; turn < 20; turn++) {
      await new Promise((resolve) => setImmediate(resolve));
      expect(await afterCrash((copy) => all(copy).length)).toBe(10);
    }
    store.endBatch();
    await expect.poll(() => afterCrash((copy) => all(copy).length)).toBe(21);
  });

  it('flushes a small overlay after its delay, at the end of a batch', async () => {
    const clock = new FakeClock();
    await open({ clock });
    put('a', '1');
    expect(clock.pendingTimers).toBe(0);
    store.endBatch();
    put('b', '2');
    clock.advance(60_000);
    await new Promise((resolve) => setImmediate(resolve));
    expect(await afterCrash((copy) => all(copy))).toEqual([]);
    store.endBatch();
    await expect.poll(() => afterCrash((copy) => all(copy))).toEqual(['a=1', 'b=2']);
  });

  it('never exposes a partial batch after a crash', async () => {
    await open({ flushRows: 5, flushDelayMs: 1 });
    for (let batch = 1; batch <= 60; batch++) {
      for (const table of TABLES) {
        store.put(table, Buffer.from('batch'), Buffer.from(String(batch)));
      }
      store.endBatch();
      if (batch % 6 === 0) {
        const seen = await afterCrash((copy) =>
          TABLES.map((table) => copy.get(table, Buffer.from('batch'))?.toString()),
        );
        expect(new Set(seen).size).toBe(1);
      }
    }
  });

  it('handles many concurrent flushes', async () => {
    await open({ clock: new FakeClock() });
    const flushes = Array.from({ length: 50 }, (_, i) => {
      put(`k${String(i).padStart(2, '0')}`, 'v');
      return store.flush();
    });
    await Promise.all(flushes);
    expect(await afterCrash((copy) => all(copy).length)).toBe(50);
  });

  it('reads the newest value across the active layer, the flushing layer and LMDB', async () => {
    await open({ clock: new FakeClock() });
    for (const key of ['a', 'b', 'c', 'd']) put(key, 'lmdb');
    await store.flush();
    for (const key of ['b', 'c']) put(key, 'flushing');
    store.delete('current', Buffer.from('d'));
    const flushed = store.flush();
    put('c', 'active');
    store.delete('current', Buffer.from('a'));
    put('e', 'active');
    expect(all()).toEqual(['b=flushing', 'c=active', 'e=active']);
    expect([get('a'), get('b'), get('c'), get('d')]).toEqual([
      undefined,
      'flushing',
      'active',
      undefined,
    ]);
    await flushed;
    expect(all()).toEqual(['b=flushing', 'c=active', 'e=active']);
  });

  it('applies backpressure while the overlays exceed their limit', async () => {
    await open({ clock: new FakeClock(), overlayLimitBytes: 100_000 });
    store.put('current', Buffer.from('big'), Buffer.alloc(50_000));
    store.endBatch();
    expect(store.pressure).toBeUndefined();
    store.put('current', Buffer.from('big2'), Buffer.alloc(60_000));
    store.endBatch();
    expect(store.pressure).toBeDefined();
    await store.pressure;
    expect(store.pressure).toBeUndefined();
    expect(await afterCrash((copy) => copy.get('current', Buffer.from('big'))?.length)).toBe(
      50_000,
    );
  });

  it('throws if a range is iterated after a write', async () => {
    await open();
    put('a', '1');
    put('b', '2');
    const rows = store.range('current', {})[Symbol.iterator]();
    rows.next();
    put('c', '3');
    expect(() => rows.next()).toThrow('written to during a range');
    rows.return?.();
  });
});

describe('the store', () => {
  it('accepts keys and values above LMDB’s limits and the request limit', async () => {
    await open();
    const long = Buffer.alloc(1_600_000, 'k');
    const longer = Buffer.concat([long, Buffer.from([0])]);
    const value = Buffer.alloc(5_000_000, 'v');
    store.put('current', longer, Buffer.from('longer'));
    store.put('current', long, value);
    store.put('current', Buffer.alloc(0), Buffer.alloc(0));
    await reopen();
    expect(store.get('current', long)?.equals(value)).toBe(true);
    expect(store.get('current', longer)?.toString()).toBe('longer');
    expect(store.get('current', Buffer.alloc(0))).toEqual(Buffer.alloc(0));
    expect([...store.keys('current', {})].map((key) => key.length)).toEqual([
      0, 1_600_000, 1_600_001,
    ]);
    expect([...store.keys('current', { gt: long })].map((key) => key.length)).toEqual([1_600_001]);
    store.delete('current', long);
    await reopen();
    expect(store.get('current', long)).toBeUndefined();
    expect(store.get('current', longer)?.toString()).toBe('longer');
  });

  it('returns buffers that later reads and writes do not change', async () => {
    await open();
    put('a', 'one');
    put('b', 'two');
    await store.flush();
    const a = store.get('current', Buffer.from('a'));
    const rows = [...store.range('current', {})];
    store.get('current', Buffer.from('b'));
    put('a', 'xxx');
    await store.flush();
    expect(a?.toString()).toBe('one');
    expect(rows.map(({ value }) => value.toString())).toEqual(['one', 'two']);
  });
});

describe('size and defragment', () => {
  async function fill(rows: number): Promise<void> {
    for (let i = 0; i < rows; i++) {
      store.put('current', Buffer.from(`key${i}`), Buffer.alloc(1000, i));
    }
    await store.flush();
  }

  it('counts overlay bytes immediately, and pages after a flush', async () => {
    await open({ clock: new FakeClock() });
    const empty = store.size();
    store.put('current', Buffer.from('a'), Buffer.alloc(1_000_000));
    expect(store.size().inUseBytes).toBeGreaterThanOrEqual(empty.inUseBytes + 1_000_000);
    expect(store.size().fileBytes).toBeGreaterThanOrEqual(1_000_000);
    await store.flush();
    const { fileBytes, inUseBytes } = store.size();
    expect(inUseBytes).toBeGreaterThanOrEqual(1_000_000);
    expect(inUseBytes).toBeLessThan(1_200_000);
    expect(fileBytes).toBeGreaterThanOrEqual(inUseBytes);
  });

  it('frees pages on delete, and shrinks the file on defragmentation', async () => {
    await open({ clock: new FakeClock() });
    await fill(3000);
    const full = store.size();
    for (let i = 10; i < 3000; i++) store.delete('current', Buffer.from(`key${i}`));
    await store.flush();
    const emptied = store.size();
    expect(emptied.fileBytes).toBeGreaterThanOrEqual(full.fileBytes);
    expect(emptied.inUseBytes).toBeLessThan(full.inUseBytes / 10);
    await store.defragment();
    expect(store.size().fileBytes).toBeLessThan(full.fileBytes / 10);
    expect(all()).toHaveLength(10);
    put('after', 'x');
    await reopen();
    expect(all()).toHaveLength(11);
    expect((await readdir(dir)).filter((name) => name.endsWith('.mdb'))).toEqual([
      'state-000002.mdb',
    ]);
  });

  // Regression: the package's LMDB crashed the process here, because a compacted copy has no free pages.
  it.each(['at once', 'after a restart'])(
    'deletes several large values from a defragmented file %s',
    async (when) => {
      await open({ clock: new FakeClock() });
      for (let i = 0; i < 6; i++) {
        store.put('current', Buffer.from(`large${i}`), Buffer.alloc(500_000, i));
        await store.flush();
      }
      put('small', 'x');
      await store.flush();
      await store.defragment();
      if (when === 'after a restart') await reopen({ clock: new FakeClock() });
      for (let i = 0; i < 6; i++) store.delete('current', Buffer.from(`large${i}`));
      await store.flush();
      for (let i = 0; i < 20; i++) {
        put(`after${i}`, 'y'.repeat(300));
        await store.flush();
      }
      await reopen();
      expect(all()).toHaveLength(21);
    },
  );

  it('serves reads and writes during defragmentation', async () => {
    await open({ flushRows: 100 });
    await fill(2000);
    let done = false;
    const defragmented = store.defragment().then(() => {
      done = true;
    });
    for (let i = 0; !done; i++) {
      put(`during${i}`, String(i));
      store.endBatch();
      expect(get('during0')).toBe('0');
      expect(all().length).toBe(2001 + i);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await defragmented;
    const expected = all();
    await reopen();
    expect(all()).toEqual(expected);
  });

  it('keeps the data if defragmentation crashes before or after the file switch', async () => {
    await open({ clock: new FakeClock() });
    await fill(100);
    await store.close();
    const old = await readFile(join(dir, 'state-000001.mdb'));
    // A crash before the switch to the new file.
    await writeFile(join(dir, 'state-000002.mdb'), old.subarray(0, 5000));
    await writeFile(join(dir, 'CURRENT.tmp'), 'state-0000');
    await open();
    expect(all()).toHaveLength(100);
    expect(await readdir(dir)).not.toContain('state-000002.mdb');
    // A crash after the switch, before the old file is removed.
    await store.defragment();
    await store.close();
    await writeFile(join(dir, 'state-000001.mdb'), 'old');
    await open();
    expect(all()).toHaveLength(100);
    expect(await readdir(dir)).not.toContain('state-000001.mdb');
  });
});

describe('opening and closing the store', () => {
  it('recovers from an interrupted first start', async () => {
    await writeFile(join(dir, 'state-000001.mdb'), '');
    await open();
    put('a', '1');
    await reopen();
    expect(all()).toEqual(['a=1']);
  });

  it('deletes no state file if CURRENT is missing or names a damaged file', async () => {
    await writeFile(join(dir, 'state-000001.mdb'), 'data');
    await open();
    await store.close();
    const aside = (await readdir(dir)).find((name) => name.includes('.orphaned-'));
    expect(await readFile(join(dir, aside ?? ''), 'utf8')).toBe('data');
    await writeFile(join(dir, 'state-000002.mdb'), Buffer.alloc(20_000, 'x'));
    await writeFile(join(dir, 'CURRENT'), 'state-000002.mdb');
    expect((await refusal(LmdbStateStore.open(dir))).code).toBe('StateCorrupt');
    expect(await readdir(dir)).toContain('state-000001.mdb');
  });

  it('rejects an invalid or missing state file', async () => {
    await open();
    await store.close();
    await writeFile(join(dir, 'state-000001.mdb'), Buffer.alloc(20_000, 'x'));
    expect((await refusal(LmdbStateStore.open(dir))).code).toBe('StateCorrupt');
    await rm(join(dir, 'state-000001.mdb'));
    expect((await refusal(LmdbStateStore.open(dir))).code).toBe('StateCorrupt');
    await rm(join(dir, 'CURRENT'));
    await writeFile(join(dir, 'state-000004.mdb'), '');
    expect((await refusal(LmdbStateStore.open(dir))).code).toBe('StateCorrupt');
    expect(await readdir(dir)).toContain('state-000004.mdb');
  });

  it('throws on a truncated file instead of crashing', async () => {
    await open({ clock: new FakeClock() });
    for (let i = 0; i < 500; i++) put(`key${i}`, 'v'.repeat(500));
    await store.flush();
    await store.close();
    const path = join(dir, 'state-000001.mdb');
    const content = await readFile(path);
    for (const part of [0.1, 0.5, 0.9]) {
      await writeFile(path, content.subarray(0, Math.floor(content.length * part)));
      // Which call fails depends on the damaged page. It must throw, and never crash the process.
      const read = async () => {
        await open({ clock: new FakeClock() });
        return all().length;
      };
      await expect(read()).rejects.toThrow();
      await store.close().catch(() => {});
    }
  });

  it('rejects reads, writes and flushes after close', async () => {
    await open();
    await store.close();
    await store.close();
    expect(() => put('a', '1')).toThrow('closed');
    expect(() => get('a')).toThrow('closed');
    expect((await refusal(store.flush())).code).toBe('StateClosed');
  });
});

/** Limits the file size for this process, so that the kernel fails writes as on a full disk. */
function limitFileSize(limit: string): boolean {
  try {
    execFileSync('prlimit', [`--pid=${process.pid}`, `--fsize=${limit}:`]);
    return true;
  } catch {
    return false;
  }
}

describe.each([
  ['the package', Number.POSITIVE_INFINITY],
  ['a thread', 1],
])('a disk that fails while %s writes', (_who, threadRows) => {
  it.runIf(has('prlimit'))(
    'reports the failed flush, rejects further writes, and still serves reads',
    async () => {
      const failures: Error[] = [];
      const onFailure = (error: Error) => failures.push(error);
      await open({ clock: new FakeClock(), onFailure, threadRows });
      put('safe', '1');
      await store.flush();
      expect(limitFileSize('300000')).toBe(true);
      try {
        store.put('current', Buffer.from('big'), Buffer.alloc(3_000_000));
        const error = await refusal(store.flush());
        expect(error.code).toBe('StateWriteFailed');
        expect(error.message).toContain(dir);
        expect(failures).toEqual([error]);
        expect(() => put('more', '2')).toThrow(error);
        expect(() => store.endBatch()).toThrow(error);
        expect(await refusal(store.flush())).toBe(error);
        expect(await refusal(store.defragment())).toBe(error);
        // Reads still see what was written.
        expect(get('safe')).toBe('1');
        expect(store.get('current', Buffer.from('big'))?.length).toBe(3_000_000);
        await store.close();
      } finally {
        limitFileSize('unlimited');
      }
      await open();
      expect(all()).toEqual(['safe=1']);
    },
  );

  it.runIf(has('prlimit'))('keeps the old state when an import fails', async () => {
    await open({ clock: new FakeClock(), threadRows });
    store.put('current', Buffer.from('big'), Buffer.alloc(3_000_000));
    const chunks: Buffer[] = [];
    for await (const chunk of store.exportSnapshot()) chunks.push(chunk);
    put('a', '1');
    const stream = async function* () {
      yield* chunks;
    };
    expect(limitFileSize('300000')).toBe(true);
    try {
      expect((await refusal(store.importSnapshot(stream()))).code).toBe('ImportFailed');
    } finally {
      limitFileSize('unlimited');
    }
    put('b', '2');
    await reopen();
    expect([...store.keys('current', {})].map(String)).toEqual(['a', 'b', 'big']);
  });

  it.runIf(has('prlimit'))('keeps the old file when defragmenting fails', async () => {
    await open({ clock: new FakeClock(), threadRows });
    store.put('current', Buffer.from('big'), Buffer.alloc(3_000_000));
    await store.flush();
    expect(limitFileSize('300000')).toBe(true);
    try {
      expect((await refusal(store.defragment())).code).toBe('DefragmentFailed');
    } finally {
      limitFileSize('unlimited');
    }
    put('a', '1');
    await reopen();
    expect(get('a')).toBe('1');
    expect(store.get('current', Buffer.from('big'))?.length).toBe(3_000_000);
  });
});
