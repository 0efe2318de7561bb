/** Lets the built command line and node start with the code that an earlier start has compiled. */
import { mkdirSync } from 'node:fs';
import { enableCompileCache, flushCompileCache } from 'node:module';
import { join } from 'node:path';

/** By this time a long-running program has loaded its startup code. */
const FLUSH_AFTER_MS = 2_000;

/** Caches every module that is loaded afterwards, in dist/main/cache. If that cannot be written, every start compiles. */
export function useCompileCache(): void {
  // The desktop app's files are in a signed archive.
  if (process.versions.electron !== undefined) return;
  const folder = join(import.meta.dirname, '../cache');
  try {
    // Node would apply only the umask, and whoever can write to the cache can make this user run any code.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    return;
  }
  enableCompileCache(folder);
  // Node saves the cache only on exit, which a killed process never reaches.
  setTimeout(flushCompileCache, FLUSH_AFTER_MS).unref();
}
