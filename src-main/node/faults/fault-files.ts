import type { Clock } from '#base/clock.ts';
import { DiskError } from '#proto/raftdeck/inspect.ts';
import type { WalFile, WalFiles } from '../wal/files.ts';
import type { Faults } from './faults.ts';

/** Wraps the WAL files with the injected disk faults: slow sync, disk full or I/O error. */
export function faultyFiles(files: WalFiles, faults: Faults, clock: Clock): WalFiles {
  const wrap = (file: WalFile): WalFile => ({
    write: async (bytes, position) => {
      assertFreeSpace(faults);
      return file.write(bytes, position);
    },
    datasync: async () => {
      const { syncDelayMs } = faults.disk;
      if (syncDelayMs > 0) {
        await new Promise<void>((resolve) => clock.setTimer(syncDelayMs, resolve));
      }
      if (faults.disk.error === DiskError.BROKEN) {
        throw diskError('EIO', 'i/o error, fdatasync (injected fault)');
      }
      await file.datasync();
    },
    truncate: (length) => file.truncate(length),
    close: () => file.close(),
  });
  return {
    ...files,
    create: async (path) => {
      assertFreeSpace(faults);
      return wrap(await files.create(path));
    },
    open: async (path) => wrap(await files.open(path)),
  };
}

function assertFreeSpace(faults: Faults): void {
  if (faults.disk.error === DiskError.FULL) {
    throw diskError('ENOSPC', 'no space left on device, write (injected fault)');
  }
}

function diskError(code: string, message: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
