import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { appEnv } from '../support/cluster.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
export const BIN = join(ROOT, 'bin', 'raftdeck');

/** Throws if there is no build. These tests run the built program, as users do. */
export function requireBuild(): void {
  if (existsSync(join(ROOT, 'dist', 'main', 'cli', 'cli.js'))) return;
  throw new Error('dist/main is missing: run "npm run build" first');
}

export async function tempDir(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-app-'));
  onTestFinished(async () => {
    await killNodesIn(dir);
    await rm(dir, { recursive: true, force: true, maxRetries: 5 });
  });
  return dir;
}

/** Kills the nodes that a killed app left behind, including those whose pids it had not yet recorded. */
async function killNodesIn(dir: string): Promise<void> {
  for (const pid of await nodePids(dir)) process.kill(pid, 'SIGKILL');
}

/** Returns the pids of the nodes whose data is in the folder. */
export async function nodePids(dir: string, flag = '--listen-peer-urls'): Promise<number[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const lines = pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => ''));
  const isNode = (line: string) => line.includes(dir) && line.includes(flag);
  const found = (await Promise.all(lines)).flatMap((line, i) =>
    isNode(line) ? [Number(pids[i])] : [],
  );
  return found.sort((a, b) => a - b);
}

export interface Exit {
  code: number | null;
  signal: NodeJS.Signals | null;
  stdout: string;
  stderr: string;
}

export interface Raftdeck {
  process: ChildProcess;
  /** Resolves when the process exits. */
  exit: Promise<Exit>;
  stdout(): string;
  stderr(): string;
  /** Returns the first complete line on stdout. Rejects if the process exits without one. */
  firstLine(): Promise<string>;
}

/** Starts bin/raftdeck with `input` on stdin. The process is killed if it still runs at the end of the test. */
export function raftdeck(
  args: string[],
  env: NodeJS.ProcessEnv = {},
  input: string | Uint8Array = '',
  cwd?: string,
): Raftdeck {
  const child = spawn(process.execPath, [BIN, ...args], {
    cwd,
    stdio: 'pipe',
    env: { ...appEnv(), DISPLAY: '', WAYLAND_DISPLAY: '', ...env },
  });
  // A command that does not read stdin may exit before the input is written.
  child.stdin.on('error', () => {}).end(input);
  return follow(child);
}

/** Collects the output of a command that has just been spawned, and kills it if it still runs at the end of the test. */
export function follow(child: ChildProcessWithoutNullStreams): Raftdeck {
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const exit = new Promise<Exit>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve({ code, signal, stdout, stderr }));
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return {
    process: child,
    exit,
    stdout: () => stdout,
    stderr: () => stderr,
    firstLine: () =>
      new Promise((resolve, reject) => {
        const check = () => {
          const end = stdout.indexOf('\n');
          if (end >= 0) resolve(stdout.slice(0, end));
        };
        check();
        child.stdout.on('data', check);
        void exit.then((e) => reject(new Error(`raftdeck exited with ${e.code}: ${e.stderr}`)));
      }),
  };
}
