/** Applies a user's port, quota and flags to the definition of a cluster. */
import { isAbsolute } from 'node:path';
import type { Text } from '#base/message.ts';
import { flagName, flagValue, mapPaths, normalizeFlag } from '#common/clusters/node-flags.ts';
import { allRefusals, flagsByReason, setupMessage } from '#messages/setup.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { isSecure } from './certificates.ts';
import {
  type ClusterDefinition,
  checkNewDefinition,
  MAX_PORT,
  type NodeDefinition,
} from './definition.ts';
import { supervisorError } from './errors.ts';
import { DEFAULT_QUOTA_BYTES } from './limits.ts';

/** A missing setting keeps its value. */
export interface SetupChange {
  port?: number | undefined;
  quotaBytes?: number | undefined;
  /** Replaces all flags. */
  flags?: readonly string[] | undefined;
}

/** The settings of the cluster that decide what a flag means. */
export interface CurrentSettings {
  autoCompaction?: AutoCompaction | undefined;
  secure?: boolean | undefined;
}

type AutoCompaction = ClusterDefinition['autoCompaction'];
type FlagSettings = Partial<Pick<ClusterDefinition, 'quotaBytes' | 'autoCompaction' | 'flags'>>;
type Refuse = (reason: Text) => undefined;

const QUOTA = 'quota-backend-bytes';
const NO_QUOTA = /^--quota-backend-bytes=-0*[1-9]\d{0,15}$/;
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

/** The reserved flags that request nothing which a local cluster lacks. Compose files usually have some of them. */
const HARMLESS = [
  /^--initial-cluster-token=/,
  /^--initial-cluster-state=new$/,
  /^--log-outputs?=((default|stdout|stderr)(,|$))+$/,
  /^--((peer-)?auto-tls|peer-client-cert-auth|force-new-cluster)=(0|f|false)$/i,
  /^--((peer-)?(cert|key|trusted-ca)-file|listen-(metrics|client-http)-urls|discovery[\w-]*|wal-dir)=$/,
];
/** A local cluster requires client certificates if, and only if, it has TLS. */
const HARMLESS_WITH_TLS = /^--(peer-)?client-cert-auth(=(1|t|true))?$/i;
const HARMLESS_WITHOUT_TLS = /^--client-cert-auth=(0|f|false)$/i;

/** Returns the flags that `settingsOfFlags` has left out, each with the reason. */
export function droppedFlags(typed: readonly string[] = []): Record<string, string> {
  const reason = String(setupMessage('flagsDropped'));
  const dropped = typed
    .map(normalizeFlag)
    .filter((flag) => isHarmless(flag, true) || isHarmless(flag, false));
  return Object.fromEntries(dropped.map((flag) => [`--${flagName(flag)}`, reason]));
}

function isHarmless(flag: string, secure: boolean): boolean {
  const matching = secure ? HARMLESS_WITH_TLS : HARMLESS_WITHOUT_TLS;
  return [...HARMLESS, matching].some((pattern) => pattern.test(flag));
}

/** Returns null if the user has disabled the quota. */
export function quotaOf({ quotaBytes, flags = [] }: ClusterDefinition): number | null {
  return flagValue(flags, QUOTA) === undefined ? quotaBytes : null;
}

/** Like `readFlags`, but throws DefinitionInvalid with all reasons. */
export function settingsOfFlags(
  typed: readonly string[] | undefined,
  current: CurrentSettings = {},
): FlagSettings {
  if (typed === undefined) return {};
  const { settings, refusals } = readFlags(typed, current);
  if (refusals.length > 0) throw invalid(allRefusals(refusals));
  return settings;
}

/**
 * Turns the flags that have a field in the definition into that field, so that the app shows the value that the nodes
 * use. Only a negative quota, which disables it, stays a flag. The settings leave out the flags that are refused.
 */
