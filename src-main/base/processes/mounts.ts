import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';

/**
 * Returns the device and the path within it that a process reaches by an absolute path without symbolic links, or null if
 * Linux does not show that. Unlike its files, the mounts of another user's process are visible, also in a container.
 */
export async function locationFor(pid: number, path: string): Promise<string | null> {
  const table = await readFile(`/proc/${pid}/mountinfo`, 'utf8').catch(() => '');
  let innermost: { point: string; location: string } | null = null;
  for (const row of table.split('\n')) {
    const [, , device, root = '', point = ''] = row.split(' ').map(unescaped);
    if (point === '' || !isWithin(path, point)) continue;
    // A later mount covers an earlier one at the same point.
    if (innermost !== null && point.length < innermost.point.length) continue;
    innermost = { point, location: `${device}:${posix.join(root, posix.relative(point, path))}` };
  }
  return innermost?.location ?? null;
}

/** Returns whether a path or location is `folder` or lies below it. */
export function isWithin(path: string, folder: string): boolean {
  return posix.join(path, '/').startsWith(posix.join(folder, '/'));
}

/** The kernel prints white space and backslashes in octal. */
function unescaped(field: string): string {
  return field.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
}
