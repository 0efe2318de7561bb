import { describe, expect, it } from 'vitest';
import type { CodedError } from '#base/errors.ts';
import type { WalFile, WalFiles } from './files.ts';
import { MemoryFiles } from './testing/memory-files.ts';
import { mark, metadata, run } from './testing/support.ts';
import { createWal, openWal, type WalOptions } from './wal.ts';

const DIR = '/wal';
const PREALLOCATE_BYTES = 1024;

async function begin(options: WalOptions = {}) {
  const files = new MemoryFiles();
  const wal = await createWal(DIR, metadata, [{ snapshot: mark(0, 0) }], {
    files,
    preallocateBytes: PREALLOCATE_BYTES,
    ...options,
  });
  const last = () => files.get(DIR, files.names(DIR).at(-1) as string);
  return { files, wal, last };
}

/** Recovers a copy of the log as it is on disk now. */
async function found(files: MemoryFiles) {
  const { wal, recovery } = await openWal(DIR, {
    files: files.copy(),
    preallocateBytes: PREALLOCATE_BYTES,
  });
  await wal.close();
  return { torn: recovery.tornBytes, entries: recovery.groups.get(0)?.entries ?? [] };
}

/** Wraps the disk so that it runs out of space partway through a preallocation. */
function withoutRoom(files: MemoryFiles): WalFiles {
  const wrap = (file: WalFile): WalFile => ({
    ...file,
    write: async (bytes, position) => {
      if (bytes.some((byte) => byte !== 0)) return file.write(bytes, position);
      if (bytes.length < PREALLOCATE_BYTES) throw new Error('ENOSPC: no space left on device');
      return file.write(bytes.subarray(0, 100), position);
    },
  });
  return {
    makeFolder: () => files.makeFolder(),
    list: (dir) => files.list(dir),
    read: (path) => files.read(path),
    create: async (path) => wrap(await files.create(path)),
    open: async (path) => wrap(await files.open(path)),
    rename: (from, to) => files.rename(from, to),
    remove: (path) => files.remove(path),
    syncFolder: () => files.syncFolder(),
  };
}

describe('preallocation', () => {
  it('grows the file rarely, is not a torn tail, and is truncated on close', async () => {
    const { files, wal, last } = await begin();
    const lengths = new Set<number>();
    for (let i = 1; i <= 40; i++) {
      await wal.append([{ entries: run(i, i, 1) }]);
      lengths.add(last().length);
      expect(await found(files)).toEqual({ torn: 0, entries: run(1, i, 1) });
    }
    expect(lengths.size).toBeLessThan(5);
    await wal.close();
    const plain = await begin({ preallocateBytes: 0 });
    for (let i = 1; i <= 40; i++) await plain.wal.append([{ entries: run(i, i, 1) }]);
    expect(last().length).toBe(plain.last().length);
    await plain.wal.close();
    expect(last().length).toBeLessThan(Math.max(...lengths));
    expect(await found(files)).toEqual({ torn: 0, entries: run(1, 40, 1) });
  });

  it('is removed from earlier segments, where zeros are corruption', async () => {
    const { files, wal } = await begin({ segmentBytes: 600 });
    for (let i = 1; i <= 40; i++) await wal.append([{ entries: run(i, i, 1) }]);
    expect(await found(files)).toEqual({ torn: 0, entries: run(1, 40, 1) });
    const [first, ...later] = files.names(DIR) as [string, ...string[]];
    expect(later.length).toBeGreaterThan(2);
    files.put(DIR, first, Buffer.concat([files.get(DIR, first), Buffer.alloc(64)]));
    const error = await found(files).catch((reason: CodedError) => reason);
    expect(error).toMatchObject({ code: 'WalCorrupt' });
  });

  it('does not hide a torn record, and is repeated after recovery', async () => {
    const { files, wal, last } = await begin();
    await wal.append([{ entries: run(1, 3, 1) }]);
    const before = last();
    await wal.append([{ entries: run(4, 4, 1) }]);
    const name = files.names(DIR).at(-1) as string;
    const start = before.findLastIndex((byte) => byte !== 0) + 1;
    const torn = Buffer.from(last());
    torn.fill(0, start + 24, start + 32);
    files.put(DIR, name, torn);
    const { torn: tornBytes, entries } = await found(files);
    expect(entries).toEqual(run(1, 3, 1));
    expect(tornBytes).toBeGreaterThan(0);
    expect(tornBytes).toBeLessThan(100);

    const { wal: again } = await openWal(DIR, { files, preallocateBytes: PREALLOCATE_BYTES });
    await again.append([{ entries: run(4, 5, 2) }]);
    expect(await found(files)).toEqual({ torn: 0, entries: [...run(1, 3, 1), ...run(4, 5, 2)] });
    await again.close();
  });

  it('is skipped if the disk is full', async () => {
    const files = new MemoryFiles();
    const wal = await createWal(DIR, metadata, [{ snapshot: mark(0, 0) }], {
      files: withoutRoom(files),
      preallocateBytes: PREALLOCATE_BYTES,
      segmentBytes: 600,
    });
    for (let i = 1; i <= 40; i++) {
      await wal.append([{ entries: run(i, i, 1) }]);
      expect(await found(files)).toEqual({ torn: 0, entries: run(1, i, 1) });
    }
    expect(files.names(DIR).length).toBeGreaterThan(3);
    await wal.close();
  });
});
