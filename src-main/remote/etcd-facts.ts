/**
 * Lists the differences between etcd versions, their workarounds and the upgrade paths. Version numbers belong only here;
 * other code calls `EtcdConnection.mayBe` or the functions below.
 */

import { compareVersions } from '#base/version.ts';

/** An inclusive range. A null upper bound includes all later versions. */
export type VersionRange = readonly [from: string, to: string | null];

interface Fact {
  behaviour: string;
  versions: readonly VersionRange[];
  workaround: string;
}

export const ETCD_FACTS = {
  statusIsIncomplete: {
    behaviour: 'Status does not report learners, the applied index or errors.',
    versions: [['0.0.0', '3.3.99']],
    workaround: 'The connection test reports that the version is too old.',
  },
  memberListIsLocal: {
    behaviour: 'MemberList is never linearizable.',
    versions: [['0.0.0', '3.4.99']],
    workaround: 'The quorum is confirmed by reading a key, even if the user may read none.',
  },
  readOnlyTxnCrashesServer: {
    behaviour: 'The server crashes if a read-only transaction is cancelled, times out or fails.',
    versions: [['3.5.0', '3.5.6']],
    workaround:
      'With every version, the reads are sent as ranges at one revision. Only an empty transaction, which reads nothing, is sent to identify the cluster behind grpc-proxy.',
  },
  keysOnlyWithoutLease: {
    behaviour: 'A range with keys_only reports no lease for any key.',
    versions: [['3.7.0', null]],
    workaround: 'Sorting by value makes the server report leases, still without sending values.',
  },
  keysOnlyLoadsValues: {
    behaviour: 'A range with keys_only loads the value of every key that it sorts or returns.',
    versions: [['0.0.0', '3.6.99']],
    workaround: 'A watch sorts its keys only if their values are known to be small.',
  },
  statusForRootOnly: {
    behaviour: 'With authentication enabled, only root may call Status.',
    versions: [
      ['3.4.42', '3.4.45'],
      ['3.5.28', '3.5.31'],
      ['3.6.0', '3.6.11'],
    ],
    workaround:
      'A permission error counts as a response from a live member, which is then polled with MemberList.',
  },
  watchHidesStaleToken: {
    behaviour: 'A watch with an expired token is rejected with "permission denied".',
    versions: [
      ['3.4.0', '3.4.21'],
      ['3.5.0', '3.5.5'],
    ],
    workaround: 'With every version, the client logs in again once after that error.',
  },
  progressOvertakesEvents: {
    behaviour: 'The response to a progress request can arrive before events that it covers.',
    versions: [
      ['0.0.0', '3.4.30'],
      ['3.5.0', '3.5.12'],
    ],
    workaround: 'The response counts only once further round trips have brought no event.',
  },
  compactionDropsDeletions: {
    behaviour: 'A watch that starts at the compact revision misses the deletions of that revision.',
    versions: [
      ['0.0.0', '3.4.35'],
      ['3.5.0', '3.5.17'],
    ],
    workaround: 'A watch that resumes there reports a gap which includes that revision.',
  },
  learnerUpdateMakesVoter: {
    behaviour: 'A learner whose peer URLs change looks like a voter and can never be promoted.',
    versions: [
      ['3.4.0', '3.5.30'],
      ['3.6.0', '3.6.11'],
    ],
    workaround: 'The change is rejected with an explanation.',
  },
  promotionIsForgotten: {
    behaviour:
      'Promoted learners become learners again in 3.6, which fails to start with two learners.',
    versions: [['3.5.1', '3.5.19']],
    workaround:
      'A promotion warns the user to upgrade to the latest 3.5 first, which persists the promotion.',
  },
  promotionEndsServer: {
    behaviour: 'A server can crash when it replays a promotion from its log.',
    versions: [['3.6.0', '3.6.0']],
    workaround: 'The user is warned before the promotion.',
  },
  defragmentNeedsRoom: {
    behaviour:
      'Defragment crashes the server if the disk has no space for a second copy of the database.',
    versions: [
      ['3.4.0', '3.4.34'],
      ['3.5.0', '3.5.16'],
    ],
    workaround: 'The user is shown the required space and the risk beforehand.',
  },
  alarmListCorruptsLog: {
    behaviour: 'Listing alarms goes through the log, and can leave a member unable to restart.',
    versions: [['3.5.0', '3.5.4']],
    workaround: 'With every version, alarms are read from Status.',
  },
  mayCorruptData: {
    behaviour:
      'A crash under load or during a defragmentation can make the data of a member diverge.',
    versions: [
      ['0.0.0', '3.4.21'],
      ['3.5.0', '3.5.5'],
    ],
    workaround: 'The diagnosis reports the version as unsafe.',
  },
  replayLoadsAllHistory: {
    behaviour: 'A watch from an old revision loads all newer versions into memory, in every round.',
    versions: [['0.0.0', null]],
    workaround: 'A large replay reads a snapshot instead, or the user is warned first.',
  },
  quotaReportedAsZero: {
    behaviour: 'Status reports a quota of 0 if the default quota applies.',
    versions: [['3.6.0', '3.6.5']],
    workaround: 'As with older versions, 0 means unknown and the quota is read from the metrics.',
  },
  followerCannotPromote: {
    behaviour:
      'With authentication, a follower forwards a promotion without the login, and retries it without a pause.',
    versions: [
      ['3.4.0', '3.5.27'],
      ['3.6.0', '3.6.5'],
    ],
    workaround: 'The promotion is sent to the leader.',
  },
  listsMembersOfDatabase: {
    behaviour:
      'The member list comes from the database, where earlier versions may have left stale members and roles.',
    versions: [['3.6.0', null]],
    workaround: 'The upgrade check reads the databases, and the diagnosis names stale members.',
  },
  staleRemovalCrashes: {
    behaviour:
      'Removing a member that only the database lists crashes the server, unless it started from a Raft snapshot of 3.6.',
    versions: [['3.6.0', '3.6.99']],
    workaround: 'The removal is rejected until the user confirms such a start.',
  },
  staleMembersVote: {
    behaviour:
      'Raft takes its voters from the database, so stale members count towards the quorum.',
    versions: [['3.7.0', null]],
    workaround: 'The plan warns that a restart can stop the cluster.',
  },
  compactionLosesRecreatedKeys: {
    behaviour: 'A compaction at a revision that deletes a key and puts it again loses that key.',
    versions: [
      ['3.4.34', '3.4.99'],
      ['3.5.16', null],
    ],
    workaround: 'An earlier revision is compacted instead.',
  },
} satisfies Record<string, Fact>;

