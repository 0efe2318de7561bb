import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ChildProcessLauncher } from './launcher.ts';
import { NODE_EXEC_ARGV, nodeRuntimeEnvironment, replaceWithNode } from './node-runtime.ts';

const dir = mkdtempSync(join(tmpdir(), 'raftdeck-runtime-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

it('the node starts with its V8 and allocator settings, and user variables take precedence', async () => {
  const path = join(dir, 'entry.mjs');
  const stderrFile = join(dir, 'out');
  writeFileSync(
    path,
    `const { MALLOC_ARENA_MAX, MALLOC_TRIM_THRESHOLD_ } = process.env;
console.log(JSON.stringify([process.execArgv, MALLOC_ARENA_MAX, MALLOC_TRIM_THRESHOLD_]));`,
  );
  const child = await new ChildProcessLauncher().launch({
    program: { kind: 'entry', path },
    args: [],
    env: { PATH: process.env.PATH ?? '', MALLOC_ARENA_MAX: '7' },
    stderrFile,
  });
  await new Promise<void>((resolve) => child.onExit(() => resolve()));
  expect(JSON.parse(readFileSync(stderrFile, 'utf8'))).toEqual([NODE_EXEC_ARGV, '7', '131072']);
});

it('a command replaces itself with a tuned node, unless that would lose descriptors or Node flags', () => {
  const replace = (args: string[], given: object = {}) => {
    let command: string[] | undefined;
    const execve = (_file: string, words: string[]) => {
      command = words;
    };
    const self = { platform: 'linux' as const, execPath: 'node', execArgv: [], env: {}, execve };
    replaceWithNode('main.js', args, { ...self, ...given });
    return command;
  };
  expect(replace(['--name', 'a'])).toEqual(['node', ...NODE_EXEC_ARGV, 'main.js', '--name', 'a']);
  expect(replace(['--config-file=/dev/fd/11'])).toBeUndefined();
  expect(replace([], { env: { ETCD_KEY_FILE: '/proc/self/fd/5' } })).toBeUndefined();
  expect(replace([], { execArgv: ['--inspect'] })).toBeUndefined();
  expect(replace([], { send: () => true })).toBeUndefined();
  expect(replace([], { platform: 'win32' })).toBeUndefined();
});

it('ELECTRON_RUN_AS_NODE is set for the node only under Electron', () => {
  const asNode = (versions: object) =>
    nodeRuntimeEnvironment({}, versions as NodeJS.ProcessVersions).ELECTRON_RUN_AS_NODE;
  expect(asNode({ node: '24.0.0', electron: '45.0.0' })).toBe('1');
  expect(asNode({ node: '24.0.0' })).toBeUndefined();
});
