import { resolve } from 'node:path';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { standardOutput } from '#base/standard-stream.ts';
import type { AuthToken } from './config/auth-token.ts';
import { checkDatabaseUrl } from './config/database-url.ts';
import { ConfigError } from './config/errors.ts';
import { defaultDataDir } from './config/etcd-folder.ts';
import type { NamedSetting } from './config/flag.ts';
import type { Settings } from './config/flags.ts';
import { helpText } from './config/help.ts';
import { initialMembers } from './config/initial-cluster.ts';
import { type IdleFlags, inTermsOfFile, readSettings } from './config/settings.ts';
import { clientTls, peerTls } from './config/tls.ts';
import type { Unrecognized } from './config/unknown.ts';
import {
  type Address,
  type AutoCompaction,
  type InitialMember,
  parseRetention,
  parseUrl,
} from './config/values.ts';
import type { WebAccess } from './config/web-access.ts';
import type { PeerTlsOptions, TlsOptions } from './tls/options.ts';
import { NODE_VERSION } from './version.ts';

export type { AuthToken } from './config/auth-token.ts';
export { ConfigError } from './config/errors.ts';
export { type AutoCompaction, isSecure, parseUrl } from './config/values.ts';

/** etcd's default for --experimental-watch-progress-notify-interval. */
const DEFAULT_WATCH_PROGRESS_INTERVAL_MS = 10 * 60_000;
const MIN_WATCH_PROGRESS_INTERVAL_MS = 100;
/** gRPC's minimum for --grpc-keepalive-interval. */
const MIN_KEEPALIVE_INTERVAL_MS = 1_000;
/** etcd's default for --auth-token-ttl. */
const DEFAULT_TOKEN_TTL_SECONDS = 300;
const DEFAULT_BCRYPT_COST = 10;

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal';

/** A node's settings, from etcd's flags of the same names (config/flags.ts). */
export interface NodeConfig {
  name: string;
  dataDir: string;
  /** The database that stores the keys, or undefined if the node stores them itself. */
  databaseUrl: string | undefined;
  /** Distributes the tables of an existing database over the Citus workers at startup. */
  shardDatabase: boolean;
  listenClientUrls: string[];
  /** Those of `listenClientUrls` that --listen-client-http-urls gave. */
  listenClientHttpUrls: string[];
  /** URLs that serve only /metrics and the health probes. */
  listenMetricsUrls: string[];
  advertiseClientUrls: string[];
  listenPeerUrls: string[];
  initialAdvertisePeerUrls: string[];
  /** Applies to https URLs. */
  clientTls: TlsOptions;
  peerTls: PeerTlsOptions;
  initialCluster: InitialMember[];
  initialClusterState: 'new' | 'existing';
  initialClusterToken: string;
  /** Reject membership changes that would lose the quorum. */
  strictReconfigCheck: boolean;
  /** A new cluster serves v3 requests only after every member has joined. */
  strictCapability: boolean;
  /** The maximum number of learners in the cluster. */
  maxLearners: number;
  heartbeatIntervalMs: number;
  electionTimeoutMs: number;
  preVote: boolean;
  snapshotCount: number;
  quotaBackendBytes: number;
  autoCompaction: AutoCompaction;
  /** The number of history rows that a compaction removes per batch, and the pause after each batch. */
  compactionBatchLimit: number;
  compactionSleepMs: number;
  /** Whether the gRPC methods are also served as JSON. */
  jsonGateway: boolean;
  /** Whether etcd's v2 API is served. */
  v2Api: boolean;
  webAccess: WebAccess;
  maxTxnOps: number;
  maxRequestBytes: number;
  /** The maximum number of concurrent calls per connection. */
  maxConcurrentStreams: number;
  /** Clients that ping more often are disconnected. */
  minPingIntervalMs: number;
  /** When a silent client is pinged, and how long it has to respond. Undefined if clients are not pinged. */
  keepalive: { idleMs: number; responseMs: number } | undefined;
  /** Skips every sync to disk. */
  noSync: boolean;
  /** Set if a supervisor controls the node (base/node-control.ts). */
  controlDir: string | undefined;
  /** The file that pauses lease expiry (base/lease-pause.ts). */
  leasePauseFile: string | undefined;
  /** Compare the data with the other members before serving. */
  initialCorruptCheck: boolean;
  /** The interval between hash comparisons with the other members; 0 disables them. */
  corruptCheckIntervalMs: number;
  /** The interval between progress notifications to an idle watcher. */
  watchProgressIntervalMs: number;
  /** Allows clients to inject network and disk faults into this member. */
  faultLab: boolean;
  /** Serves the services that etcd does not have only to clients on the loopback interface. */
  privateRpcs: boolean;
  /** A snapshot to restore on the first start. Ignored if the member already has data. */
  restoreFrom: string | undefined;
  /** Makes this member the only member of its cluster at startup, and keeps its data. */
  forceNewCluster: boolean;
  authToken: AuthToken;
  /** How long an unused simple token stays valid. */
  authTokenTtlMs: number;
  bcryptCost: number;
  logLevel: LogLevel;
  /** Log destinations: stderr, stdout or file paths. */
  logOutputs: string[];
  /** The flags that were given but have no effect, each with the reason. */
  idleFlags: IdleFlags;
  unrecognized: Unrecognized[];
}