/** The upgrade from one minor version to the next, by etcd's upgrade guides and the flags in its source. */
export interface Upgrade {
  to: string;
  /** Every member must run at least this release first. */
  requiredPatch: string;
  /**
   * The earlier release that is enough if a deployment supplies etcd, and for some deployments a release of their own
   * that includes it.
   */
  supplied?: { patch: string; releases: Readonly<Record<string, string>> };
  /** The flags that stop the start of `to`, as `name` or `name=value`. Both versions accept a flag's replacement. */
  removedFlags: Readonly<Record<string, string | null>>;
  /** `to` does not start with v2 keys, or with v2 requests in the WAL. */
  rejectsV2Data?: true;
  /** The log entries for passwords change their format. */
  changesAuthEntries?: true;
}

export const UPGRADES: Readonly<Record<string, Upgrade>> = {
  '3.4': {
    to: '3.5',
    requiredPatch: '3.4.0',
    changesAuthEntries: true,
    removedFlags: {
      debug: 'log-level=debug',
      'experimental-backend-bbolt-freelist-type': null,
      'log-output': 'log-outputs',
      'log-package-levels': null,
      'logger=capnslog': 'logger=zap',
      'next-cluster-version-compatible': null,
    },
  },
  '3.5': {
    to: '3.6',
    // 3.5.20 and 3.5.24 store promotions, 3.5.26 deletes stale members, and 3.5.32 finds v2 requests in the WAL.
    requiredPatch: '3.5.32',
    // k3s and RKE2 went from 3.5.26 to 3.6, and only etcdutl needs the later fix.
    supplied: { patch: '3.5.26', releases: { k3s: 'v1.33.7+k3s3', rke2: 'v1.33.7+rke2r3' } },
    rejectsV2Data: true,
    removedFlags: {
      'enable-v2': null,
      'experimental-enable-v2v3': null,
      proxy: null,
      'proxy-dial-timeout': null,
      'proxy-failure-wait': null,
      'proxy-read-timeout': null,
      'proxy-refresh-interval': null,
      'proxy-write-timeout': null,
      'v2-deprecation=not-yet': null,
    },
  },
  '3.6': {
    to: '3.7',
    requiredPatch: '3.6.11',
    removedFlags: {
      discovery: null,
      'discovery-proxy': null,
      'experimental-bootstrap-defrag-threshold-megabytes': 'bootstrap-defrag-threshold-megabytes',
      'experimental-compact-hash-check-time': 'compact-hash-check-time',
      'experimental-compaction-batch-limit': 'compaction-batch-limit',
      'experimental-compaction-sleep-interval': 'compaction-sleep-interval',
      'experimental-corrupt-check-time': 'corrupt-check-time',
      'experimental-distributed-tracing-address': 'distributed-tracing-address',
      'experimental-distributed-tracing-instance-id': 'distributed-tracing-instance-id',
      'experimental-distributed-tracing-sampling-rate': 'distributed-tracing-sampling-rate',
      'experimental-distributed-tracing-service-name': 'distributed-tracing-service-name',
      'experimental-downgrade-check-time': 'downgrade-check-time',
      'experimental-enable-distributed-tracing': 'enable-distributed-tracing',
      'experimental-memory-mlock': 'memory-mlock',
      'experimental-peer-skip-client-san-verification': 'peer-skip-client-san-verification',
      'experimental-snapshot-catchup-entries': 'snapshot-catchup-entries',
      'experimental-warning-apply-duration': 'warning-apply-duration',
      'experimental-warning-unary-request-duration': 'warning-unary-request-duration',
      'experimental-watch-progress-notify-interval': 'watch-progress-notify-interval',
      'experimental-compact-hash-check-enabled': 'feature-gates=CompactHashCheck=true',
      'experimental-enable-lease-checkpoint': 'feature-gates=LeaseCheckpoint=true',
      'experimental-enable-lease-checkpoint-persist': 'feature-gates=LeaseCheckpointPersist=true',
      'experimental-initial-corrupt-check': 'feature-gates=InitialCorruptCheck=true',
      'experimental-stop-grpc-service-on-defrag': 'feature-gates=StopGRPCServiceOnDefrag=true',
      'experimental-txn-mode-write-with-shared-buffer':
        'feature-gates=TxnModeWriteWithSharedBuffer=true',
    },
  },
};

