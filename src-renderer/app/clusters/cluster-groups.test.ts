import { expect, it } from 'vitest';
import { summary } from '#testing/fake-client.ts';
import { clusterGroups, movedOrder } from './cluster-groups.ts';

const cluster = (name: string, kind: 'local' | 'remote', group: string | null = null) =>
  summary({ id: name, name, kind, group });

it('the sidebar lists local clusters, then groups by name, then the other connections', () => {
  const list = [
    cluster('dev', 'local'),
    cluster('b', 'local', 'prod'),
    cluster('far', 'remote'),
    cluster('a', 'remote', 'prod'),
    cluster('x', 'remote', 'lab'),
  ];
  const groups = clusterGroups(list).map(({ name, clusters }) => [
    name,
    clusters.map((c) => c.name),
  ]);
  expect(groups).toEqual([
    [null, ['dev']],
    ['lab', ['x']],
    ['prod', ['b', 'a']],
    [null, ['far']],
  ]);
  expect(clusterGroups([])).toEqual([]);
});

it('a cluster moves past its neighbour in the sidebar, and not out of its group', () => {
  const list = [
    cluster('a', 'local'),
    cluster('far', 'remote'),
    cluster('b', 'local'),
    cluster('x', 'local', 'lab'),
  ];
  expect(movedOrder(list, 'a', 1)).toEqual(['b', 'far', 'a', 'x']);
  expect(movedOrder(list, 'b', -1)).toEqual(['b', 'far', 'a', 'x']);
  expect(movedOrder(list, 'a', -1)).toBeNull();
  expect(movedOrder(list, 'x', 1)).toBeNull();
});