/**
 * Parses flags, ETCD_* variables and the settings of a configuration file. Returns undefined after printing the help or
 * the version. Throws ConfigError with a one-line message.
 */
export function parseNodeFlags(
  args: string[],
  env: NodeJS.ProcessEnv = {},
  inFile: readonly NamedSetting[] = [],
): NodeConfig | undefined {
  const line = readSettings(args, env, inFile);
  if (line.wants !== 'run') {
    // Scripts for Raftdeck read the first line, and scripts for etcd search for the second.
    const version = `${NODE_VERSION}\netcd Version: ${ETCD_RELEASE}\n`;
    standardOutput().send(line.wants === 'help' ? helpText() : version);
    return undefined;
  }
  try {
    return { ...checkConfig(line.settings), idleFlags: line.idle, unrecognized: line.unrecognized };
  } catch (error) {
    throw error instanceof ConfigError && inFile.length > 0 ? inTermsOfFile(error, inFile) : error;
  }
}

function checkConfig(settings: Settings): Omit<NodeConfig, 'idleFlags' | 'unrecognized'> {
  const { name } = settings;
  const dataDir = resolve(settings['data-dir'] ?? defaultDataDir(name));
  const { peerUrls, initialCluster } = initialMembers(settings, dataDir);
  checkTiming(settings['heartbeat-interval'], settings['election-timeout']);
  if (settings['shard-database'] && settings['database-url'] === undefined) {
    throw new ConfigError('--shard-database requires --database-url');
  }
  const mode = settings['auto-compaction-mode'];
  const faultLab = settings['experimental-fault-lab'];
  const privateRpcs = settings['experimental-private-rpcs'];
  if (faultLab && !privateRpcs) {
    checkLoopback([...settings['listen-client-urls'], ...settings['listen-client-http-urls']]);
  }
  return {
    name,
    dataDir,
    databaseUrl: checkDatabaseUrl(settings['database-url']),
    shardDatabase: settings['shard-database'],
    clientTls: clientTls(settings, dataDir),
    peerTls: peerTls(settings, dataDir),
    listenClientUrls: [...settings['listen-client-urls'], ...settings['listen-client-http-urls']],
    listenClientHttpUrls: settings['listen-client-http-urls'],
    listenMetricsUrls: settings['listen-metrics-urls'],
    advertiseClientUrls: settings['advertise-client-urls'] ?? settings['listen-client-urls'],
    listenPeerUrls: settings['listen-peer-urls'],
    initialAdvertisePeerUrls: peerUrls,
    initialCluster,
    initialClusterState: settings['initial-cluster-state'],
    initialClusterToken: settings['initial-cluster-token'],
    strictReconfigCheck: settings['strict-reconfig-check'],
    strictCapability: settings['strict-capability'],
    maxLearners: settings['experimental-max-learners'],
    heartbeatIntervalMs: settings['heartbeat-interval'],
    electionTimeoutMs: settings['election-timeout'],
    preVote: settings['pre-vote'],
    snapshotCount: settings['snapshot-count'],
    quotaBackendBytes: settings['quota-backend-bytes'],
    autoCompaction: {
      mode,
      retention: parseRetention(mode, settings['auto-compaction-retention']),
    },
    compactionBatchLimit: settings['experimental-compaction-batch-limit'],
    compactionSleepMs: settings['experimental-compaction-sleep-interval'],
    jsonGateway: settings['enable-grpc-gateway'],
    v2Api: settings['enable-v2'],
    webAccess: { origins: settings.cors, hosts: settings['host-whitelist'] },
    maxTxnOps: settings['max-txn-ops'],
    maxRequestBytes: settings['max-request-bytes'],
    maxConcurrentStreams: settings['max-concurrent-streams'],
    minPingIntervalMs: settings['grpc-keepalive-min-time'],
    keepalive: keepalive(settings),
    noSync: settings['unsafe-no-fsync'],
    controlDir: settings['experimental-control-dir'],
    leasePauseFile: settings['experimental-lease-pause-file'],
    initialCorruptCheck:
      settings['experimental-initial-corrupt-check'] ||
      settings['feature-gates'].has('InitialCorruptCheck=true'),
    corruptCheckIntervalMs: settings['experimental-corrupt-check-time'],
    watchProgressIntervalMs: watchInterval(settings),
    faultLab,
    privateRpcs,
    restoreFrom: restoreFile(settings),
    forceNewCluster: settings['force-new-cluster'],
    authToken: settings['auth-token'],
    authTokenTtlMs: 1000 * (settings['auth-token-ttl'] || DEFAULT_TOKEN_TTL_SECONDS),
    bcryptCost: bcryptCost(settings['bcrypt-cost']),
    logLevel: logLevel(settings['log-level']),
    logOutputs: settings['log-outputs'],
  };
}

