import type { WalFile, WalFiles } from '../wal/files.ts';
import type { LatencyHistogram } from './latency-histogram.ts';

/** Matches WAL segments, including temporary ones, and excludes the other files that a node syncs. */
const SEGMENT = /\.wal(?:\.tmp)?$/;

/** Wraps the WAL files to measure their sync latency. */
export function timedFiles(files: WalFiles, syncs: LatencyHistogram): WalFiles {
  const timed = (file: WalFile): WalFile => ({
    write: (bytes, position) => file.write(bytes, position),
    datasync: async () => {
      const startedMs = performance.now();
      await file.datasync();
      syncs.observe(performance.now() - startedMs);
    },
    truncate: (length) => file.truncate(length),
    close: () => file.close(),
  });
  const timedIfLog = (path: string, file: WalFile) => (SEGMENT.test(path) ? timed(file) : file);
  return {
    ...files,
    create: async (path) => timedIfLog(path, await files.create(path)),
    open: async (path) => timedIfLog(path, await files.open(path)),
  };
}
