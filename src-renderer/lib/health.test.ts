import { expect, it } from 'vitest';
import { summary } from '../testing/fake-client.ts';
import { clusterTone, monograms, quorumOf } from './health.ts';

it('stands for a cluster with two letters', () => {
  expect(monograms(['dev', 'prod-eu', 'raft lab', 'x', '集群一'])).toEqual([
    'De',
    'Pe',
    'Rl',
    'X',
    '集群',
  ]);
  expect(monograms(['10.0.0.11', '127.0.0.1-2391', 'localhost-2379'])).toEqual(['11', '91', '79']);
});

it('gives no two clusters the same letters, as long as their names have others', () => {
  expect(monograms(['dev', 'demo', 'prod-eu', 'prod-east', 'a', 'a'])).toEqual([
    ...['De', 'Dm', 'Pe', 'Pa', 'A', 'A'],
  ]);
  // The ports that etcd's own examples use.
  const local = [2379, 22379, 32379].map((port) => `127.0.0.1-${port}`);
  expect(monograms(local)).toEqual(['79', '22', '32']);
});

it('needs a majority', () => {
  expect([1, 2, 3, 4, 5, 7].map(quorumOf)).toEqual([1, 2, 2, 3, 3, 4]);
});

it('an alarm is trouble even where the members are well', () => {
  expect(clusterTone(summary({ alarms: ['NOSPACE'] }))).toBe('danger');
  expect(clusterTone(summary())).toBe('ok');
  const quotaWarning = { percent: 95, quotaBytes: 100, fullInMinutes: null };
  expect(clusterTone(summary({ quotaWarning }))).toBe('warn');
  expect(clusterTone(summary({ quotaWarning, health: 'noQuorum' }))).toBe('danger');
});