function checkTiming(heartbeatMs: number, electionMs: number): void {
  // An election timeout must span several heartbeats (etcd's tuning guide), or healthy leaders are deposed.
  if (electionMs < 2 * heartbeatMs) {
    throw new ConfigError(
      `--election-timeout ${electionMs} must be at least twice --heartbeat-interval ${heartbeatMs}`,
    );
  }
  if (electionMs > 50_000) throw new ConfigError(`--election-timeout ${electionMs} exceeds 50000`);
}

/** Restricts fault injection to loopback, because any client that can reach it can take the member down. */
function checkLoopback(clientUrls: string[]): void {
  const open = clientUrls.find((url) => !isLocal(parseUrl(url)));
  if (open === undefined) return;
  throw new ConfigError(
    `--experimental-fault-lab requires client URLs on 127.0.0.1, not ${open}`,
    'Remove the flag, add --experimental-private-rpcs, or set --listen-client-urls to http://127.0.0.1:<port>.',
  );
}

function isLocal({ host, path }: Address): boolean {
  return (
    path !== undefined ||
    host === 'localhost' ||
    host === '::1' ||
    /^127\.\d+\.\d+\.\d+$/.test(host)
  );
}

/**
 * Returns the snapshot to restore. Only a new cluster can restore one: a joining member receives the cluster's state.
 */
function restoreFile(settings: Settings): string | undefined {
  const file = settings['experimental-restore-from'];
  if (file === undefined) return undefined;
  if (settings['initial-cluster-state'] === 'new') return resolve(file);
  throw new ConfigError(
    '--experimental-restore-from is for members of a new cluster',
    'Remove the flag: a joining member receives its data from the cluster.',
  );
}

function keepalive(settings: Settings): NodeConfig['keepalive'] {
  const idleMs = settings['grpc-keepalive-interval'];
  const responseMs = settings['grpc-keepalive-timeout'];
  if (idleMs === 0 || responseMs === 0) return undefined;
  return { idleMs: Math.max(MIN_KEEPALIVE_INTERVAL_MS, idleMs), responseMs };
}

/** As in etcd, 0 selects the default, and the minimum is 100 ms. */
function watchInterval(settings: Settings): number {
  const ms = settings['experimental-watch-progress-notify-interval'];
  return ms === 0
    ? DEFAULT_WATCH_PROGRESS_INTERVAL_MS
    : Math.max(MIN_WATCH_PROGRESS_INTERVAL_MS, ms);
}

/** As in etcd, a cost outside bcrypt's range selects the default. */
function bcryptCost(cost: number): number {
  return cost >= 4 && cost <= 31 ? cost : DEFAULT_BCRYPT_COST;
}

function logLevel(level: Settings['log-level']): LogLevel {
  return level === 'dpanic' || level === 'panic' ? 'fatal' : level;
}
