import { existsSync, renameSync } from 'node:fs';
import { retryWhileHeld } from '../held-file.ts';
import { warnOfLeftover } from './clean-up.ts';
import { sizeOf } from './file-size.ts';

/**
 * Renames `file` to `file.1`, `file.1` to `file.2` and so on, and drops the copy beyond `copies`. The renaming stops at
 * the first unused number, so a rotation that failed halfway can be repeated without losing a copy.
 */
export function rotateLog(file: string, copies: number): void {
  const numbered = (index: number) => (index === 0 ? file : `${file}.${index}`);
  let last = 0;
  while (last < copies && existsSync(numbered(last))) last++;
  for (let index = last; index > 0; index--) renameSync(numbered(index - 1), numbered(index));
}

/** Rotates a log that is larger than `maxBytes`. `totalFiles` counts the current file and its copies. */
export async function rotateIfLarger(
  file: string,
  maxBytes: number,
  totalFiles: number,
): Promise<void> {
  if ((await sizeOf(file)) <= maxBytes) return;
  await retryWhileHeld(async () => rotateLog(file, totalFiles - 1)).catch((error: unknown) =>
    warnOfLeftover(file, error),
  );
}
