// The environment in which the suites run.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Returns the suites' environment. Its TMPDIR, including files left by killed workers, is removed on exit. */
export function surroundings() {
  const TMPDIR = mkdtempSync(join(tmpdir(), 'rd-'));
  // PostgreSQL runs as another user.
  chmodSync(TMPDIR, 0o1777);
  process.once('exit', () => rmSync(TMPDIR, { recursive: true, force: true }));
  // Loading these certificates would more than double the startup time of each Node process. Only npm needs them.
  const { NODE_EXTRA_CA_CERTS: REGISTRY_CA_CERTS } = process.env;
  // Dozens of etcds share two cores: their spare threads would only spin and collect garbage.
  const go = { GOMAXPROCS: '1', GOGC: '400' };
  return { TMPDIR, NODE_EXTRA_CA_CERTS: undefined, REGISTRY_CA_CERTS, ...go };
}
