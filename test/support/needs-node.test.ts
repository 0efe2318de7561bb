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
  ['resources/build/needs-node.mjs', '24.16.0', '26'],
])('%s reports that Node %s is older than %s', (script, version, wanted) => {
  const { status, stderr } = runAs(version, script, '--version');
  expect(status).toBe(1);
  expect(stderr).toContain(`this is Node ${version}, and Raftdeck needs ${wanted} or later`);
});

test.each(['26.0.0', '27.0.0'])('the build accepts Node %s', (version) => {
  expect(runAs(version, 'resources/build/needs-node.mjs')).toMatchObject({ status: 0, stderr: '' });
});
