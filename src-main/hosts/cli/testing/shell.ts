/** Runs `raftdeck` and etcdctl with the same flags and variables, so that tests can compare them. */
import { execFile } from 'node:child_process';
import { vi } from 'vitest';
import { programPath } from '#test/support/programs/find.ts';
import { type CommandResult, runInProcess } from './in-process.ts';

export type Variables = Record<string, string>;

/** Runs a command in this process. Calls must not overlap, because they share the environment. */
export async function raftdeck(
  dataDir: string,
  args: string[],
  env: Variables = {},
): Promise<CommandResult> {
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  try {
    return await runInProcess([...args, '--data-dir', dataDir]);
  } finally {
    for (const name of Object.keys(env)) vi.stubEnv(name, undefined);
  }
}

/** Returns whether etcdctl exits with 0. */
export function etcdctlSucceeds(args: string[], env: Variables = {}): Promise<boolean> {
  const timeouts = ['--dial-timeout=20s', '--command-timeout=20s'];
  const options = { env: { ETCDCTL_API: '3', ...env } };
  return new Promise((resolve) => {
    execFile(programPath('etcdctl'), [...timeouts, ...args], options, (error) =>
      resolve(error === null),
    );
  });
}
