import { authToken } from './auth-token.ts';
import { flag, onOff, optional } from './flag.ts';
import { TLS_FLAGS } from './tls-flags.ts';
import {
  choice,
  duration,
  integer,
  list,
  nonEmpty,
  optionalUrls,
  orDefault,
  parseInitialCluster,
  set,
  text,
  unlessEmpty,
  urls,
} from './values.ts';

const LEVELS = ['debug', 'info', 'warn', 'error', 'dpanic', 'panic', 'fatal'] as const;

/** etcd's logging library also takes upper case, and "warning". */
function logLevel(value: string): (typeof LEVELS)[number] {
  return choice(...LEVELS)(value.toLowerCase().replace(/^warning$/, 'warn') || 'info');
}

/** As in etcd, a negative keepalive duration is the same as zero. */
function keepaliveTime(value: string): number {
  const ms = duration(value.replace(/^-/, ''));
  return value.startsWith('-') ? 0 : ms;
}

/** As in etcd, zero selects gRPC's default of five minutes. */
function keepaliveMinTime(value: string): number {
  return keepaliveTime(value) || 5 * 60_000;
}

/** Every setting of a node. Names and meanings are etcd's, unless marked "Raftdeck only". */
export const FLAGS = {
  name: flag('<name>', nonEmpty, 'default', 'human-readable name of this member'),
  'data-dir': optional('<dir>', unlessEmpty(text), 'data directory (default: <name>.raftdeck)'),
  'database-url': optional(
    '<url>',
    text,
    'store the keys in this PostgreSQL database, which any number of nodes can share (Raftdeck only)',
  ),
  'shard-database': onOff(
    false,
    'with --database-url on Citus: move the tables of an existing database to the workers; stop all other nodes first (Raftdeck only)',
  ),
  'listen-client-urls': flag(
    '<urls>',
    urls,
    'http://127.0.0.1:2379',
    'URLs to listen on for clients',
  ),
  'advertise-client-urls': optional('<urls>', unlessEmpty(urls), 'client URLs to advertise'),
  'listen-client-http-urls': flag(
    '<urls>',
    optionalUrls,
    '',
    'additional client URLs, for setups that separate HTTP from gRPC',
  ),
  'listen-metrics-urls': flag(
    '<urls>',
    optionalUrls,
    '',
    'URLs that serve only /metrics and probes such as /health',
  ),
  'listen-peer-urls': flag('<urls>', urls, 'http://127.0.0.1:2380', 'URLs to listen on for peers'),
  'initial-advertise-peer-urls': optional('<urls>', unlessEmpty(urls), 'peer URLs to advertise'),
  'initial-cluster': optional(
    '<list>',
    unlessEmpty(parseInitialCluster),
    'initial members, as name=peerUrl,…',
  ),
  'initial-cluster-state': flag('<state>', choice('new', 'existing'), 'new', 'new or existing'),
  'initial-cluster-token': flag(
    '<token>',
    text,
    'etcd-cluster',
    'token that distinguishes this cluster from others',
  ),
  'force-new-cluster': onOff(
    false,
    'remove all other members at startup and keep the data, to recover from a lost quorum',
  ),
  'strict-reconfig-check': onOff(true, 'reject membership changes that would cause quorum loss'),
  'strict-capability': onOff(
    false,
    'reject requests in a new cluster until every member has joined (Raftdeck only)',
  ),
  'heartbeat-interval': flag(
    '<ms>',
    integer(1),
    '100',
    'time between heartbeats; an idle leader sends about one per election timeout',
  ),
  'election-timeout': flag('<ms>', integer(10), '1000', 'time without a leader before an election'),
  'pre-vote': onOff(true, 'run a pre-vote, so that a rejoining member does not disrupt the leader'),
  'snapshot-count': flag(
    '<n>',
    orDefault(10_000),
    '10000',
    'applied entries between log compactions',
  ),
  'max-wals': flag(
    '<n>',
    integer(0),
    '5',
    'accepted for compatibility; WAL files are deleted as soon as no restart needs them',
  ),
  'max-snapshots': flag(
    '<n>',
    integer(0),
    '5',
    'accepted for compatibility; no snapshot files are kept',
  ),
  'quota-backend-bytes': flag(
    '<n>',
    integer(Number.MIN_SAFE_INTEGER),
    '0',
    'storage quota; 0: 2 GiB; negative: no limit',
  ),
  'auto-compaction-mode': flag(
    '<mode>',
    choice('periodic', 'revision'),
    'periodic',
    'periodic or revision',
  ),
  'auto-compaction-retention': flag('<value>', text, '0', 'how much history to keep; 0: all'),
  ...TLS_FLAGS,
  'enable-grpc-gateway': onOff(true, 'serve the gRPC methods as JSON over HTTP, under /v3/'),
  'enable-v2': onOff(false, 'serve the etcd v2 API under /v2/, for legacy tools'),
  cors: flag(
    '<origins>',
    set,
    '',
    'origins allowed by CORS, such as https://ui.example, or *; none by default (etcd: *)',
  ),
  'host-whitelist': flag(
    '<names>',
    set,
    '*',
    'host names accepted from HTTP clients without TLS; browsers must use a listed name or an IP address',
  ),
  'max-txn-ops': flag('<n>', integer(1), '128', 'maximum operations in a transaction'),
  'max-request-bytes': flag('<n>', integer(1), '1572864', 'maximum request size'),
  'max-concurrent-streams': flag(
    '<n>',
    orDefault(100_000, 2 ** 32 - 1),
    '100000',
    'maximum concurrent calls per connection; the client queues further calls',
  ),
  'grpc-keepalive-min-time': flag(
    '<duration>',
    keepaliveMinTime,
    '5s',
    'disconnect clients that ping more often',
  ),
  'grpc-keepalive-interval': flag(
    '<duration>',
    keepaliveTime,
    '2h',
    'ping a client that has been silent for this long, at least 1s; 0 disables the pings',
  ),
  'grpc-keepalive-timeout': flag(
    '<duration>',
    keepaliveTime,
    '20s',
    'disconnect a client that does not acknowledge a ping within this time; 0 disables the pings',
  ),
  'unsafe-no-fsync': onOff(
    false,
    'never sync to disk; a crash of the machine can lose or corrupt the data',
  ),
  'experimental-max-learners': flag('<n>', integer(0), '1', 'maximum learners in the cluster'),
  'feature-gates': flag(
    '<list>',
    set,
    '',
    'InitialCorruptCheck=true sets --experimental-initial-corrupt-check; other gates are ignored',
  ),
  'experimental-initial-corrupt-check': onOff(
    false,
    'compare the data with the other members before serving',
  ),
  'experimental-corrupt-check-time': flag(
    '<duration>',
    duration,
    '0s',
    'time between corruption checks against the other members; 0 disables them',
  ),
  'experimental-watch-progress-notify-interval': flag(
    '<duration>',
    duration,
    '10m',
    'time between progress notifications to idle watchers',
  ),
  'experimental-compaction-batch-limit': flag(
    '<n>',
    (value) => Math.min(orDefault(50)(value), 100_000),
    '50',
    'history rows that a compaction deletes per batch before it yields to requests (etcd: 1000)',
  ),
  'experimental-compaction-sleep-interval': flag(
    '<duration>',
    duration,
    '0s',
    'minimum pause between compaction batches; beside requests, a compaction pauses three times as long as it worked',
  ),
  'experimental-fault-lab': onOff(
    false,
    'allow clients to inject network and disk faults into this member; requires 127.0.0.1 or --experimental-private-rpcs (Raftdeck only)',
  ),
  'experimental-private-rpcs': onOff(
    false,
    'serve faults, recorded requests and Raft details only to clients on the loopback interface (Raftdeck only)',
  ),
  'experimental-control-dir': optional(
    '<dir>',
    unlessEmpty(text),
    "a private folder for the supervisor's lock and control channel (Raftdeck only)",
  ),
  'experimental-lease-pause-file': optional(
    '<file>',
    unlessEmpty(text),
    'no lease, v2 key or token expires while this file contains "paused" (Raftdeck only)',
  ),
  'experimental-restore-from': optional(
    '<file>',
    text,
    'on the first start, restore keys and leases from this snapshot (Raftdeck only)',
  ),
  'auth-token': flag(
    '<kind>',
    authToken,
    'simple',
    'token type: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m',
  ),
  'auth-token-ttl': flag('<s>', integer(0), '300', 'seconds until an unused simple token expires'),
  'bcrypt-cost': flag('<n>', integer(0), '10', 'bcrypt cost for password hashes, 4 to 31'),
  logger: flag('<kind>', choice('zap'), 'zap', 'log format; only zap (JSON lines) is supported'),
  'log-level': flag('<level>', logLevel, 'info', `minimum log level: ${LEVELS.join()}`),
  'log-outputs': flag('<list>', list, 'stderr', 'default, stderr, stdout or file paths'),
};

