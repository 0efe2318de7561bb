import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';

/** More than half of the longest path that the system accepts. */
const DEEP = `${'d'.repeat(200)}/`.repeat(process.platform === 'linux' ? 11 : 3);

/** Makes Node fail to delete the folder, even as root, by nesting folders beyond the longest path. */
export function blockDeletion(folder: string): void {
  for (const name of ['outer', 'inner']) mkdirSync(join(folder, name, DEEP), { recursive: true });
  renameSync(join(folder, 'inner'), join(folder, 'outer', DEEP, 'inner'));
}

export function allowDeletion(folder: string): void {
  renameSync(join(folder, 'outer', DEEP, 'inner'), join(folder, 'inner'));
}

/** Captures standard error until the test finishes. */
export function captureWarnings(): () => string {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return () => write.mock.calls.map(([text]) => text).join('');
}
