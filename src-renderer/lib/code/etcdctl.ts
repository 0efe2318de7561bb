import { type Command, commandFor } from '#common/shell/command.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { Comparison, KeyAction, Transaction } from './actions.ts';
import { inShell, markValue, type ShellText } from './command.ts';
import { pemFiles } from './pem-files.ts';

/** A subcommand with its flags, and its arguments. */
export interface Invocation {
  words: string[];
  args: Uint8Array[];
}

interface TxnInput {
  compare: readonly Comparison[];
  success: readonly Invocation[];
  failure: readonly Invocation[];
}

/** Returns an etcdctl command with text arguments, such as `lease grant 60`. */
export function etcdctl(settings: ClientSettings, ...words: readonly string[]): ShellText {
  return inShell({ words: [...program(settings), ...words] });
}

/** Returns an etcdctl command on one lease. A negative ID follows `--`, because it would be read as a flag. */
export function leaseCommand(
  settings: ClientSettings,
  id: string,
  ...words: readonly string[]
): ShellText {
  return etcdctl(settings, 'lease', ...words, ...operands(formatLeaseId(id)));
}

/** Returns the program and its connection flags. http:// is omitted because it is the default. */
function program(settings: ClientSettings): string[] {
  const endpoints = settings.endpoints.map((endpoint) => endpoint.replace(/^http:\/\//, ''));
  return ['etcdctl', ...accessFlags({ ...settings, endpoints })];
}

export function accessFlags(settings: ClientSettings): string[] {
  return accessSettings(settings).map(([name, value]) =>
    value === 'true' ? `--${name}` : `--${name}=${value}`,
  );
}

/**
 * Returns the connection settings, whose names are the same for flags and variables. etcdctl prompts for the password.
 */
export function accessSettings(settings: ClientSettings): [name: string, value: string][] {
  const { ca, cert, key } = pemFiles(settings);
  const entries: [string, string | undefined][] = [
    ['endpoints', settings.endpoints.join(',')],
    ['cacert', ca],
    ['cert', cert],
    ['key', key],
    ['insecure-skip-tls-verify', settings.tls?.skipVerify ? 'true' : undefined],
    ['user', settings.user],
  ];
  return entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]));
}

/** Prepends `--` if an operand could be mistaken for a flag. */
export function operands(...words: readonly string[]): string[] {
  return words.some((word) => word.startsWith('-')) ? ['--', ...words] : [...words];
}

/** Returns the command that compacts the history below a revision. `isPhysical` waits until it is removed from disk. */
export function compactCommand(
  settings: ClientSettings,
  revision: number,
  isPhysical: boolean,
): ShellText {
  return etcdctl(settings, 'compact', ...(isPhysical ? ['--physical'] : []), `${revision}`);
}

/**
 * Returns the etcdctl command for an action. Keys and values that cannot be arguments go through standard input, where
 * strings can hold any byte.
 */
export function toEtcdctl(action: KeyAction, settings: ClientSettings): ShellText {
  if (action.kind === 'watch') return watchCommand(invocationOf(action), settings);
  if (action.kind !== 'txn') return invocationCommand(invocationOf(action), settings);
  const { compare, success, failure } = action;
  return txnCommand(
    { compare, success: success.map(invocationOf), failure: failure.map(invocationOf) },
    settings,
  );
}

export function invocationCommand(invocation: Invocation, settings: ClientSettings): ShellText {
  const { words, args } = invocation;
  const dashes = args.some(startsWithDash) ? ['--'] : [];
  const plain = { words: [...program(settings), ...words, ...dashes, ...args] };
  if (!['get', 'put', 'del'].includes(words[0] ?? ''))
    return markValue(firstPossible([plain], settings), hasValue(invocation));
  const asTxn = txnVariant({ compare: [], success: [invocation], failure: [] }, settings);
  return markValue(firstPossible([plain, asTxn], settings), hasValue(invocation));
}

export function txnCommand(txn: TxnInput, settings: ClientSettings): ShellText {
  const comparesValue = txn.compare.some(({ target }) => target === 'value');
  const text = firstPossible([txnVariant(txn, settings)], settings);
  return markValue(text, comparesValue || [...txn.success, ...txn.failure].some(hasValue));
}

