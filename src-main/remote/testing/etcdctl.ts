/** etcd's own client, for what the app cannot do itself. */
import { execFileSync } from 'node:child_process';
import { ETCD } from './etcd.ts';

const ETCDCTL = ETCD.replace(/etcd$/, 'etcdctl');

/** etcdctl gives a login two seconds, which the hash of a password may take on a busy machine. */
export function withTimeToLogIn(args: string[]): string[] {
  return args.some((arg) => arg.startsWith('--user')) ? ['--dial-timeout=20s', ...args] : args;
}

/** What it prints. Throws if it fails. */
export function etcdctl(...args: string[]): string {
  const env = { ...process.env, ETCDCTL_API: '3' };
  return execFileSync(ETCDCTL, withTimeToLogIn(args), {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
}

/** With root:secret and somebody:word, who may read and write below /app/ alone. */
export function enableAuth(ctl: (...args: string[]) => unknown): void {
  ctl('user', 'add', 'root:secret');
  ctl('user', 'grant-role', 'root', 'root');
  ctl('role', 'add', 'app');
  ctl('role', 'grant-permission', 'app', 'readwrite', '/app/', '--prefix');
  ctl('user', 'add', 'somebody:word');
  ctl('user', 'grant-role', 'somebody', 'app');
  ctl('auth', 'enable');
}
