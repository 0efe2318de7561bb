import { expect, test } from 'vitest';
import { readRecording } from '../diagnosis/testing/recordings.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { checkStaleRemoval } from './stale-guard.ts';

/** Checks the removal of a silent member of etcd 3.6, which the leader has not confirmed. */
function remove(options: object) {
  const version = '3.6.17';
  const seen = { ...readRecording('a dead member').observations, replication: [] };
  for (const member of seen.members) member.status &&= { ...member.status, version };
  const nodes = seen.members.map(({ id, name, reach }) => ({ memberId: id, name, reach, version }));
  const overview = async () => ({ nodes });
  const monitor = { freshOverview: overview, examine: overview, observations: () => seen };
  const id = nodes.find(({ reach }) => reach !== 'answers')?.memberId ?? expect.unreachable();
  const input = { clusterId: 'prod', id, insist: false, deleteData: false, ...options };
  return checkStaleRemoval(monitor as unknown as ClusterMonitor, input);
}

test('refuses to remove a member that may be stale until the user confirms it', async () => {
  await expect(remove({})).rejects.toThrow('may be a stale member');
  expect(await remove({ isPrepared: true })).toBe(false);
  expect(await remove({ insist: true })).toBe(false);
});
