import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { Workspace } from './workspace.ts';

function linesOf(workspace: Workspace): string[] {
  let lines: string[] = [];
  const read = workspace.follow((entries) => {
    lines = entries.map((entry) => Object.values(entry).join(' '));
  });
  read.dispose();
  return lines;
}

it('keeps concurrent changes across a restart, and deletes the entries of a removed cluster', async () => {
  const dir = await tempDir();
  const workspace = await Workspace.open(dir, silentLogger);
  await Promise.all([
    workspace.set('dev', 'stars', 'old'),
    workspace.set('dev', 'rules', 'deleted'),
    workspace.set('prod', 'stars', 'kept'),
    workspace.set('gone', 'stars', 'deleted'),
    workspace.set('dev', 'stars', 'new'),
    workspace.set('dev', 'rules', null),
    workspace.forget('gone'),
  ]);
  const reopened = await Workspace.open(dir, silentLogger);
  expect(linesOf(reopened)).toEqual(['prod stars kept', 'dev stars new']);
});

it('rejects a change that cannot be written, and does not publish it', async () => {
  const dir = await tempDir();
  const workspace = await Workspace.open(dir, silentLogger);
  await mkdir(join(dir, 'workspace.json'));
  await expect(workspace.set('dev', 'stars', 'x')).rejects.toMatchObject({ code: 'DataDir' });
  expect(linesOf(workspace)).toEqual([]);
});

it.each([
  [null, '["a"]', '["b"]', '["a","b"]'],
  ['["a","b"]', '["b"]', '["a","b","c"]', '["b","c"]'],
  ['["a"]', '["a","b"]', null, '["b"]'],
  ['["a"]', null, '["a","b"]', '["b"]'],
  ['[{"x":1,"y":2}]', '[]', '[{"y":2,"x":1},3]', '[3]'],
  ['{"x":1,"y":1}', '{"x":2,"y":1}', '{"x":1,"y":null}', '{"x":2,"y":null}'],
  ['{"l":[1]}', '{"l":[1,2]}', '{"l":[]}', '{"l":[2]}'],
  ['200', '220', '240', '240'],
  ['{', '["a"]', 'text', 'text'],
])(
  'merges two changes of %s, to %s and to %s, even if one is resent',
  async (base, first, second, merged) => {
    const workspace = await Workspace.open(await tempDir(), silentLogger);
    await workspace.set('dev', 'list', base);
    await Promise.all(
      [first, second, second].map((value) => workspace.set('dev', 'list', value, base)),
    );
    expect(linesOf(workspace)).toEqual([`dev list ${merged}`]);
  },
);
