/**
 * Generates the `raftdeck keys` command for a bulk operation. Unlike a script around etcdctl, it has the UI's conflict
 * checks, resume and undo. Keys are escaped to plain ASCII, so they work in every shell.
 */
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { ClusterKind } from '#contract/clusters/summary.ts';
import type { BulkAction, BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { MAX_COMMAND_KEYS } from '#contract/keys/bulk-limits.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { equalBytes, utf8Decode } from '../bytes.ts';
import { inShell, markValue, type ShellText } from './command.ts';
import { operands } from './etcdctl.ts';
import { rangesOf } from './reads.ts';

/** The cluster and data folder that a command runs against. */
export interface CommandTarget {
  cluster: { id: string; kind: ClusterKind; name: string; snapshot?: { path: string } | undefined };
  /** Null for the default data folder. */
  dataDir: string | null;
}

/** How to read a file. */
export interface ImportReading {
  /** Null detects the format from the content. */
  format: string | null;
  encoding?: string | undefined;
  /** The prefix to add to each key. */
  to: Uint8Array;
  skipErrors: boolean;
  /** The prefix that the rule `delete` applies to. */
  folder?: Uint8Array | undefined;
}

/** Bytes are a key or part of a key. A string is an argument that needs no key escapes. */
type KeysWord = string | Uint8Array;

/** Returns whether a command accepts as many keys as the scope lists. */
export function fitsCommand(scope: BulkScope): boolean {
  return keysOf(scope).length <= MAX_COMMAND_KEYS;
}

export function changeCommand(
  target: CommandTarget,
  scope: BulkScope,
  action: BulkAction,
  rules: PlanRules = {},
): ShellText {
  const lease = action.kind === 'lease' ? [action.lease ?? 'none'] : [];
  const options = [...scopeWords(scope), ...renameWords(scope, action), ...ruleWords(rules)];
  return keysCommand(target, action.kind, options, [...lease, ...keysOf(scope)]);
}

/** Returns the command that creates a key on a new lease, and never overwrites one. */
export function createCommand(
  target: CommandTarget,
  key: Uint8Array,
  value: Uint8Array,
  ttlSeconds: number,
): ShellText {
  const flags = ['--ttl', `${ttlSeconds}`, '--if-rev', '0'];
  return markValue(keysCommand(target, 'put', flags, [key, value]), true);
}

export function undoCommand(target: CommandTarget, id: string): ShellText {
  return keysCommand(target, 'undo', [], [id]);
}

/** Returns the export command. A null `revision` exports the current state. */
export function exportCommand(
  target: CommandTarget,
  scope: BulkScope,
  file: string,
  revision: number | null,
): ShellText {
  const at = revision === null ? [] : ['--rev', `${revision}`];
  const options = [...scopeWords(scope), ...at, '--output', file];
  return keysCommand(target, 'export', options, keysOf(scope));
}

export function importCommand(
  target: CommandTarget,
  file: string,
  { format, encoding, to, skipErrors, folder }: ImportReading,
  rules: PlanRules,
): ShellText {
  const options: KeysWord[] = [
    ...(format === null ? [] : ['--format', format]),
    ...(encoding === undefined ? [] : ['--encoding', encoding]),
    ...(to.length === 0 ? [] : ['--to', to]),
    ...(skipErrors ? ['--skip-errors'] : []),
    ...ruleWords(rules),
    ...(rules.delete && folder ? ['--delete', '--prefix', folder] : []),
    ...(rules.except ?? []).flatMap((key) => ['--except', key]),
  ];
  return keysCommand(target, 'import', options, [file]);
}

export function ruleWords(rules: PlanRules): string[] {
  return [
    ...(rules.overwrite ? ['--overwrite'] : []),
    ...(withholdsLeased(rules) ? [] : ['--include-leased']),
    ...(rules.skipsUnwritable ? ['--skip-forbidden'] : []),
  ];
}

export function keysCommand(
  { cluster, dataDir }: CommandTarget,
  verb: string,
  options: readonly KeysWord[],
  rest: readonly KeysWord[],
): ShellText {
  const needsEscapes = [...options, ...rest].some(
    (word) => typeof word !== 'string' && !isPlain(word),
  );
  const toArgument = (word: KeysWord) => {
    if (typeof word === 'string') return word;
    return needsEscapes ? asciiEscapes(word) : (utf8Decode(word) ?? '');
  };
  const name = cluster.kind === 'local' ? cluster.id : cluster.name;
  const saved = ['--cluster', name, ...(dataDir === null ? [] : ['--data-dir', dataDir])];
  const where = cluster.snapshot === undefined ? saved : ['--snapshot', cluster.snapshot.path];
  const escapes = needsEscapes ? ['--escapes'] : [];
  return inShell({
    words: [
      ...['raftdeck', 'keys', verb, ...where, ...escapes],
      ...options.map(toArgument),
      ...operands(...rest.map(toArgument)),
    ],
  });
}

function scopeWords(scope: BulkScope): KeysWord[] {
  return rangesOf(scope).flatMap(rangeWords);
}

function rangeWords({ prefix, rangeEnd }: BulkRange): KeysWord[] {
  const isOpen = rangeEnd?.length === 1 && rangeEnd[0] === 0;
  if (prefix.length === 0 && (rangeEnd === undefined || isOpen)) return ['--all'];
  if (rangeEnd === undefined) return ['--prefix', prefix];
  return ['--start', prefix, ...(isOpen ? [] : ['--end', rangeEnd])];
}

function keysOf(scope: BulkScope): readonly Uint8Array[] {
  return scope.kind === 'prefix' ? [] : scope.keys;
}

/** Omits `--from` if it equals the selected prefix. */
function renameWords(scope: BulkScope, action: BulkAction): KeysWord[] {
  if (action.kind !== 'copy' && action.kind !== 'move') return [];
  const { from, to } = action;
  const isSamePrefix =
    scope.kind === 'prefix' && scope.rangeEnd === undefined && equalBytes(scope.prefix, from);
  return [...(isSamePrefix ? [] : ['--from', from]), '--to', to];
}

/** Returns whether every shell treats these bytes literally inside quotes. */
function isPlain(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte >= 0x20 && byte < 0x7f && !'"%!'.includes(ascii(byte)));
}

function asciiEscapes(bytes: Uint8Array): string {
  const escaped = (byte: number) => {
    if (byte === 0x5c) return '\\\\';
    return isPlain(Uint8Array.of(byte)) ? ascii(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;
  };
  return Array.from(bytes, escaped).join('');
}

function ascii(byte: number): string {
  return String.fromCharCode(byte);
}
