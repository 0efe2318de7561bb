// Starts npm and the tools of installed packages portably. On Windows, npm and npx are batch files, which Node can only
// start through a shell.
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';

export const root: string = join(import.meta.dirname, '../..');

const TOOLS = {
  biome: '@biomejs/biome/bin/biome',
  buf: '@bufbuild/buf/bin/buf',
  playwright: '@playwright/test/cli.js',
  vitest: 'vitest/vitest.mjs',
};

type Tool = keyof typeof TOOLS;

/** A tool and its arguments. */
export type ToolCommand = [Tool, ...string[]];

/** Returns the script that `npx NAME` runs. */
export const toolPath = (name: Tool): string => join(root, 'node_modules', TOOLS[name]);

export function spawnFile(path: string, options: SpawnOptions, ...args: string[]): ChildProcess {
  return spawn(process.execPath, [path, ...args], { cwd: root, ...options });
}

export const spawnTool = ([name, ...args]: ToolCommand, options: SpawnOptions): ChildProcess =>
  spawnFile(toolPath(name), options, ...args);

/** Runs a tool in this terminal. If it fails, this process also fails, once it has finished. */
export function runTool(name: Tool, ...args: string[]): void {
  const options = { cwd: root, stdio: 'inherit' } as const;
  const { status } = spawnSync(process.execPath, [toolPath(name), ...args], options);
  if (status !== 0) process.exitCode = 1;
}

export function spawnScript(script: string, options: SpawnOptions): ChildProcess {
  return spawn(`npm run --silent ${script}`, { cwd: root, shell: true, ...options });
}

/** Returns what a failed command wrote to stderr, or else the error's message. */
export function causeOf(error: unknown): string {
  const { stderr, message } = error as Error & { stderr?: string };
  return (stderr || message).trim();
}
