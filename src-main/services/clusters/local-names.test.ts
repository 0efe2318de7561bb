import { expect, it } from 'vitest';
import { checkLocalRename, newLocalName } from './local-names.ts';

const dev = { id: 'dev', name: 'dev', kind: 'local' } as const;
const renamed = { id: 'old', name: 'My Shop', kind: 'local' } as const;
const listed = [dev, renamed, { id: 'r-1', name: 'prod', kind: 'remote' } as const];

it.each(['prod', 'r-1'])('rejects %s, which selects a saved connection', (name) => {
  expect(() => newLocalName(listed, name)).toThrow('saved connection');
  expect(() => checkLocalRename(listed, dev, name)).toThrow('saved connection');
});

it.each([
  ['dev', 'dev'],
  ['My Shop', 'My Shop-2'],
  ['old', 'old-2'],
])('names a second cluster %s so that the first one is still selected', (wanted, name) => {
  expect(newLocalName(listed, wanted).name).toBe(name);
});

it('rejects a rename only if the name would stop selecting another cluster', () => {
  expect(() => checkLocalRename(listed, dev, 'My Shop')).toThrow('already a cluster');
  expect(() => checkLocalRename(listed, dev, 'old')).toThrow('already a cluster');
  expect(() => checkLocalRename(listed, renamed, 'dev')).not.toThrow();
});
