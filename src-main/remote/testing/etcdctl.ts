/** Runs etcdctl, for setup that the app cannot do. */
import { execFileSync } from 'node:child_process';
import { programPath } from '#test/support/programs/find.ts';

/** Raises etcdctl's two-second login timeout, which a password hash can exceed on a busy machine. */
export function withTimeToLogIn(args: string[]): string[] {
  return args.some((arg) => arg.startsWith('--user')) ? ['--dial-timeout=20s', ...args] : args;
}

/** Returns the output. Throws if the command fails. */
export function etcdctl(...args: string[]): string {
  const env = { ...process.env, ETCDCTL_API: '3' };
  return execFileSync(programPath('etcdctl'), withTimeToLogIn(args), {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
}

/** Creates root:secret, and somebody:word with read and write permission under /app/ only. */
export function enableAuth(ctl: (...args: string[]) => unknown): void {
  ctl('user', 'add', 'root:secret');
  ctl('user', 'grant-role', 'root', 'root');
  ctl('role', 'add', 'app');
  ctl('role', 'grant-permission', 'app', 'readwrite', '/app/', '--prefix');
  ctl('user', 'add', 'somebody:word');
  ctl('user', 'grant-role', 'somebody', 'app');
  ctl('auth', 'enable');
}
