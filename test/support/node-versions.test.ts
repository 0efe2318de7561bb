import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from './commands.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');
const REQUIRED_NODE = read('.nvmrc').trim();

it.each(['README.md', 'README.zh-CN.md', 'docs/installing.md'])(
  '%s names the Node version of .nvmrc',
  (page) => {
    const named = [...read(page).matchAll(/(?:Use|使用) Node (\d+)/g)].map(([, major]) => major);
    expect(named).toEqual([REQUIRED_NODE]);
  },
);

it.each(['workflows/test.yml', 'workflows/release.yml', 'actions/test-tools/action.yml'])(
  '.github/%s takes the Node version only from .nvmrc',
  (file) => {
    const versions = read(`.github/${file}`).match(/node-version.*|image: node.*/g);
    expect([...new Set(versions)]).toEqual(['node-version-file: .nvmrc']);
  },
);

it('requires the Node version of .nvmrc in package.json', () => {
  const { engines } = JSON.parse(read('package.json'));
  expect(engines.node).toBe(`>=${REQUIRED_NODE}`);
});
