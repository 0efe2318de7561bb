import { expect, it } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { summary } from '#testing/fake-client.ts';
import { pinCluster } from './pin-cluster.ts';

it('follows the updates of its cluster, but not a change to another cluster', () => {
  let current: ClusterSummary | null = summary({ id: 'dev', name: 'dev' });
  const pinned = pinCluster(() => current);
  const nameAfter = (next: ClusterSummary | null) => {
    current = next;
    return pinned()?.name;
  };
  expect(nameAfter(summary({ id: 'dev', name: 'renamed' }))).toBe('renamed');
  expect(nameAfter(summary({ id: 'shop', name: 'shop' }))).toBe('renamed');
  expect(nameAfter(summary({ id: 'dev', name: 'successor', storageId: 'dev-2' }))).toBe('renamed');
  expect(nameAfter(null)).toBe('renamed');
});
