/** Checks the options of a temporary cluster. JavaScript callers have no compiler that would. */
import { CodedError } from '#base/errors.ts';
import { FAILURES, takesPrefix } from '#contract/raft/failures.ts';
import { failuresMessage } from '#messages/failures.ts';
import { MAX_NODES } from '#supervisor/limits.ts';
import type { ClusterOptions, Failure, FailureOptions } from './api.d.ts';

export type Warn = (message: string) => void;

const MAX_PORT = 65_535;
/** As in `raftdeck up`, so that 2379 does not give a second node etcd's peer port. */
const PORT_STEP = 2;

type Need = `needs${'Text' | 'Texts' | 'Boolean' | 'Port' | 'Seed' | 'Milliseconds' | 'Object'}`;
type Rule = [isValid: (value: unknown) => boolean, need: Need];

const isText = (value: unknown): boolean => typeof value === 'string';
const TEXT: Rule = [isText, 'needsText'];
const BOOLEAN: Rule = [(value) => typeof value === 'boolean', 'needsBoolean'];

const RULES: Record<Exclude<keyof ClusterOptions, 'nodes'>, Rule> = {
  seed: [(seed) => isText(seed) || isKeyMap(seed), 'needsSeed'],
  seedFormat: TEXT,
  seedEncoding: TEXT,
  flags: [(flags) => Array.isArray(flags) && flags.every(isText), 'needsTexts'],
  variables: [(names) => Array.isArray(names) && names.every(isText), 'needsTexts'],
  port: [(port) => isIntegerIn(port, 0, MAX_PORT), 'needsPort'],
  clientHost: TEXT,
  strictFlags: BOOLEAN,
  tls: BOOLEAN,
  pauseLeaseExpiry: BOOLEAN,
  record: BOOLEAN,
  dataDir: TEXT,
  timeoutMs: [(ms) => isIntegerIn(ms, 1, Number.MAX_SAFE_INTEGER), 'needsMilliseconds'],
};

/** Throws InvalidArgument. An unknown option only causes a warning, because the cluster can start without it. */
export function checkOptions(options: ClusterOptions, warn: Warn): void {
  if (typeof options !== 'object' || options === null)
    throw invalidOption('options', 'needsObject');
  warnOfUnknown(options, ['nodes', ...Object.keys(RULES)], warn);
  const { nodes = 1 } = options;
  if (!isIntegerIn(nodes, 1, MAX_NODES)) {
    throw new CodedError('InvalidArgument', failuresMessage('badNodeCount', { max: MAX_NODES }));
  }
  for (const [name, [isValid, need]] of Object.entries(RULES)) {
    const value = options[name as keyof ClusterOptions];
    if (value !== undefined && !isValid(value)) throw invalidOption(name, need);
  }
  if (clientPorts(options).some((port) => port > MAX_PORT)) {
    throw new CodedError('InvalidArgument', failuresMessage('portsTooHigh', { nodes }));
  }
}

/** An unknown failure is left to `triggerFailure`. */
export function checkFailureOptions(failure: Failure, options: FailureOptions, warn: Warn): void {
  if (typeof options !== 'object') throw invalidOption('options', 'needsObject');
  const { prefix = '' } = options;
  if (!isText(prefix) && !ArrayBuffer.isView(prefix)) throw invalidOption('prefix', 'needsText');
  if (!FAILURES.includes(failure)) return;
  const known = takesPrefix(failure) ? ['prefix'] : [];
  if (failure === 'lease-expires') known.push('lease');
  if (failure === 'watch-compacted') known.push('meanwhile');
  if (failure === 'slow') known.push('delayMs');
  warnOfUnknown(options, known, warn);
}

function warnOfUnknown(options: object, known: readonly string[], warn: Warn): void {
  for (const [name, value] of Object.entries(options)) {
    if (known.includes(name) || value === undefined) continue;
    const names = known.join(', ');
    warn(`${failuresMessage(names === '' ? 'takesNoOption' : 'unknownOption', { name, names })}`);
  }
}

export function invalidOption(name: string, need: Need): Error {
  return new CodedError('InvalidArgument', failuresMessage(need, { name }));
}

/** Returns the client port of each node. 0 stands for a free port. */
export function clientPorts({ nodes = 1, port = 0 }: ClusterOptions): number[] {
  return Array.from({ length: nodes }, (_, i) => (port === 0 ? 0 : port + PORT_STEP * i));
}

function isIntegerIn(value: unknown, min: number, max: number): boolean {
  return Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
}

/** A Map, an array or a URL has no keys as own properties, and would give a wrong seed silently. */
function isKeyMap(seed: unknown): boolean {
  if (Object.prototype.toString.call(seed) !== '[object Object]') return false;
  return Object.entries(seed as object).every(
    ([key, value]) => key !== '' && (isText(value) || ArrayBuffer.isView(value)),
  );
}
