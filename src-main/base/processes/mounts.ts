/** Reads Linux's table of a process's mounts. Unlike its files, those of another user's process are visible, also in a container. */
import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';

export interface Mount {
  point: string;
  /** The device and the path within it, which are the same for every process. */
  location: string;
}

/** Returns an empty list if the system does not show the mounts. */
export async function mountsOf(pid: number): Promise<Mount[]> {
  const table = await readFile(`/proc/${pid}/mountinfo`, 'utf8').catch(() => '');
  return table.split('\n').flatMap((row) => {
    const [, , device, root, point] = row.split(' ').map(unescaped);
    return point === undefined ? [] : { point, location: `${device}:${root}` };
  });
}

/** Returns the location of an absolute path without symbolic links, or null if no mount contains it. */
export function locationIn(mounts: Mount[], path: string): string | null {
  const containing = mounts.filter(({ point }) => isWithin(path, point));
  // The sort is stable, and a later mount covers an earlier one at the same point.
  const innermost = containing.sort((a, b) => a.point.length - b.point.length).at(-1);
  return innermost ? posix.join(innermost.location, posix.relative(innermost.point, path)) : null;
}

/** Returns whether a path or location is `folder` or lies below it. */
export function isWithin(path: string, folder: string): boolean {
  return posix.join(path, '/').startsWith(posix.join(folder, '/'));
}

/** The kernel prints white space and backslashes in octal. */
function unescaped(field: string): string {
  return field.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
}
