/*
 * Runtime settings for the bundled node. On a developer's machine memory matters more than peak throughput. At 14,000
 * puts per second, the young generation and allocator settings save a fifth of the memory at no CPU cost. The heap
 * growth limit saves another sixth, and costs a twentieth of the throughput.
 */

/**
 * V8 flags: the semi-space size in MiB (the default is 16, allocated twice), and the heap growth in percent that
 * triggers a collection (by default a busy heap may grow fourfold).
 */
export const NODE_EXEC_ARGV: readonly string[] = [
  '--max-semi-space-size=8',
  '--heap-growing-percent=100',
];

/**
 * Settings for glibc's allocator (mallopt(3)), which otherwise retains freed memory. Blocks of 128 KiB or more are
 * returned immediately, and threads share two arenas. Other systems ignore these variables.
 */
const ALLOCATOR: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: '131072',
  MALLOC_TRIM_THRESHOLD_: '131072',
};

/** Returns the node's environment. Variables that the user has set take precedence. */
export function nodeRuntimeEnvironment(
  env: NodeJS.ProcessEnv,
  { electron }: NodeJS.ProcessVersions = process.versions,
): NodeJS.ProcessEnv {
  // Without this variable the Electron executable would open another window.
  const asNode = electron === undefined ? {} : { ELECTRON_RUN_AS_NODE: '1' };
  return { ...ALLOCATOR, ...env, ...asNode };
}

type CurrentProcess = Pick<
  NodeJS.Process,
  'platform' | 'execPath' | 'execArgv' | 'env' | 'send'
> & {
  execve: (file: string, args: string[], env: NodeJS.ProcessEnv) => void;
};

/** A path that names an inherited file descriptor, as a shell's `<(command)` does. */
const DESCRIPTOR_PATH = /\/(dev|proc\/self)\/fd\//;

/**
 * Replaces this process with a node that has these settings, because V8 and the allocator read them only at startup.
 * Without them a busy node uses nearly twice the private memory. Returns if the system cannot do that, or if
 * it would lose the user's own Node flags or a file descriptor other than the standard three.
 */
export function replaceWithNode(
  entry: string,
  args: string[],
  self = process as CurrentProcess,
): void {
  if (self.platform === 'win32' || self.execArgv.length > 0 || self.send !== undefined) return;
  if ([...args, ...Object.values(self.env)].some((text = '') => DESCRIPTOR_PATH.test(text))) return;
  const command = [self.execPath, ...NODE_EXEC_ARGV, entry, ...args];
  self.execve(self.execPath, command, nodeRuntimeEnvironment(self.env));
}