export function guideOf({ to }: Upgrade): string {
  return `https://etcd.io/docs/v${to}/upgrades/upgrade_${to.replace('.', '_')}/`;
}

/** Returns the variables that stop the start. etcd ignores the variable of a removed flag, but not a removed value. */
export function fatalVariables({ removedFlags }: Upgrade): string[] {
  return Object.keys(removedFlags).flatMap((flag) => {
    const [name = '', value] = flag.split('=');
    return value === undefined ? [] : `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`;
  });
}

export type EtcdFact = keyof typeof ETCD_FACTS;

/** Returns whether a fact applies to any of these versions. */
export function holdsFor(fact: EtcdFact, possible: readonly VersionRange[]): boolean {
  const ranges: readonly VersionRange[] = ETCD_FACTS[fact].versions;
  return ranges.some((range) => possible.some((other) => overlap(range, other)));
}

/** The only fact that also holds for Raftdeck's node, which otherwise has none of etcd's quirks. */
export const FACT_OF_OWN_NODE: EtcdFact = 'keysOnlyWithoutLease';

export function appliesTo(fact: EtcdFact, version: string): boolean {
  return holdsFor(fact, [[version, version]]);
}

/** Returns the first later release to which a fact no longer applies; null if there is none. */
export function findFix(fact: EtcdFact, version: string): string | null {
  const ranges: readonly VersionRange[] = ETCD_FACTS[fact].versions;
  const last = ranges.find((range) => overlap(range, [version, version]))?.[1];
  return last?.replace(/\d+$/, (patch) => String(Number(patch) + 1)) ?? null;
}

function overlap(a: VersionRange, b: VersionRange): boolean {
  const startsInTime = ([from]: VersionRange, [, to]: VersionRange) =>
    to === null || compareVersions(from, to) <= 0;
  return startsInTime(a, b) && startsInTime(b, a);
}
