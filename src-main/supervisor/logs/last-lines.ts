import { open } from 'node:fs/promises';
import { sizeOf } from '#base/fs/file-size.ts';

/** Returns the last lines after `fromOffset`, reading at most `maxBytes` from the end of the file. */
export async function lastLines(
  file: string,
  fromOffset: number,
  maxLines: number,
  maxBytes: number,
): Promise<string[]> {
  const size = await sizeOf(file);
  const start = Math.max(fromOffset, size - maxBytes);
  if (size <= start) return [];
  await using handle = await open(file, 'r');
  const { bytesRead, buffer } = await handle.read(
    Buffer.alloc(size - start),
    0,
    size - start,
    start,
  );
  const lines = buffer.toString('utf8', 0, bytesRead).split('\n');
  return lines.filter((line) => line.trim() !== '').slice(-maxLines);
}
