// The environment in which the suites run.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Its temporary folder ends with this process, with all that killed workers have left there. */
export function surroundings() {
  const TMPDIR = mkdtempSync(join(tmpdir(), 'rd-'));
  // PostgreSQL runs as another user.
  chmodSync(TMPDIR, 0o1777);
  process.once('exit', () => rmSync(TMPDIR, { recursive: true, force: true }));
  // Each of a thousand Nodes would read these at its start, for longer than it takes otherwise. Only npm needs them.
  const { NODE_EXTRA_CA_CERTS: REGISTRY_CA_CERTS } = process.env;
  // Dozens of etcds share two cores: their spare threads would only spin and collect garbage.
  const go = { GOMAXPROCS: '1', GOGC: '400' };
  return { TMPDIR, NODE_EXTRA_CA_CERTS: undefined, REGISTRY_CA_CERTS, ...go };
}
