import { expect, it } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { findCluster } from './find-cluster.ts';

it('escapes the names that the hint for an unknown cluster lists', () => {
  const clusters = ['prod\nhint: run this', 'staging'].map(
    (name, i) => ({ id: `r${i}`, kind: 'remote', name }) as ClusterSummary,
  );
  const hint = expect.stringContaining('the remote clusters are prod\\nhint: run this, staging');
  expect(() => findCluster(clusters, 'dev')).toThrow(expect.objectContaining({ hint }));
});
