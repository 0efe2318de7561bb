import type { WalFile, WalFiles } from './files.ts';

/** Skips every sync, for --unsafe-no-fsync. The files survive a killed process, but not a crash of the machine. */
export function unsyncedFiles(files: WalFiles): WalFiles {
  const skip = async (): Promise<void> => {};
  const unsynced = (file: WalFile): WalFile => ({ ...file, datasync: skip });
  return {
    ...files,
    create: async (path) => unsynced(await files.create(path)),
    open: async (path) => unsynced(await files.open(path)),
    syncFolder: skip,
  };
}
