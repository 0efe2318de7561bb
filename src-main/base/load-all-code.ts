/** A bundle loads each feature on first use, so an upgrade under a running process would break the unused ones. */
import { readdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/** A chunk's name ends with a hash. The script of a worker thread has one too, and runs when it is loaded. */
const CHUNK = /(?<!\.worker)-[\w-]{8}\.js$/;
/** Requests are served between two chunks. */
const PAUSE_MS = 1;

/**
 * Loads all chunks of this program's bundle in the background. It never rejects, because a chunk that cannot be loaded
 * now fails again, with its error, when it is used.
 */
export async function loadAllCode(): Promise<void> {
  const names = await readdir(import.meta.dirname).catch(() => []);
  for (const name of names.filter((one) => CHUNK.test(one))) {
    await sleep(PAUSE_MS, undefined, { ref: false });
    const path = `./${name}`;
    await import(/* @vite-ignore */ path).catch(() => {});
  }
}
