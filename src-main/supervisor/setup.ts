/** Applies a user's port, quota and flags to the definition of a cluster. */
import { isAbsolute } from 'node:path';
import { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { flagName, flagValue, mapPaths, normalizeFlag } from '#common/clusters/node-flags.ts';
import { setupMessage } from '#messages/setup.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import {
  type ClusterDefinition,
  checkDefinition,
  MAX_PORT,
  type NodeDefinition,
} from './definition.ts';
import type { SupervisorErrorCode } from './errors.ts';
import { DEFAULT_QUOTA_BYTES } from './limits.ts';

/** A missing setting keeps its value. */
export interface SetupChange {
  port?: number | undefined;
  quotaBytes?: number | undefined;
  /** Replaces all flags. */
  flags?: readonly string[] | undefined;
}

type AutoCompaction = ClusterDefinition['autoCompaction'];
type FlagSettings = Partial<Pick<ClusterDefinition, 'quotaBytes' | 'autoCompaction' | 'flags'>>;

const QUOTA = 'quota-backend-bytes';
const MODE = 'auto-compaction-mode';
const RETENTION = 'auto-compaction-retention';

/** The flags that the supervisor controls, by the message that explains it. */
const RESERVED = [
  ['flagListener', /^listen-(metrics|client-http)-urls$/],
  ['flagAddress', /^(listen|advertise|initial-advertise)-.*-urls$/],
  ['flagTls', /^(peer-)?((cert|key|trusted-ca)-file|auto-tls|client-cert-auth)$/],
  [
    'flagManaged',
    /^(name|(data|wal)-dir|initial-cluster.*|force-new-cluster|discovery.*|database-url)$/,
  ],
  ['flagManaged', /^(config-file|log-outputs?|help|h|version)$/],
  [
    'flagManaged',
    /^(experimental-)?(lease-pause-file|control-dir|restore-from|fault-lab|private-rpcs)$/,
  ],
] as const;

/**
 * Turns the flags that have a field in the definition into that field, so that the app shows the value that the nodes
 * use. Throws DefinitionInvalid.
 */
export function settingsOfFlags(
  typed: readonly string[] | undefined,
  current: AutoCompaction = null,
): FlagSettings {
  if (typed === undefined) return {};
  const all = typed.map(checkFlag);
  const byName = new Map(all.map((flag) => [flagName(flag), flag]));
  for (const name of [QUOTA, MODE, RETENTION]) byName.delete(name);
  const flags = byName.size === 0 ? undefined : [...byName.values()];
  return { flags, ...quotaIn(all), ...autoCompactionIn(all, current) };
}

/** Throws DefinitionInvalid. */
export function withSetup(definition: ClusterDefinition, change: SetupChange): ClusterDefinition {
  const changed = checkDefinition({
    ...definition,
    nodes: onPort(definition.nodes, change.port),
    quotaBytes: change.quotaBytes ?? definition.quotaBytes,
    ...settingsOfFlags(change.flags, definition.autoCompaction),
  });
  if (changed.engine.kind === 'database' && changed.quotaBytes !== definition.quotaBytes) {
    throw invalid(supervisorMessage('timingOnDatabase'));
  }
  return changed;
}

/** Returns whether two definitions start their nodes with the same port, quota and flags. */
export function hasSameSetup(a: ClusterDefinition, b: ClusterDefinition): boolean {
  const text = ({ nodes, quotaBytes, autoCompaction, flags }: ClusterDefinition) =>
    JSON.stringify([nodes, quotaBytes, autoCompaction, flags]);
  return text(a) === text(b);
}

/** The peer ports stay, because they are part of the members' data. */
function onPort(nodes: NodeDefinition[], port: number | undefined): NodeDefinition[] {
  if (port === undefined || port === nodes[0]?.clientPort) return nodes;
  const highest = MAX_PORT - 2 * (nodes.length - 1);
  if (port > highest) throw invalid(setupMessage('portTooHigh', { port: String(highest) }));
  const moved = nodes.map((node, i) => ({ ...node, clientPort: port + 2 * i }));
  const clash = moved.find(({ clientPort }) => nodes.some((node) => node.peerPort === clientPort));
  if (clash !== undefined) throw invalid(setupMessage('ownPeerPort', { port: clash.clientPort }));
  return moved;
}

function checkFlag(typed: string): string {
  const flag = normalizeFlag(typed);
  const name = flagName(flag);
  if (!/^[a-z][\w.-]*$/i.test(name)) throw invalid(setupMessage('notAFlag', { flag: typed }));
  const [reason] = RESERVED.find(([, pattern]) => pattern.test(name)) ?? [];
  if (reason !== undefined) throw invalid(setupMessage(reason, { flag: `--${name}` }));
  // The nodes inherit the working directory of whichever process starts them.
  return mapPaths(flag, (path) => {
    if (isAbsolute(path)) return path;
    throw invalid(setupMessage('relativePath', { flag: `--${name}`, path }));
  });
}

function quotaIn(flags: readonly string[]): FlagSettings {
  const value = flagValue(flags, QUOTA);
  if (value === undefined) return {};
  if (!/^\d{1,15}$/.test(value)) throw invalid(setupMessage('badQuota', { value }));
  return { quotaBytes: Number(value) || DEFAULT_QUOTA_BYTES };
}

/**
 * As in etcd, the default mode is periodic, where a bare number means hours, and 0 disables auto-compaction. A bare
 * number keeps the current mode.
 */
function autoCompactionIn(flags: readonly string[], current: AutoCompaction): FlagSettings {
  const [given, retention] = [flagValue(flags, MODE), flagValue(flags, RETENTION)];
  if (given === undefined && retention === undefined) return {};
  if (!retention) throw invalid(setupMessage('modeAlone'));
  const isNumber = /^\d+$/.test(retention);
  const mode = given ?? (isNumber ? current?.mode : undefined) ?? 'periodic';
  if (mode !== 'periodic' && mode !== 'revision') {
    throw invalid(setupMessage('badMode', { value: mode }));
  }
  if (retention === '0') return { autoCompaction: null };
  const isHours = mode === 'periodic' && isNumber;
  return { autoCompaction: { mode, retention: isHours ? `${retention}h` : retention } };
}

function invalid(message: Text): Error {
  return new CodedError<SupervisorErrorCode>('DefinitionInvalid', message);
}
