import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { ClusterAppearances } from './cluster-appearances.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'looks-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

it('colours and groups are persisted, and can be cleared', async () => {
  const appearances = await ClusterAppearances.open(dir, silentLogger);
  await appearances.set('a', { color: 'teal', group: 'prod' });
  await appearances.set('b', { color: null, group: 'lab' });
  await appearances.set('b', { color: null, group: null });
  const again = await ClusterAppearances.open(dir, silentLogger);
  expect(again.of('a')).toEqual({ color: 'teal', group: 'prod' });
  expect(again.of('b')).toEqual({ color: null, group: null });
});

it('the cluster order is persisted, and new clusters come last', async () => {
  const appearances = await ClusterAppearances.open(dir, silentLogger);
  const list = ['a', 'b', 'c', 'd'].map((id) => ({ id }));
  expect(appearances.arranged(list)).toEqual(list);
  await appearances.arrange(['c', 'gone', 'a']);
  const again = await ClusterAppearances.open(dir, silentLogger);
  expect(again.arranged(list).map(({ id }) => id)).toEqual(['c', 'a', 'b', 'd']);
});

it('an appearance stays unchanged if it cannot be saved', async () => {
  const appearances = await ClusterAppearances.open(dir, silentLogger);
  await rm(dir, { recursive: true });
  const setting = appearances.set('a', { color: 'red', group: null });
  await expect(setting).rejects.toMatchObject({ code: 'DataDir' });
  expect(appearances.of('a').color).toBeNull();
});
