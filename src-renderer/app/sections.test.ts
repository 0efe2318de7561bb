import { expect, test } from 'vitest';
import { summary } from '#testing/fake-client.ts';
import { sectionsOf, viewOf } from './sections.ts';

const members = summary();
const onDatabase = summary({ kind: 'remote', store: 'database' });

test('a database-backed cluster has a Database view, and no Raft or Logs view', () => {
  expect(sectionsOf(members)).toEqual([
    ...[
      'overview',
      'keys',
      'history',
      'diff',
      'watch',
      'clients',
      'leases',
      'storage',
      'raft',
      'users',
    ],
    ...['logs', 'notes'],
  ]);
  expect(sectionsOf(onDatabase)).toEqual([
    ...['overview', 'keys', 'history', 'diff', 'watch', 'clients', 'leases', 'storage', 'database'],
    ...['users', 'notes'],
  ]);
});

test('a view that a cluster lacks is replaced by its equivalent or by the overview', () => {
  const shown = (['raft', 'logs', 'keys'] as const).map((view) => viewOf(onDatabase, view));
  expect(shown).toEqual(['database', 'overview', 'keys']);
  expect(viewOf(members, 'database')).toBe('raft');
  // The cluster may be database-backed, because its member list is not known yet.
  expect(viewOf(summary({ isMemberListKnown: false }), 'database')).toBe('database');
});
