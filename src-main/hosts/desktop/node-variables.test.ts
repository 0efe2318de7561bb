import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageRoot } from '#services/app/package-root.ts';
import { restoreNodeVariables } from './node-variables.ts';

/** Like the packaged Electron, this program deletes the two variables. It then prints its environment. */
const PROGRAM = `#!/bin/sh
unset NODE_OPTIONS NODE_EXTRA_CA_CERTS
exec "${process.execPath}" -p 'JSON.stringify(process.env)'
`;

function environmentBehindScript(given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const folder = mkdtempSync(join(tmpdir(), 'installed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = join(folder, 'resources', 'bin', 'raftdeck');
  mkdirSync(join(folder, 'resources', 'bin'), { recursive: true });
  copyFileSync(join(packageRoot(), 'resources', 'packaging', 'raftdeck'), script);
  writeFileSync(join(folder, 'resources', 'app.asar'), '');
  writeFileSync(join(folder, 'raftdeck-window'), PROGRAM, { mode: 0o755 });
  const env = { PATH: process.env.PATH, ...given };
  return JSON.parse(execFileSync('/bin/sh', [script], { env, encoding: 'utf8' }));
}

test
  .skipIf(process.platform !== 'linux')
  .each([
    { NODE_OPTIONS: '--require "/a b/$c.js"', NODE_EXTRA_CA_CERTS: '/公司 ca.pem' },
    { RAFTDECK_NODE_OPTIONS: '--from-an-enclosing-command' },
  ])('restores exactly the variables that the installed command received: %j', (given) => {
  const env = environmentBehindScript(given);
  restoreNodeVariables({ env, versions: { electron: '45.0.0' } });
  expect(env.NODE_OPTIONS).toBe(given.NODE_OPTIONS);
  expect(env.NODE_EXTRA_CA_CERTS).toBe(given.NODE_EXTRA_CA_CERTS);
});

test('ignores the copies outside Electron', () => {
  const env: NodeJS.ProcessEnv = { RAFTDECK_NODE_OPTIONS: '--from-an-enclosing-command' };
  restoreNodeVariables({ env, versions: {} });
  expect(env.NODE_OPTIONS).toBeUndefined();
});
