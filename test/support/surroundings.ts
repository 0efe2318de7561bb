// The environment in which the suites run.
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
} from 'node:fs';
import { constants, freemem, tmpdir } from 'node:os';
import { join } from 'node:path';
import { inCache } from './programs/paths.ts';

const MEMORY_FOLDER = '/dev/shm';
const MEMORY_NEEDED_BYTES = 8 * 2 ** 30;

/** Returns whether Linux's folder in memory is large enough, and allows the programs that tests create to run. */
function canUseMemory(): boolean {
  try {
    const { bavail, bsize } = statfsSync(MEMORY_FOLDER);
    const mounts = readFileSync('/proc/mounts', 'utf8').split('\n');
    const mount = mounts.findLast((line) => line.includes(` ${MEMORY_FOLDER} `)) ?? 'noexec';
    return Math.min(bavail * bsize, freemem()) >= MEMORY_NEEDED_BYTES && !mount.includes('noexec');
  } catch {
    return false;
  }
}

/** Kills the processes that inherited this TMPDIR, on Linux. Nodes are detached, so Ctrl-C does not reach them. */
function killRemaining(folder: string): void {
  const pids = existsSync('/proc') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  for (const pid of pids) {
    try {
      const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
      if (variables.includes(`TMPDIR=${folder}`)) process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
}

function cleanUpOnExit(folder: string): void {
  process.once('exit', () => {
    killRemaining(folder);
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  // Node emits no exit event if a signal ends the process.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}

/**
 * Returns the suites' environment. Its TMPDIR, and the files and servers that killed workers leave, are removed on exit.
 * `inMemory` spares the servers the cost of syncing to a disk.
 */
export function surroundings({ inMemory = false } = {}): NodeJS.ProcessEnv & { TMPDIR: string } {
  const TMPDIR = mkdtempSync(join(inMemory && canUseMemory() ? MEMORY_FOLDER : tmpdir(), 'rd-'));
  // PostgreSQL runs as another user.
  chmodSync(TMPDIR, 0o1777);
  cleanUpOnExit(TMPDIR);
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
