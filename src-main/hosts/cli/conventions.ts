/** What all commands have in common: where connection flags may stand, etcdctl's global flags, and the layout of the help. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { rejectRewrittenKeys } from './git-bash.ts';
import { nonEmpty } from './options.ts';
import { referToTopic } from './shared-help.ts';

const CONNECTION_SWITCHES = ['--insecure-skip-tls-verify'];
const CONNECTION_FLAGS = [
  '--cluster',
  '--endpoints',
  '--user',
  '--password',
  '--cacert',
  '--cert',
  '--key',
  ...CONNECTION_SWITCHES,
  '--command-timeout',
  '--dial-timeout',
  '--confirm',
  '--distinct-from',
  '--data-dir',
];
const SECOND_LOGIN = /^--to-(user|password|cacert|cert|key|insecure-skip-tls-verify)$/;
const LEADING_SWITCHES = [...CONNECTION_SWITCHES, '--json'];
const LEADING_FLAGS = [...CONNECTION_FLAGS, '--json', '--write-out', '-w'];
/** The commands that have subcommands. */
const GROUPS = ['clusters', 'connections', 'keys', 'members', 'nodes', 'storage'];

/** Moves the flags that stand before a command's name behind it, because etcdctl accepts them anywhere. */
export function withCommandFirst(args: readonly string[]): string[] {
  const rest = [...args];
  const names: string[] = [];
  const flags: string[] = [];
  for (let next = rest[0]; next !== undefined; next = rest[0]) {
    const [flag = ''] = /^(-w|--[\w-]+)/.exec(next) ?? [];
    if (LEADING_FLAGS.includes(flag)) {
      const hasOwnValue = next === flag && !LEADING_SWITCHES.includes(flag);
      // The parser reports a flag that lacks its value.
      if (hasOwnValue && (rest[1]?.startsWith('--') ?? true)) break;
      flags.push(...rest.splice(0, hasOwnValue ? 2 : 1));
    } else if (next.startsWith('-')) break;
    else {
      names.push(...rest.splice(0, 1));
      if (names.length > 1 || !GROUPS.includes(next)) break;
    }
  }
  return [...names, ...flags, ...rest];
}

/** Returns whether the arguments request JSON. It also works if they cannot be parsed. */
export function requestsJson(args: readonly string[]): boolean {
  if (args[0] === 'run' || args[0] === 'exec') return false;
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const isFormat = (arg: string, i: number) =>
    /^(-w=?|--write-out=)json$/.test(arg) ||
    (/^(-w|--write-out)$/.test(arg) && own[i + 1] === 'json');
  return own.includes('--json') || own.some(isFormat);
}

/** Applies the conventions to a command and to those below it. Call it after all of them have been defined. */
export function applyConventions(command: Command): void {
  for (const below of command.commands) applyConventions(below);
  rejectRewrittenKeys(command);
  const has = (flag: string) => command.options.some(({ long }) => long === flag);
  if (has('--json')) addWriteOut(command);
  if (command.registeredArguments.some((argument) => argument.name() === 'cluster')) {
    command.option('--cluster <cluster>', 'the same as the argument', nonEmpty);
  }
  const isShared = ({ long = '' }: Option) =>
    CONNECTION_FLAGS.includes(long) || SECOND_LOGIN.test(long);
  const refers = has('--cluster') && command.name() !== 'options';
  referToTopic(command, refers ? command.options.filter(isShared) : []);
}

function addWriteOut(command: Command): void {
  const option = new Option('-w, --write-out <format>').hideHelp().argParser((value) => {
    const format = value.replace(/^=/, '');
    if (!['json', 'simple', 'table'].includes(format)) {
      throw new InvalidArgumentError('It must be json, simple or table.');
    }
    if (format === 'json') command.setOptionValue('json', true);
    return format;
  });
  command.addOption(option);
}
