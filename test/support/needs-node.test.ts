import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { ROOT } from './tools.ts';

function runAs(version: string, ...args: string[]) {
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const flags = ['--import', `data:text/javascript,${pretend}`];
  return spawnSync(process.execPath, [...flags, ...args], { cwd: ROOT, encoding: 'utf8' });
}

test.each([
  ['bin/raftdeck', '18.20.0', '20.19'],
  ['bin/raftdeck', '20.18.3', '20.19'],
  ['resources/build/build.mjs', '20.18.3', '20.19'],
  ['test/support/needs-node.mjs', '24.16.0', '26'],
])('%s reports that Node %s is older than %s', (script, version, wanted) => {
  const { status, stderr } = runAs(version, script, '--version');
  expect(status).toBe(1);
  expect(stderr).toContain(`this is Node ${version}, and Raftdeck needs ${wanted} or later`);
});

test.each([
  ['resources/build/build.mjs', '20.19.0'],
  ['resources/build/build.mjs', '24.16.0'],
  ['test/support/needs-node.mjs', '26.0.0'],
  ['test/support/needs-node.mjs', '27.0.0'],
])('%s accepts Node %s', (script, version) => {
  expect(runAs(version, script, '--if-packing')).toMatchObject({ status: 0, stderr: '' });
});
