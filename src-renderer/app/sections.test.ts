import { expect, test } from 'vitest';
import { summary } from '#testing/fake-client.ts';
import { groupSections, numberedSections, sectionsOf, viewOf } from './sections.ts';
import { VIEW_NAMES } from './view-registry.ts';

const members = summary();
const onDatabase = summary({ kind: 'remote', store: 'database' });

const DATA = ['overview', 'keys', 'watch', 'leases', 'storage', 'history'];
const CLUSTER = ['raft', 'database', 'clients', 'users', 'logs'];

/** Ignores views that were added later, so that they need no change here. */
const among = (views: string[], known: string[]) => views.filter((view) => known.includes(view));

test('a database-backed cluster has a Database view, and no Raft or Logs view', () => {
  expect(among(groupSections(members, 'cluster'), CLUSTER)).toEqual([
    'raft',
    'clients',
    'users',
    'logs',
  ]);
  expect(among(groupSections(onDatabase, 'cluster'), CLUSTER)).toEqual([
    'database',
    'clients',
    'users',
  ]);
  expect(among(groupSections(onDatabase, 'data'), DATA)).toEqual(DATA);
});

// Users have learned these shortcuts, so this test fails if a new view shifts them.
test('the digit shortcuts follow the order of the sidebar', () => {
  expect(numberedSections(members)).toEqual([...DATA, 'raft', 'clients', 'users']);
  expect(numberedSections(summary({ kind: 'remote', product: 'consul' }))).toEqual([
    'keys',
    'store-comparison',
  ]);
});

test('every view is offered by some kind of cluster', () => {
  const all = [members, onDatabase, summary({ kubernetes: {} as never })].flatMap(sectionsOf);
  expect(new Set(all)).toEqual(new Set(VIEW_NAMES));
});

test('a view that a cluster lacks is replaced by its equivalent or by the overview', () => {
  const shown = (['raft', 'logs', 'keys'] as const).map((view) => viewOf(onDatabase, view));
  expect(shown).toEqual(['database', 'overview', 'keys']);
  expect(viewOf(members, 'database')).toBe('raft');
  // The cluster may be database-backed, because its member list is not known yet.
  expect(viewOf(summary({ isMemberListKnown: false }), 'database')).toBe('database');
});
