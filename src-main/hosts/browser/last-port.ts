/**
 * <data folder>/port holds the port that was used last. Browsers keep local storage, such as open watches, per port.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';

const FILE = 'port';
const MAX_PORT = 65_535;

/** Listens on the previous port if it is free, and otherwise on any free port. Resolves with the address. */
export async function listenAgain(
  listen: (port: number) => Promise<string>,
  dataDir: string,
): Promise<string> {
  const file = join(dataDir, FILE);
  const last = Number(await readFile(file, 'utf8').catch(() => ''));
  const isPort = Number.isInteger(last) && last > 0 && last <= MAX_PORT;
  // Another process may have taken the port.
  const url = isPort ? await listen(last).catch(() => listen(0)) : await listen(0);
  const { port } = new URL(url);
  // If this fails, the UI only loses its local storage at the next start.
  if (port !== String(last)) await writeFileAtomic(file, port).catch(() => {});
  return url;
}
