// @module-tag integration
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ROOT, removeDir, tempDir } from './tools.ts';

const REQUIRED = Number(readFileSync(join(ROOT, '.nvmrc'), 'utf8'));
const OLD = `${REQUIRED - 1}.9.0`;
const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

/** Runs a command line in which every Node process reports this version. */
function runAs(version: string, line: string, variables: NodeJS.ProcessEnv = {}) {
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  // Node runs --require before --import, so the preload must be a file too.
  const folder = tempDir();
  onTestFinished(() => removeDir(folder));
  const preload = join(folder, 'pretend.cjs');
  writeFileSync(preload, pretend);
  const env = {
    ...process.env,
    NODE_OPTIONS: `--require ${JSON.stringify(preload)}`,
    RAFTDECK_DATA_DIR: folder,
    ...variables,
  };
  return spawnSync(line, { cwd: ROOT, env, shell: true, encoding: 'utf8', timeout: 30_000 });
}

describe('an older Node', () => {
  test.each([
    ['raftdeck', 'node bin/raftdeck --version'],
    ...['start', 'prepare', 'build', 'test', 'test:integration', 'test:all'].map((name) => [
      name,
      scripts[name],
    ]),
  ])('gets one error from %s', (_name, line) => {
    expect(runAs(OLD, line)).toMatchObject({
      status: 1,
      stdout: '',
      stderr:
        `raftdeck: this is Node ${OLD}, and Raftdeck needs Node ${REQUIRED} or later\n` +
        'hint: install it from https://nodejs.org, and run this command again\n',
    });
  });

  test('reports that an upgrade from a git URL has removed the installed version', () => {
    const { status, stderr } = runAs(OLD, scripts.prepare, {
      _PACOTE_NO_PREPARE_: 'git+file:///a',
    });
    expect(status).toBe(1);
    expect(stderr).toContain('npm has already removed the old version of Raftdeck');
  });
});

test.each([`${REQUIRED}.0.0`, `${REQUIRED + 1}.0.0`])('Node %s is accepted', (version) => {
  expect(runAs(version, 'node bin/needs-node.js')).toMatchObject({ status: 0, stderr: '' });
});
