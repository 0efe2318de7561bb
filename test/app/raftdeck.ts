import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { ChildProcessLauncher, type Launcher } from '../../src-main/supervisor/launcher.ts';
import { appEnv, NODE_MAIN } from '../support/cluster.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
export const BIN = join(ROOT, 'bin', 'raftdeck');

/** These tests run what users run: the built program. */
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

/** An app that was killed leaves nodes behind, some before it could write down who they are. */
async function killNodesIn(dir: string): Promise<void> {
  for (const pid of await nodePids(dir)) process.kill(pid, 'SIGKILL');
}

/** Of nodes whose data is in the folder. */
export async function nodePids(dir: string): Promise<number[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const lines = pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => ''));
  const isNode = (line: string) => line.includes(dir) && line.includes('--listen-peer-urls');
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
  /** Ends with the process. */
  exit: Promise<Exit>;
  stdout(): string;
  stderr(): string;
  /** The first whole line on stdout; fails if the process ends without one. */
  firstLine(): Promise<string>;
}

/**
 * Starts bin/raftdeck, with `input` to read. It is killed at the end of the test if it still runs.
 */
export function raftdeck(
  args: string[],
  env: NodeJS.ProcessEnv = {},
  input: string | Uint8Array = '',
): Raftdeck {
  const child = spawn(process.execPath, [BIN, ...args], {
    stdio: 'pipe',
    env: { ...appEnv(), DISPLAY: '', WAYLAND_DISPLAY: '', ...env },
  });
  // One that reads nothing may end before it is written.
  child.stdin.on('error', () => {}).end(input);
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
        const look = () => {
          const end = stdout.indexOf('\n');
          if (end >= 0) resolve(stdout.slice(0, end));
        };
        look();
        child.stdout.on('data', look);
        void exit.then((e) => reject(new Error(`it ended with ${e.code}: ${e.stderr}`)));
      }),
  };
}

/** For the app's source: the nodes are those of the build. */
export const builtNodes: Launcher = {
  launch: (spec) => {
    const isOurs = spec.program.kind === 'entry';
    const program = isOurs ? { kind: 'entry' as const, path: NODE_MAIN } : spec.program;
    return new ChildProcessLauncher().launch({ ...spec, program });
  },
};
