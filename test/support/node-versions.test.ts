import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from './commands.mjs';
import { RECOMMENDED_NODE } from './node-versions.mjs';

const read = (path: string) => readFileSync(join(root, path), 'utf8');

it.each(['README.md', 'README.zh-CN.md', 'docs/installing.md'])(
  '%s recommends the Node version of .nvmrc',
  (page) => {
    const named = [...read(page).matchAll(/(?:Use|使用) Node (\d+)/g)].map(([, major]) => major);
    expect(named).toEqual([String(RECOMMENDED_NODE)]);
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
  expect(engines.node).toBe(`>=${RECOMMENDED_NODE}`);
});
