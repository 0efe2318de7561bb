/** The keys of `PROGRAMS` in registry.mjs. */
export type ProgramName =
  | 'bash'
  | 'chromium'
  | 'consul'
  | 'curl'
  | 'etcd'
  | 'etcdctl'
  | 'go'
  | 'gofmt'
  | 'h2load'
  | 'haproxy'
  | 'helm'
  | 'ip'
  | 'java'
  | 'kube-apiserver'
  | 'kube-controller-manager'
  | 'kubectl'
  | 'nghttp'
  | 'nginx'
  | `node-${20 | 22 | 24}`
  | 'node-windows'
  | 'openssl'
  | 'pgbouncer'
  | 'postgres'
  | 'powershell'
  | 'prlimit'
  | 'ps'
  | 'python3'
  | `python3-${'etcd' | 'etcd3' | 'etcd3gw' | 'yaml'}`
  | 'ssh'
  | 'sshd'
  | 'strace'
  | 'wine'
  | 'zookeeper'
  | 'fish'
  | 'zsh';

/** Returns the program's path, or undefined. Throws if its variable names a file that cannot be run. */
export function findProgram(name: ProgramName): string | undefined;
/** Returns whether all these programs exist: `describe.skipIf(!has('etcdctl', 'zsh'))`. */
export function has(...names: ProgramName[]): boolean;
/** Returns whether these programs exist in versions that run every test. */
export function hasStrictly(...names: ProgramName[]): boolean;
/** Returns the program's path. Throws if it is missing. */
export function programPath(name: ProgramName): string;
/** Extends PATH for the programs that are run by name, such as etcdctl. */
export function addProgramsToPath(): void;