export type FlagName = keyof typeof FLAGS;
export type Settings = { [Name in FlagName]: ReturnType<(typeof FLAGS)[Name]['parse']> };

/** As in etcd, the variable for `--initial-cluster` is ETCD_INITIAL_CLUSTER. */
export const VARIABLE_PREFIX = 'ETCD_';

export function variableOf(name: string): string {
  return VARIABLE_PREFIX + name.toUpperCase().replaceAll('-', '_');
}

export function nameOf(variable: string): string {
  return variable.slice(VARIABLE_PREFIX.length).toLowerCase().replaceAll('_', '-');
}

function isFlag(name: string): name is FlagName {
  return Object.hasOwn(FLAGS, name);
}

/** Flags that lost their `experimental-` prefix in etcd 3.6. Both names are accepted. */
const GRADUATED = new Set([
  ...['max-learners', 'corrupt-check-time', 'watch-progress-notify-interval'],
  ...['compaction-batch-limit', 'compaction-sleep-interval', 'peer-skip-client-san-verification'],
]);

/** Resolves a flag name or its alias. Returns undefined for an unknown flag. */
export function flagNamed(name: string): FlagName | undefined {
  const known = GRADUATED.has(name) ? `experimental-${name}` : name;
  return isFlag(known) ? known : undefined;
}
