/** Runs and times one command of Raftdeck or etcdctl. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

/** The file in the command's folder that receives its standard output. */
export const STDOUT_FILE = 'stdout';
const TIMEOUT_MS = 15 * 60_000;

export interface Invocation {
  args: string[];
  /** The expected exit code. The default is 0. */
  exitCode?: number;
  /** For a watch, which never exits: the text that completes its output. */
  lastText?: string | undefined;
  /** Receives the standard error once the command has exited. */
  onErrors?: (text: string) => void;
  onSpawn?: (pid: number) => void;
}

/** Puts Raftdeck's data folder into `dir`, and passes on no credentials, proxies or other settings. */
export function commandEnvironment(dir: string): NodeJS.ProcessEnv {
  const { PATH, HOME, TMPDIR } = process.env;
  return { PATH, HOME, TMPDIR, RAFTDECK_DATA_DIR: join(dir, 'data') };
}

/** Runs a program in `dir`. Returns the seconds until it exits or prints `lastText`, and throws if it fails. */
export async function runCommand(
  [program = '', ...leading]: readonly string[],
  { args, exitCode = 0, lastText, onErrors, onSpawn }: Invocation,
  dir: string,
  variables: NodeJS.ProcessEnv = {},
): Promise<number> {
  const env = { ...commandEnvironment(dir), ...variables };
  const output = openSync(join(dir, STDOUT_FILE), 'w');
  const startedMs = performance.now();
  const child = spawn(program, [...leading, ...args], {
    cwd: dir,
    env,
    stdio: ['ignore', lastText === undefined ? output : 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
  });
  if (child.pid !== undefined) onSpawn?.(child.pid);
  const stop = () => child.kill();
  process.once('exit', stop);
  let completedMs: number | undefined;
  let tail = '';
  child.stdout?.on('data', (chunk: Buffer) => {
    writeFileSync(output, chunk);
    if (lastText === undefined || completedMs !== undefined) return;
    tail = tail.slice(-lastText.length) + chunk.toString('latin1');
    if (!tail.includes(lastText)) return;
    completedMs = performance.now();
    stop();
  });
  try {
    const [errors, [code, signal]] = await Promise.all([
      text(child.stderr as Readable),
      once(child, 'close'),
    ]);
    onErrors?.(errors);
    if (lastText === undefined && code === exitCode) completedMs = performance.now();
    if (completedMs !== undefined) return (completedMs - startedMs) / 1_000;
    throw new Error(`${args.join(' ')} exited with ${code ?? signal}: ${errors.trim()}`);
  } finally {
    process.off('exit', stop);
    closeSync(output);
  }
}

/** Saves a connection in the data folder of `dir` with a build's `bin/raftdeck`, and returns its id. */
export async function addConnection(command: string, url: string, dir: string): Promise<string> {
  const args = ['connections', 'add', 'bench', '--endpoints', url, '--no-test', '--json'];
  await runCommand([process.execPath, command], { args }, dir);
  return (JSON.parse(readFileSync(join(dir, STDOUT_FILE), 'utf8')) as { id: string }).id;
}
