// Starts npm and the tools of installed packages portably. On Windows, npm and npx are batch files, which Node can only
// start through a shell.
import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

const TOOLS = {
  biome: '@biomejs/biome/bin/biome',
  buf: '@bufbuild/buf/bin/buf',
  playwright: '@playwright/test/cli.js',
  vitest: 'vitest/vitest.mjs',
};

/** Returns the script that `npx NAME` runs. */
export const toolPath = (name) => join(root, 'node_modules', TOOLS[name]);

export function spawnFile(path, options, ...args) {
  return spawn(process.execPath, [path, ...args], { cwd: root, ...options });
}

export const spawnTool = ([name, ...args], options) => spawnFile(toolPath(name), options, ...args);

/** Runs a tool in this terminal. If it fails, this process also fails, once it has finished. */
export function runTool(name, ...args) {
  const options = { cwd: root, stdio: 'inherit' };
  const { status } = spawnSync(process.execPath, [toolPath(name), ...args], options);
  if (status !== 0) process.exitCode = 1;
}

export function spawnScript(script, options) {
  return spawn(`npm run --silent ${script}`, { cwd: root, shell: true, ...options });
}