/** The proposal of an election is stored as a value too. */
function hasValue({ words: [name] }: Invocation): boolean {
  return name === 'put' || name === 'elect';
}

/** `etcdctl watch` runs the words after `--` as a program, so `--` cannot protect a key that starts with a dash. */
export function watchCommand({ words, args }: Invocation, settings: ClientSettings): ShellText {
  const begin = program(settings);
  if (args.some(startsWithDash)) {
    const [key = '', rangeEnd] = args;
    const end = rangeEnd && { ETCDCTL_WATCH_RANGE_END: rangeEnd };
    return firstPossible(
      [{ words: [...begin, ...words], env: { ETCDCTL_WATCH_KEY: key, ...end } }],
      settings,
    );
  }
  const line = [...words, ...args.map(goQuote)].join(' ');
  const variants = [
    { words: [...begin, ...words, ...args] },
    { words: [...begin, 'watch', '-i'], input: [line], readsOn: true },
  ];
  return firstPossible(variants, settings);
}

function firstPossible(variants: readonly Command[], settings: ClientSettings): ShellText {
  const password = settings.user === undefined ? undefined : 'ETCDCTL_PASSWORD';
  return (shell) => {
    for (const variant of variants) {
      const text = commandFor(shell, { ...variant, needs: variant.input && password });
      if (text !== null) return text;
    }
    return null;
  };
}

function txnVariant(txn: TxnInput, settings: ClientSettings): Command {
  return { words: [...program(settings), 'txn'], input: txnLines(txn) };
}

function invocationOf(action: Exclude<KeyAction, Transaction>): Invocation {
  return { words: wordsOf(action), args: argsOf(action) };
}

function argsOf(action: Exclude<KeyAction, Transaction>): Uint8Array[] {
  if (action.kind === 'put') return [action.key, action.value];
  const rangeEnd = action.kind === 'delete' ? undefined : action.rangeEnd;
  return rangeEnd === undefined ? [action.key] : [action.key, rangeEnd];
}

/** The subcommand and its flags. */
function wordsOf(action: Exclude<KeyAction, Transaction>): string[] {
  switch (action.kind) {
    case 'get': {
      const words = ['get', ...(action.prefix ? ['--prefix'] : [])];
      if (action.keysOnly) words.push('--keys-only');
      if (action.revision) words.push(`--rev=${action.revision}`);
      return words;
    }
    case 'put': {
      const words = ['put', ...(action.lease ? [`--lease=${formatLeaseId(action.lease)}`] : [])];
      return action.ignoreLease ? [...words, '--ignore-lease'] : words;
    }
    case 'delete':
      return ['del', ...(action.prefix ? ['--prefix'] : [])];
    case 'watch': {
      const words = ['watch', ...(action.prefix ? ['--prefix'] : [])];
      if (action.startRevision) words.push(`--rev=${action.startRevision}`);
      return action.prevValue ? [...words, '--prev-kv'] : words;
    }
  }
}

/**
 * Returns the input of `etcdctl txn`: the compares, the success operations and the failure operations, each followed by
 * an empty line.
 */
function txnLines(transaction: TxnInput): string[] {
  return [
    ...transaction.compare.map(comparisonLine),
    '',
    ...transaction.success.map(operationLine),
    '',
    ...transaction.failure.map(operationLine),
    '',
  ];
}

function comparisonLine({ key, target, operator, value }: Comparison): string {
  const wanted = typeof value === 'number' ? `"${value}"` : goQuote(value);
  return `${target}(${goQuote(key)}) ${operator} ${wanted}`;
}

function operationLine({ words, args }: Invocation): string {
  const dashes = args.some(startsWithDash) ? ['--'] : [];
  return [...words, ...dashes, ...args.map(goQuote)].join(' ');
}

function startsWithDash(bytes: Uint8Array): boolean {
  return bytes[0] === 0x2d;
}

/** Returns a Go string literal, which is the syntax of etcdctl's standard input. */
function goQuote(bytes: Uint8Array): string {
  let out = '';
  for (const byte of bytes) {
    if (byte === 0x22 || byte === 0x5c) out += `\\${String.fromCharCode(byte)}`;
    else if (byte === 0x0a) out += '\\n';
    else if (byte >= 0x20 && byte < 0x7f) out += String.fromCharCode(byte);
    else out += `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return `"${out}"`;
}
