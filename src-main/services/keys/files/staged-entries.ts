/** Reads the validated JSON Lines file that readKeyFile wrote. */
import { createReadStream } from 'node:fs';
import { type FileEntry, recordEntry } from './entry.ts';

/** A few hundred typical keys: enough for one request, and few enough not to block the event loop. */
const PAGE_BYTES = 48 * 1024;

export interface StagedPage {
  /** The index of the page's first entry in the file. */
  at: number;
  entries: FileEntry[];
}

/** Yields the entries page by page, skipping the first `done`. */
export async function* readStaged(path: string, done = 0): AsyncGenerator<StagedPage> {
  let partial: Buffer[] = [];
  let at = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: PAGE_BYTES })) {
    const end = chunk.lastIndexOf(0x0a);
    partial.push(end === -1 ? chunk : chunk.subarray(0, end));
    if (end === -1) continue;
    const lines = Buffer.concat(partial).toString().split('\n');
    partial = [chunk.subarray(end + 1)];
    const skipped = Math.min(lines.length, Math.max(0, done - at));
    const entries = lines.slice(skipped).map(entryOf);
    if (entries.length > 0) yield { at: at + skipped, entries };
    at += lines.length;
  }
}

function entryOf(line: string): FileEntry {
  return recordEntry(JSON.parse(line), 0, 'jsonl') as FileEntry;
}
