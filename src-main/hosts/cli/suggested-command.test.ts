// @module-tag integration
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { keysMessage } from '#messages/keys.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { packageRoot } from '#services/app/package-root.ts';
import { completeHint } from './suggested-command.ts';
import { runInProcess } from './testing/in-process.ts';

const PROGRAM = [process.execPath, join(packageRoot(), 'bin', 'raftdeck')];

beforeEach(() => {
  vi.stubEnv('SHELL', '/bin/sh');
  vi.stubEnv('PATH', '');
});
afterEach(() => void vi.unstubAllEnvs());

/** Returns the words into which a shell splits a pasted command. */
function pasted(command = ''): string[] {
  const lines = execFileSync('/bin/sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' });
  return lines.trimEnd().split('\n');
}

test.skipIf(process.platform === 'win32')(
  'suggests this installation and the same data folder',
  async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "Anna's $data "));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const { stderr } = await runInProcess(['clusters', 'list', '--data-dir', dataDir]);
    const words = pasted(/run: (.+)/.exec(stderr)?.[1]);
    expect(words).toEqual([...PROGRAM, 'clusters', 'create', 'dev', '--data-dir', dataDir]);
  },
);

test.skipIf(process.platform === 'win32').each([
  [
    upgradeMessage('confirmNotStale', { id: '8e9e', clusterId: 'private-1' }),
    'members remove 8e9e --prepared',
  ],
  [upgradeMessage('followPlan'), 'doctor'],
  [keysMessage('cancelFirst', { clusterId: 'private-1' }), 'keys cancel'],
])("adds the cluster to the command in the app's hint %#", ({ text }, args) => {
  const hint = completeHint(text, ' --cluster prod');
  const words = pasted(hint.slice(text.lastIndexOf('raftdeck')));
  expect(words).toEqual([...PROGRAM, ...args.split(' '), '--cluster', 'prod']);
  expect(completeHint(hint, ' --cluster prod')).toBe(hint);
});

test('no message builds a command with arguments from the fixed name of the program', () => {
  const files = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' });
  const lines = files
    .filter((file) => /(?<!\.test)\.ts$/.test(file))
    .flatMap((file) => readFileSync(join(import.meta.dirname, file), 'utf8').split('\n'));
  const isBuilt = (line: string) =>
    /raftdeck[ a-z-]*\$\{[^}]*(again|shellQuote|\bid\b|dataDir)/.test(line);
  expect(lines.filter(isBuilt)).toEqual([]);
});
