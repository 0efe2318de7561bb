/** Reads the validated JSON Lines file that readKeyFile wrote. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { type FileEntry, recordEntry } from './entry.ts';
import { RUN_CHARS } from './entry-writer.ts';

/** A few hundred typical keys: enough for one request, and few enough not to block the event loop. */
const PAGE_BYTES = 48 * 1024;

export interface StagedPage {
  /** The index of the page's first entry in the file. */
  at: number;
  entries: FileEntry[];
}

/** The first and the last byte of some complete lines. */
interface ByteRange {
  start: number;
  end?: number;
}

/** Yields the entries page by page, skipping the first `done`. */
export async function* readStaged(path: string, done = 0): AsyncGenerator<StagedPage> {
  let at = 0;
  for await (const lines of readLines(path, { start: 0 })) {
    const skipped = Math.min(lines.length, Math.max(0, done - at));
    const entries = lines.slice(skipped).map(entryOf);
    if (entries.length > 0) yield { at: at + skipped, entries };
    at += lines.length;
  }
}

/** Yields the entries in the order of their keys, in pages that are not empty. It holds one page of each sorted run. */
export async function* readSorted(path: string): AsyncGenerator<FileEntry[], undefined> {
  const runs = (await findRuns(path)).map((range) => ({
    pages: readLines(path, range),
    entries: [] as FileEntry[],
  }));
  try {
    for (;;) {
      for (const run of runs) {
        if (run.entries.length === 0)
          run.entries = (await run.pages.next()).value?.map(entryOf) ?? [];
      }
      // No unread entry sorts before the page that ends first.
      const [last] = runs.flatMap(({ entries }) => entries.slice(-1)).sort(byKey);
      if (last === undefined) return;
      const ready = runs.flatMap(({ entries }) =>
        entries.splice(0, entries.findLastIndex((entry) => byKey(entry, last) <= 0) + 1),
      );
      yield runs.length === 1 ? ready : ready.sort(byKey);
    }
  } finally {
    for (const { pages } of runs) await pages.return(undefined);
  }
}

/** Returns the parts of the file in which the keys ascend. */
async function findRuns(path: string): Promise<ByteRange[]> {
  if ((await stat(path)).size <= RUN_CHARS) return [{ start: 0 }];
  const runs: ByteRange[] = [];
  let [start, at] = [0, 0];
  let previous: FileEntry | undefined;
  for await (const lines of readLines(path, { start })) {
    for (const line of lines) {
      const entry = entryOf(line);
      if (previous !== undefined && byKey(previous, entry) > 0) {
        runs.push({ start, end: at - 1 });
        start = at;
      }
      previous = entry;
      at += Buffer.byteLength(line) + 1;
    }
  }
  return [...runs, { start }];
}

async function* readLines(path: string, range: ByteRange): AsyncGenerator<string[], undefined> {
  let partial: Buffer[] = [];
  for await (const chunk of createReadStream(path, { ...range, highWaterMark: PAGE_BYTES })) {
    const end = chunk.lastIndexOf(0x0a);
    partial.push(end === -1 ? chunk : chunk.subarray(0, end));
    if (end === -1) continue;
    yield Buffer.concat(partial).toString().split('\n');
    partial = [chunk.subarray(end + 1)];
  }
}

function byKey(a: FileEntry, b: FileEntry): number {
  return Buffer.compare(a.key, b.key);
}

function entryOf(line: string): FileEntry {
  const record = JSON.parse(line);
  const entry = recordEntry(record, 0, 'jsonl') as FileEntry;
  if (record.isSecret) entry.isSecret = true;
  return entry;
}
