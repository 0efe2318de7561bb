// The environment in which the suites run.
import { chmodSync, mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { freemem, tmpdir } from 'node:os';
import { join } from 'node:path';
import { inCache } from './programs/paths.mjs';

const MEMORY_FOLDER = '/dev/shm';
const MEMORY_NEEDED_BYTES = 8 * 2 ** 30;

/** Returns whether Linux's folder in memory is large enough, and allows the programs that tests create to run. */
function canUseMemory() {
  try {
    const { bavail, bsize } = statfsSync(MEMORY_FOLDER);
    const mounts = readFileSync('/proc/mounts', 'utf8').split('\n');
    const mount = mounts.findLast((line) => line.includes(` ${MEMORY_FOLDER} `)) ?? 'noexec';
    return Math.min(bavail * bsize, freemem()) >= MEMORY_NEEDED_BYTES && !mount.includes('noexec');
  } catch {
    return false;
  }
}

/**
 * Returns the suites' environment. Its TMPDIR, including files left by killed workers, is removed on exit. `inMemory`
 * spares the servers the cost of syncing to a disk.
 */
export function surroundings({ inMemory = false } = {}) {
  const TMPDIR = mkdtempSync(join(inMemory && canUseMemory() ? MEMORY_FOLDER : tmpdir(), 'rd-'));
  // PostgreSQL runs as another user.
  chmodSync(TMPDIR, 0o1777);
  process.once('exit', () => rmSync(TMPDIR, { recursive: true, force: true }));
  // Loading these certificates would more than double the startup time of each Node process. Only npm needs them.
  const { NODE_EXTRA_CA_CERTS: REGISTRY_CA_CERTS } = process.env;
  // Dozens of etcds share two cores: their spare threads would only spin and collect garbage.
  const go = { GOMAXPROCS: '1', GOGC: '400' };
  // Chromium, PowerShell and kubectl would otherwise write to the home folder.
  const folders = {
    TEST_CACHE_DIR: inCache(),
    XDG_CACHE_HOME: inCache('programs'),
    XDG_CONFIG_HOME: join(TMPDIR, 'config'),
    XDG_DATA_HOME: join(TMPDIR, 'data'),
    KUBECACHEDIR: join(TMPDIR, 'kube'),
  };
  const powershell = { POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' };
  return {
    TMPDIR,
    ...folders,
    ...powershell,
    NODE_EXTRA_CA_CERTS: undefined,
    REGISTRY_CA_CERTS,
    ...go,
    // A top-level bash whose stdin is a socket, as Node's pipes are, would run the user's ~/.bashrc.
    SHLVL: '1',
  };
}
