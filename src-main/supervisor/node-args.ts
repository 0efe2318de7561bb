import { leasePauseFile } from '#base/lease-pause.ts';
import { CONTROL_FLAG } from '#base/node-control.ts';
import { advertisedUrl } from '#common/clusters/client-host.ts';
import { certificateFiles } from './certificates.ts';
import { listenUrls, protectionFlags, serverNames, WHITELIST_FLAG } from './client-host.ts';
import { type ClusterDefinition, type NodeDefinition, opensToPages } from './definition.ts';
import { clientUrl, hasSecurePeers, type NodePaths, peerUrl } from './layout.ts';
import { CORS_FLAG, newOrigin } from './server-identity.ts';

const LEASE_PAUSE_FLAG = '--experimental-lease-pause-file';
/** Matches a user's --cors unless it is empty or `*`, to which etcd lets nothing be added. */
const ORIGIN_LIST = /^--cors=(?!\*?$)/;

/** Returns the flags for one launch of a node. The bundled node and an etcd binary accept the same basic flags. */
export function nodeArgs(
  cluster: ClusterDefinition,
  node: NodeDefinition,
  paths: NodePaths,
): string[] {
  const { clientHost } = cluster;
  const args = [
    ['--name', node.name],
    ['--listen-client-urls', listenUrls(clientHost, clientUrl(node))],
    ['--advertise-client-urls', advertisedUrl(clientHost, clientUrl(node))],
    protectionFlags(clientHost, cluster.engine.kind === 'binary' ? 'etcd' : 'own'),
  ];
  // The origin identifies this launch. It also replaces etcd's default, which lets every web page read its responses.
  const origins = cluster.engine.kind === 'binary' ? [newOrigin()] : [];
  args.push(...origins.map((origin) => [CORS_FLAG, origin]));
  if (cluster.engine.kind !== 'database') args.push(...memberArgs(cluster, node, paths));
  if (cluster.engine.kind !== 'binary') {
    args.push([LEASE_PAUSE_FLAG, leasePauseFile(paths.clusterDir)]);
  }
  if (cluster.engine.kind !== 'binary') args.push([CONTROL_FLAG, paths.controlDir]);
  if (cluster.autoCompaction !== null) {
    args.push(
      ['--auto-compaction-mode', cluster.autoCompaction.mode],
      ['--auto-compaction-retention', cluster.autoCompaction.retention],
    );
  }
  if (node.secure === true) {
    const hasPeers = cluster.engine.kind !== 'database' && hasSecurePeers(node);
    args.push(...tlsArgs(paths, hasPeers ? ['', 'peer-'] : ['']));
  }
  args.push(['--log-outputs', logsToStderr(cluster, paths) ? 'stderr' : paths.logFile]);
  return [...args.flat(), ...userArgs(cluster, origins)];
}

/** These come last, so that they override the defaults. A user's list keeps the entries that the app and containers need. */
function userArgs(cluster: ClusterDefinition, origins: string[]): string[] {
  const { flags = [], clientHost } = cluster;
  const allowed = flags.filter((flag) => !opensToPages(cluster, flag));
  return allowed.map((flag) => {
    if (flag.startsWith(`${WHITELIST_FLAG}=`)) return [flag, ...serverNames(clientHost)].join();
    return ORIGIN_LIST.test(flag) ? [flag, ...origins].join() : flag;
  });
}

/** Returns the flags of a node that stores its own keys. */
function memberArgs(
  cluster: ClusterDefinition,
  node: NodeDefinition,
  paths: NodePaths,
): string[][] {
  const args = [
    ['--data-dir', paths.dataDir],
    ['--listen-peer-urls', peerUrl(node)],
    ['--initial-advertise-peer-urls', peerUrl(node)],
    ['--initial-cluster', initialMembers(cluster, node)],
    ['--initial-cluster-state', node.joins === true ? 'existing' : 'new'],
    ['--initial-cluster-token', cluster.token],
    ['--heartbeat-interval', String(cluster.timing.heartbeatMs)],
    ['--election-timeout', String(cluster.timing.electionMs)],
    ['--snapshot-count', String(cluster.snapshotCount)],
    ['--quota-backend-bytes', String(cluster.quotaBytes)],
  ];
  // etcd before 3.5 logs JSON only with zap. Later versions still accept the flag.
  if (cluster.engine.kind === 'binary') {
    const gateway = cluster.jsonGateway === true;
    args.push(['--logger', 'zap'], [`--enable-grpc-gateway=${gateway}`]);
  }
  // Fault injection is acceptable because the node serves it only on 127.0.0.1.
  else args.push(['--experimental-fault-lab']);
  // `node` may be older than the definition, and a second start with this flag would remove the members added since.
  if (cluster.nodes.find(({ name }) => name === node.name)?.change === 'forcing') {
    args.push(['--force-new-cluster']);
  }
  if (cluster.strictCapability === true) args.push(['--strict-capability']);
  if (cluster.v2Api === true) args.push(['--enable-v2']);
  return args;
}

/** Returns flags that require a certificate from the cluster's CA, on the client or peer ports. */
function tlsArgs({ clusterDir }: NodePaths, prefixes: readonly string[]): string[][] {
  const { ca, node } = certificateFiles(clusterDir);
  return prefixes.flatMap((prefix) => [
    [`--${prefix}cert-file`, node, `--${prefix}key-file`, node],
    [`--${prefix}trusted-ca-file`, ca, `--${prefix}client-cert-auth`],
  ]);
}

/** Extracts the auto-compaction and quota flags from a command line. */
export function storageFlagsIn(args: readonly string[]): string {
  const isFlag = (arg = '') => /^--(auto-compaction-|quota-backend-bytes)/.test(arg);
  return args.filter((arg, i) => isFlag(arg) || isFlag(args[i - 1])).join(' ');
}

/**
 * Returns whether a node logs to stderr, which is redirected to its log file. etcd parses --log-outputs as a list of
 * URLs, which fails for Windows paths and for paths with ",", "#", "?" or "%". The bundled node writes and rotates the
 * file itself, unless the path has a comma.
 */
export function logsToStderr(cluster: ClusterDefinition, paths: NodePaths): boolean {
  return cluster.engine.kind === 'binary' || paths.logFile.includes(',');
}

/** Returns --initial-cluster. A member that is still being added appears only in its own list. */
export function initialMembers(cluster: ClusterDefinition, node: NodeDefinition): string {
  return cluster.nodes
    .filter((other) => other.change !== 'adding' || other.name === node.name)
    .map((other) => `${other.name}=${peerUrl(other)}`)
    .join(',');
}

/**
 * Returns the environment without etcd's flag variables, because etcd refuses to start if a flag and its variable are
 * both set. ETCD_UNSUPPORTED_ARCH is not a flag, and older etcd versions need it on arm64.
 */
export function nodeEnvironment(env: NodeJS.ProcessEnv): Record<string, string> {
  const result: Record<string, string> = {};
  for (const [name, value] of Object.entries(env)) {
    if (value === undefined) continue;
    if (name.startsWith('ETCD_') && name !== 'ETCD_UNSUPPORTED_ARCH') continue;
    result[name] = value;
  }
  return result;
}
