import type { FileHandle } from 'node:fs/promises';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import type { OpenProgress, SnapshotInfo } from '#contract/snapshots/info.ts';
import { explainFullDisk, PAGE_BYTES } from './files.ts';
import { ServerProcess } from './server-process.ts';
import { isArchive, type Unpacked, unpack } from './unpack.ts';

export interface LoadOptions {
  /** The caller closes it. */
  file: FileHandle;
  path: string;
  /** The database to open, if the file is an archive with several. */
  entry?: string | undefined;
  /** True if no other process can write to the file, so that it needs no private copy. */
  isPrivate: boolean;
  signal: AbortSignal;
  onProgress?: (progress: OpenProgress) => void;
}

export interface Loaded {
  server: ServerProcess;
  info: SnapshotInfo;
}

/** Unpacks the file if it is an archive, and starts its server. A failure leaves no process and no file. */
export async function loadSnapshot(options: LoadOptions): Promise<Loaded> {
  const { file, path, entry, isPrivate, signal } = options;
  const progress = (phase: OpenProgress['phase']) => (fraction: number) =>
    options.onProgress?.({ phase, fraction: Math.min(1, fraction) });
  const { size, mtimeMs } = await file.stat();
  let temporary: FileHandle | undefined;
  let server: ServerProcess | undefined;
  const stop = () => void server?.stop();
  signal.addEventListener('abort', stop);
  try {
    let unpacked: Unpacked | undefined;
    let files: { database: FileHandle; copy?: FileHandle } = { database: file };
    if (await isArchive(file, options)) {
      temporary = await temporaryFile();
      unpacked = await unpack(file, temporary, {
        path,
        entry,
        signal,
        onProgress: progress('unpacking'),
      });
      files = { database: temporary };
    } else if (!isPrivate && size % PAGE_BYTES === 0) {
      // Without a checksum, this may be the database of a member that runs now or will run later.
      temporary = await temporaryFile();
      files = { database: file, copy: temporary };
    }
    signal.throwIfAborted();
    progress('indexing')(0);
    server = new ServerProcess({ ...files, path, onProgress: progress('indexing') });
    const { hasChecksum, missingBytes, skipped, ...contents } = await server.ready;
    signal.throwIfAborted();
    const isDamaged = missingBytes > 0 || skipped > 0 || unpacked?.isDamaged === true;
    const info: SnapshotInfo = {
      path,
      fileBytes: size,
      modifiedMs: mtimeMs,
      ...contents,
      archive: unpacked?.format ?? null,
      archiveEntry: unpacked?.entry ?? null,
      otherEntries: unpacked?.otherEntries ?? [],
      checksum: hasChecksum ? 'checking' : 'absent',
      damage: isDamaged ? { missingBytes, skipped } : null,
    };
    return { server, info };
  } catch (error) {
    await server?.stop();
    signal.throwIfAborted();
    throw explainFullDisk(error, path);
  } finally {
    signal.removeEventListener('abort', stop);
    await temporary?.close();
  }
}
