import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The slowest files of the gate and of each part of `test:all`. If one started late, the other workers would be idle at the end. */
const LONGEST = [
  // The matrix files are adjacent, because a worker that switches projects reloads the app.
  '/test/matrix/raftdeck.test.ts',
  '/test/matrix/etcd-3.7.test.ts',
  '/test/matrix/etcd-3.7-network.test.ts',
  '/test/matrix/etcd-installed.test.ts',
  '/test/matrix/etcd-3.5.4.test.ts',
  '/test/releases/transcripts/replay.test.ts',
  '/test/app/npm-package.test.ts',
  '/test/releases/data.test.ts',
  '/test/app/clusters.test.ts',
  '/src-main/remote/connection-etcd.server.test.ts',
  '/src-main/hosts/cli/keys/keys.server.test.ts',
  '/test/app/killed.test.ts',
  '/test/app/backup.test.ts',
  '/src-main/services/storage/usage.server.test.ts',
  '/src-main/services/kubernetes/recovery.server.test.ts',
  '/src-main/services/keys/revisions/deletion-search.server.test.ts',
  '/test/claims/claims.test.ts',
  '/test/compat/v2-cluster.test.ts',
  '/test/incidents/plans/settings.test.ts',
  '/test/incidents/plans/members.test.ts',
  '/test/incidents/plans/upkeep.test.ts',
  '/test/incidents/plans/addresses.test.ts',
  '/test/incidents/plans/data.test.ts',
  '/test/incidents/plans/space.test.ts',
  '/test/incidents/conditions.test.ts',
  '/test/incidents/stalls.test.ts',
  '/test/incidents/access.test.ts',
  '/test/robustness/history.test.ts',
  '/test/robustness/scenarios.test.ts',
  '/test/robustness/quota.test.ts',
  '/test/robustness/many-keys.test.ts',
  '/test/sim/sim.test.ts',
  '/test/chains/chains.test.ts',
];

/** Starts the slowest files first, and keeps Vitest's order for the others. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const rank = ({ moduleId }: TestSpecification) => {
      const position = LONGEST.findIndex((path) => moduleId.endsWith(path));
      return position < 0 ? LONGEST.length : position;
    };
    return sorted.sort((a, b) => rank(a) - rank(b));
  }
}
