/** Flags of etcd 3.4 to 3.7 that a node does not implement, without the `experimental-` prefix, grouped by reason. */
import { ConfigError } from './errors.ts';
import type { Given } from './flag.ts';

type ByReason = Readonly<Record<string, string>>;

/** Accepted and ignored, because the node still behaves as the user expects. */
const IGNORED: ByReason = {
  'a member that falls behind the log receives a snapshot': 'snapshot-catchup-entries',
  'the state is stored in LMDB, not in bbolt':
    'backend-batch-interval backend-batch-limit backend-bbolt-freelist-type memory-mlock' +
    ' bootstrap-defrag-threshold-megabytes txn-mode-write-with-shared-buffer stop-grpc-service-on-defrag',
  'members use their own peer protocol':
    'raft-read-timeout raft-write-timeout set-member-localaddr',
  'a new cluster elects its leader immediately': 'initial-election-tick-advance',
  'a port can be reused as soon as its node exits': 'socket-reuse-port socket-reuse-address',
  'there is no v2 store': 'v2-deprecation',
  'the JSON gateway makes no client connections': 'client-cert-file client-key-file',
  'remaining lease TTLs are always persisted':
    'enable-lease-checkpoint enable-lease-checkpoint-persist',
  '--experimental-corrupt-check-time compares all the data':
    'compact-hash-check-enabled compact-hash-check-time',
  'downgrades are not supported': 'downgrade-check-time',
  'the log is always JSON lines; use logrotate to rotate it':
    'log-format enable-log-rotation log-rotation-config-json',
  'latencies are reported in the metrics, not in the log':
    'warning-apply-duration warning-unary-request-duration',
  'the "extensive" metrics are always served': 'metrics',
  'profiling and tracing are not supported':
    'enable-pprof enable-distributed-tracing distributed-tracing-address' +
    ' distributed-tracing-service-name distributed-tracing-instance-id distributed-tracing-sampling-rate',
  'discovery is not supported':
    'discovery-fallback discovery-proxy discovery-srv-name discovery-dial-timeout discovery-request-timeout' +
    ' discovery-keepalive-time discovery-keepalive-timeout discovery-insecure-transport' +
    ' discovery-insecure-skip-tls-verify discovery-cert discovery-key discovery-cacert discovery-user' +
    ' discovery-password',
  'the Raft log stays in the data folder': 'wal-dir',
  'use --log-level': 'debug log-package-levels',
  'a node does not check the processor architecture': 'unsupported-arch',
  'etcd ignores it too':
    'cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer' +
    ' max-retry-attempts peer-heartbeat-interval peer-election-timeout retry-interval snapshot v vv' +
    ' test.coverprofile test.outputdir',
  'the v2 proxy is not supported':
    'proxy-failure-wait proxy-refresh-interval proxy-dial-timeout proxy-write-timeout proxy-read-timeout',
};

/** Rejected, because ignoring them would not do what the user expects. */
const REFUSED: ByReason = {
  'Use --trusted-ca-file or --peer-trusted-ca-file.': 'ca-file peer-ca-file',
  'Raftdeck has no discovery: list the members in --initial-cluster.':
    'discovery discovery-srv discovery-token discovery-endpoints',
  'Raftdeck has no v2 proxy: connect clients to the members.': 'proxy',
  'Use --enable-v2, which stores the keys under /v2/.': 'enable-v2v3',
};
/** etcd 3.7 no longer has these flags, so it ignores them as variables and in the configuration file. */
const REMOVED = new Set(['ca-file', 'peer-ca-file', 'discovery', 'proxy', 'enable-v2v3']);

const SWITCHES = new Set(
  (
    'memory-mlock txn-mode-write-with-shared-buffer stop-grpc-service-on-defrag set-member-localaddr' +
    ' initial-election-tick-advance socket-reuse-port socket-reuse-address' +
    ' enable-lease-checkpoint enable-lease-checkpoint-persist compact-hash-check-enabled' +
    ' enable-log-rotation enable-pprof enable-distributed-tracing discovery-insecure-transport' +
    ' discovery-insecure-skip-tls-verify debug force snapshot v vv'
  ).split(' '),
);
/** Values that are equivalent to omitting the flag. */
const OFF = new Set(['', 'false', 'off']);

export interface EtcdFlag {
  /** True for a boolean flag, which takes no value. */
  readonly isSwitch: boolean;
  /**
   * Returns why the flag is ignored, or undefined if no warning is needed. Throws ConfigError if the flag is rejected.
   */
  effect(given: Given): string | undefined;
}

/** Returns undefined if etcd has no such flag, or if the node implements it. */
export function etcdFlag(name: string): EtcdFlag | undefined {
  const plain = name.replace(/^experimental-/, '');
  const reason = reasonFor(IGNORED, plain);
  const refused = reasonFor(REFUSED, plain);
  if (reason === undefined && refused === undefined) return undefined;
  return {
    isSwitch: SWITCHES.has(plain),
    effect({ text, where }) {
      if (OFF.has(text) || refused === undefined) return reason;
      if (REMOVED.has(plain) && !where.startsWith('--')) return refused;
      throw new ConfigError(`${where} is not supported`, refused);
    },
  };
}

function reasonFor(table: ByReason, name: string): string | undefined {
  return Object.keys(table).find((reason) => table[reason]?.split(' ').includes(name));
}
