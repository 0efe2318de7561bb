/** Runs a program in its own pid namespace, as a container that shares all files and the network does. */
import { spawnSync } from 'node:child_process';
import { hostname } from 'node:os';

/** The program's pid in its namespace. The shell is the init process, and `hostname` has run before the program. */
export const PID_IN_CONTAINER = 3;

/** Returns the words to put before the program. Killing the process that they start kills the whole container. */
export function inContainer(host: string = hostname()): string[] {
  const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  const namespaces = ['--pid', '--fork', '--kill-child', '--mount-proc', '--uts'];
  const script = 'trap : INT; hostname "$0" && "$@"; exit $?';
  return ['unshare', ...asRoot, ...namespaces, 'sh', '-c', script, host];
}

export function canMakeContainers(): boolean {
  const [program = '', ...args] = inContainer();
  return spawnSync(program, [...args, 'true']).status === 0;
}