export function readFlags(
  typed: readonly string[],
  { autoCompaction = null, secure = false }: CurrentSettings,
): { settings: FlagSettings; refusals: Text[] } {
  const all = typed.map(normalizeFlag).filter((flag) => !isHarmless(flag, secure));
  const refusals = reservedAmong(all, secure);
  const refuse = (reason: Text) => void refusals.push(reason);
  const usable = all.filter((flag) => reservedFor(flag) === undefined && checkFlag(flag, refuse));
  const fields = {
    ...quotaIn(usable, refuse),
    ...autoCompactionIn(usable, autoCompaction, refuse),
  };
  const byName = new Map(usable.map((flag) => [flagName(flag), flag]));
  for (const name of [MODE, RETENTION]) byName.delete(name);
  if (!NO_QUOTA.test(byName.get(QUOTA) ?? '')) byName.delete(QUOTA);
  const flags = byName.size === 0 ? undefined : [...byName.values()];
  return { settings: { flags, ...fields }, refusals };
}

/** Throws DefinitionInvalid. */
export function withSetup(definition: ClusterDefinition, change: SetupChange): ClusterDefinition {
  const { quotaBytes } = change;
  const flags = change.flags ?? definition.flags ?? [];
  const changed = checkNewDefinition({
    ...definition,
    nodes: onPort(definition.nodes, change.port),
    quotaBytes: quotaBytes ?? definition.quotaBytes,
    ...settingsOfFlags(
      quotaBytes === undefined
        ? flags
        : flags.filter((flag) => !NO_QUOTA.test(normalizeFlag(flag))),
      { ...definition, secure: isSecure(definition) },
    ),
  });
  if (changed.engine.kind === 'database' && quotaOf(changed) !== quotaOf(definition)) {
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

function reservedFor(flag: string): (typeof RESERVED)[number][0] | undefined {
  return RESERVED.find(([, pattern]) => pattern.test(flagName(flag)))?.[0];
}

function reservedAmong(flags: readonly string[], secure: boolean): Text[] {
  const reserved = flags.flatMap((flag) => {
    const found = reservedFor(flag);
    const reason = secure && found === 'flagTls' ? 'flagWithTls' : found;
    return reason === undefined ? [] : [[flagName(flag), reason] as const];
  });
  return flagsByReason(reserved).map(({ reason, ...names }) => setupMessage(reason, names));
}

/** Returns false after refusing the flag. */
function checkFlag(flag: string, refuse: Refuse): boolean {
  const name = flagName(flag);
  const reasons: Text[] = /^[a-z][\w.-]*$/i.test(name) ? [] : [setupMessage('notAFlag', { flag })];
  // The nodes inherit the working directory of whichever process starts them.
  mapPaths(flag, (path) => {
    if (!isAbsolute(path)) reasons.push(setupMessage('relativePath', { flag: `--${name}`, path }));
    return path;
  });
  for (const reason of reasons) refuse(reason);
  return reasons.length === 0;
}

function quotaIn(flags: readonly string[], refuse: Refuse): FlagSettings | undefined {
  const value = flagValue(flags, QUOTA);
  if (value === undefined || NO_QUOTA.test(`--${QUOTA}=${value}`)) return undefined;
  if (!/^\d{1,15}$/.test(value)) return refuse(setupMessage('badQuota', { value }));
  return { quotaBytes: Number(value) || DEFAULT_QUOTA_BYTES };
}

/**
 * As in etcd, the default mode is periodic, where a bare number means hours, and 0 disables auto-compaction. A bare
 * number keeps the current mode.
 */
function autoCompactionIn(
  flags: readonly string[],
  current: AutoCompaction,
  refuse: Refuse,
): FlagSettings | undefined {
  const [given, retention] = [flagValue(flags, MODE), flagValue(flags, RETENTION)];
  if (given === undefined && retention === undefined) return undefined;
  if (!retention) return refuse(setupMessage('modeAlone'));
  const isNumber = /^\d+$/.test(retention);
  const mode = given ?? (isNumber ? current?.mode : undefined) ?? 'periodic';
  if (mode !== 'periodic' && mode !== 'revision') {
    return refuse(setupMessage('badMode', { value: mode }));
  }
  if (retention === '0') return { autoCompaction: null };
  const isHours = mode === 'periodic' && isNumber;
  return { autoCompaction: { mode, retention: isHours ? `${retention}h` : retention } };
}

function invalid(message: Text): Error {
  return supervisorError('DefinitionInvalid', message);
}
