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
  const looks = await ClusterAppearances.open(dir, silentLogger);
  await looks.set('a', { color: 'teal', group: 'prod' });
  await looks.set('b', { color: null, group: 'lab' });
  await looks.set('b', { color: null, group: null });
  const again = await ClusterAppearances.open(dir, silentLogger);
  expect(again.of('a')).toEqual({ color: 'teal', group: 'prod' });
  expect(again.of('b')).toEqual({ color: null, group: null });
});

it('the cluster order is persisted, and new clusters come last', async () => {
  const looks = await ClusterAppearances.open(dir, silentLogger);
  const list = ['a', 'b', 'c', 'd'].map((id) => ({ id }));
  expect(looks.arranged(list)).toEqual(list);
  await looks.arrange(['c', 'gone', 'a']);
  const again = await ClusterAppearances.open(dir, silentLogger);
  expect(again.arranged(list).map(({ id }) => id)).toEqual(['c', 'a', 'b', 'd']);
});

it('an appearance stays unchanged if it cannot be saved', async () => {
  const looks = await ClusterAppearances.open(dir, silentLogger);
  await rm(dir, { recursive: true });
  const setting = looks.set('a', { color: 'red', group: null });
  await expect(setting).rejects.toMatchObject({ code: 'DataDir' });
  expect(looks.of('a').color).toBeNull();
});
