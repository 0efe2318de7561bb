/** Runs the commands of a built checkout, as processes or in this process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { run } from '#hosts/cli/main.ts';

export interface Shell {
  cwd: string;
  env: NodeJS.ProcessEnv;
}

export interface Result {
  code: number | null;
  stdout: string;
  stderr: string;
}

/** A Node.js process with its output so far. */
export class Running implements Result {
  code: number | null = null;
  stdout = '';
  stderr = '';
  readonly closed: Promise<Result>;
  readonly #child: ChildProcess;

  constructor(args: string[], shell: Shell, input: string | Buffer = '') {
    const child = spawn(process.execPath, args, shell);
    this.#child = child;
    child.stdin.on('error', () => {}).end(input);
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text) => {
        this[name] += text;
      });
    }
    this.closed = once(child, 'close').then(([code]) => {
      this.code = code ?? -1;
      return this;
    });
  }

  stop(): Promise<Result> {
    this.#child.kill('SIGINT');
    return this.closed;
  }
}

/** Calls the bundle as bin/raftdeck does. Calls must not overlap, because they share the environment. */
export async function inProcess(checkout: string, args: string[], shell: Shell): Promise<Result> {
  const bundle: { run: typeof run } = createRequire(import.meta.url)(
    join(checkout, 'dist/main/cli/cli.js'),
  );
  const before: Shell = { cwd: process.cwd(), env: process.env };
  const parts: Buffer[] = [];
  let stderr = '';
  enter(shell);
  const code = await bundle
    .run(args, {
      out: (text) => void parts.push(Buffer.from(text)),
      err: (text) => {
        stderr += text;
      },
      write: async (data) => parts.push(Buffer.from(data)) > 0,
      isPipe: () => true,
    })
    .finally(() => enter(before));
  return { code, stdout: Buffer.concat(parts).toString(), stderr };
}

function enter({ cwd, env }: Shell): void {
  process.chdir(cwd);
  process.env = env;
}
