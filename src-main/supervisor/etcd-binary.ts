/** Finds and checks an etcd binary, which can run a local cluster in place of the bundled node. */

import { execFile } from 'node:child_process';
import { access, constants } from 'node:fs/promises';
import { delimiter, isAbsolute, join } from 'node:path';
import { CodedError, errorMessage } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import type { Text } from '#base/message.ts';
import type { EtcdBinary } from '#contract/clusters/local.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import type { SupervisorErrorCode } from './errors.ts';
import { nodeEnvironment } from './node-args.ts';

const VERSION_TIMEOUT_MS = 5_000;
const MAX_OUTPUT_BYTES = 64 * 1024;
/** The first version with --log-outputs. */
const OLDEST = [3, 4] as const;

/** Returns the first etcd in PATH, or null. */
export async function findEtcd(env: NodeJS.ProcessEnv = process.env): Promise<string | null> {
  const name = process.platform === 'win32' ? 'etcd.exe' : 'etcd';
  for (const folder of (env.PATH ?? '').split(delimiter)) {
    // A relative entry would depend on the app's working directory.
    if (!isAbsolute(folder)) continue;
    const path = join(folder, name);
    if (await isExecutable(path)) return path;
  }
  return null;
}

/** Runs a binary to read its version. Throws EngineUnusable. */
export async function inspectEtcd(given: string): Promise<EtcdBinary> {
  const path = expandHome(given);
  if (!isAbsolute(path)) throw unusable(supervisorMessage('notAbsolute', { path }));
  const output = await run(path);
  const version = /^etcd Version: (\d+)\.(\d+)\.(\S+)/m.exec(output);
  if (version === null) throw unusable(supervisorMessage('notEtcd', { path }));
  const [, major, minor, patch] = version;
  const [oldestMajor, oldestMinor] = OLDEST;
  const isOld =
    Number(major) < oldestMajor || (Number(major) === oldestMajor && Number(minor) < oldestMinor);
  const found = { path, version: `${major}.${minor}.${patch}` };
  if (!isOld) return found;
  throw unusable(supervisorMessage('etcdTooOld', { ...found, oldest: OLDEST.join('.') }));
}

async function isExecutable(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function run(path: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const limits = { timeout: VERSION_TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, windowsHide: true };
    // etcd would report errors about ETCD_ variables instead of its version.
    const options = { ...limits, env: nodeEnvironment(process.env) };
    execFile(path, ['--version'], options, (error, stdout) => {
      // A non-zero exit code still means that the program ran, and its output shows whether it is etcd.
      if (error === null || typeof error.code === 'number') resolve(stdout);
      else if (error.killed) reject(unusable(supervisorMessage('versionTimeout', { path })));
      else reject(unusable(supervisorMessage('cannotRun', { path, details: firstLine(error) })));
    });
  });
}

function firstLine(error: Error): string {
  return errorMessage(error).split('\n')[0] ?? '';
}

function unusable(message: Text): CodedError<SupervisorErrorCode> {
  return new CodedError('EngineUnusable', message, {
    hint: supervisorMessage('etcdPathHint'),
  });
}
