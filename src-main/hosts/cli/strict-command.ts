/** A command whose options never take another option as their value. Commander's would take any next argument. */
import {
  type AddHelpTextContext,
  type AddHelpTextPosition,
  Command,
  type ErrorOptions,
  type Help,
  type Option,
  type ParseOptionsResult,
} from 'commander';
import { UsageError } from './output/output.ts';
import { MIN_COLUMNS, wrapHelp } from './output/wrap.ts';

const PREFIX = '--prefix';
/** Matches unknown options too, so that a misspelled --dry-run does not become a value. */
const OPTION = /^(--[a-z]|-[a-z](=|$))/i;

export class StrictCommand extends Command {
  #passesThrough = false;
  #takesProgram = false;

  override createCommand(name?: string): Command {
    return new StrictCommand(name);
  }

  override passThroughOptions(passesThrough = true): this {
    this.#passesThrough = passesThrough;
    return super.passThroughOptions(passesThrough);
  }

  /** By default, Commander does not wrap beside the long terms of the main help, even on 80 columns. */
  override createHelp(): Help {
    const help = super.createHelp();
    if (process.stdout.isTTY) help.minWidthToWrap = MIN_COLUMNS;
    return help;
  }

  /** Commander wraps only the descriptions of commands and options. */
  override addHelpText(
    position: AddHelpTextPosition,
    text: string | ((context: AddHelpTextContext) => string),
  ): this {
    return super.addHelpText(position, (context) => {
      const stream = context.error ? process.stderr : process.stdout;
      return wrapHelp(typeof text === 'string' ? text : text(context), stream);
    });
  }

  /** Omits Commander's list of surplus arguments, which may contain a password or a value. */
  override error(message: string, options?: ErrorOptions): never {
    const listsArguments = options?.code === 'commander.excessArguments';
    return super.error(
      listsArguments ? message.replace(/(?<=got \d+): .*/s, '.') : message,
      options,
    );
  }

  /** Passes the arguments after `--` as the option `program`, if the keys are selected before it. */
  allowProgram(): this {
    this.#takesProgram = true;
    return this;
  }

  /** Throws UsageError. */
  override parseOptions(typed: string[]): ParseOptionsResult {
    if (this.commands.length > 0) return super.parseOptions(typed);
    const given = this.#takesProgram ? this.#withoutProgram(typed) : typed;
    if (this.#takesKeys) this.#rejectTypographicDashes(given);
    const { rest: args, prefix: ownPrefix } = this.#withoutPrefixValue(given);
    const switches = this.#checkValues(args);
    const parsed = super.parseOptions(args.filter((_, i) => !switches.includes(i)));
    if (ownPrefix !== undefined) parsed.operands.push(ownPrefix);
    this.#addClusterOperand(parsed.operands);
    if (!this.#takesKeys || parsed.unknown.length > 0) return parsed;
    const keys = parsed.operands.slice(this.registeredArguments.length - 1);
    const { prefix, start, all } = this.opts<{ prefix?: unknown; start?: unknown; all?: true }>();
    if (switches.length === 0) {
      if (keys.length > 0) rejectAmbiguousPrefix(args);
      return parsed;
    }
    if (keys.length !== 1 || (prefix ?? start ?? all) !== undefined) {
      const hint = 'write --prefix PREFIX for each prefix';
      throw new UsageError(
        '--prefix has no value, and there is no single key that it applies to',
        hint,
      );
    }
    super.parseOptions([`${PREFIX}=${parsed.operands.pop()}`]);
    return parsed;
  }

  get #takesKeys(): boolean {
    return this.registeredArguments.at(-1)?.name() === 'keys';
  }

  #withoutProgram(args: string[]): string[] {
    const at = args.indexOf('--');
    const [own, program] = [args.slice(0, at), args.slice(at + 1)];
    if (at < 0 || program.length === 0 || !this.#selectsKeys(own)) return args;
    if (program[0] === '')
      throw new UsageError('the name of the program is empty', 'check for an unset variable');
    this.setOptionValue('program', program);
    return own;
  }

  #selectsKeys(args: readonly string[]): boolean {
    return args.some((arg, i) => {
      const before = this.#find(args[i - 1] ?? '');
      if (before?.required)
        return before.long === '--start' || (before.long === PREFIX && !OPTION.test(arg));
      return arg.startsWith('-') ? /^--(all$|start=|prefix=)/.test(arg) : !before?.optional;
    });
  }

  /** If --prefix is a switch for the last argument, a value that is given with it becomes that argument. */
  #withoutPrefixValue(args: string[]): { rest: string[]; prefix?: string } {
    const option = this.#find(PREFIX);
    const at = args.findIndex((arg) => arg === '--' || arg.split('=')[0] === PREFIX);
    const [arg = '--', next] = [args[at], args[at + 1]];
    if (option === undefined || option.required || arg === '--') return { rest: args };
    if (arg !== PREFIX) {
      rejectAmbiguousPrefix([arg]);
      return { rest: args.with(at, PREFIX), prefix: arg.slice(PREFIX.length + 1) };
    }
    // With a single argument, the value is already in its place.
    const isValue = this.registeredArguments.length > 1 && next?.startsWith('-') === false;
    return isValue ? { rest: args.toSpliced(at + 1, 1), prefix: next } : { rest: args };
  }

  /** Accepts --cluster in place of the argument of that name. */
  #addClusterOperand(operands: string[]): void {
    const at = this.registeredArguments.findIndex((argument) => argument.name() === 'cluster');
    const { cluster } = this.opts<{ cluster?: string }>();
    if (at >= 0 && cluster !== undefined) operands.splice(at, 0, cluster);
  }

  /** Editors and chat apps replace `--` with a long dash, which would turn a pasted --dry-run into a key. */
  #rejectTypographicDashes(args: readonly string[]): void {
    for (const arg of args) {
      if (arg === '--') return;
      const [typed, name] = /^[\u2010-\u2015\u2212]+-?([a-z-]+)(?==|$)/.exec(arg) ?? [];
      if (name === undefined || !this.#find(`--${name}`)) continue;
      throw new UsageError(`${typed} starts with a typographic dash`, `write --${name}`);
    }
  }

  /** Throws if an option is in place of a value. Returns the positions where --prefix is a switch, as in etcdctl. */
  #checkValues(args: readonly string[]): number[] {
    const switches: number[] = [];
    for (let i = 0; i < args.length && args[i] !== '--'; i++) {
      const [arg = '', next] = [args[i], args[i + 1]];
      if (this.#passesThrough && !arg.startsWith('-')) break;
      const option = this.#find(arg);
      if (!option?.required) continue;
      if (next !== undefined && this.#isValue(next, option)) i += 1;
      else if (arg === PREFIX && this.#takesKeys) switches.push(i);
      else if (next !== undefined) {
        // What follows the equals sign may be a password.
        const [name] = next.split('=');
        const hint = `add the value, or write ${option.long}=VALUE if it starts with a dash`;
        throw new UsageError(`${arg} needs a value, but is followed by ${name}`, hint);
      }
    }
    return switches;
  }

  /** Some values start with a dash, such as `-`, `-1` and generated passwords. */
  #isValue(arg: string, of: Option): boolean {
    if (arg === '--') return of.long === '--separator';
    const [name] = arg.split('=');
    const isMistyped = arg.startsWith('-') && this.#find(`-${name}`) !== undefined;
    return !OPTION.test(arg) && !isMistyped && !this.#find(arg.slice(0, 2))?.required;
  }

  #find(flag: string): Option | undefined {
    return this.options.find(({ long, short }) => flag === long || flag === short);
  }
}

/** Next to a key, etcdctl reads `--prefix=true` and `--prefix -wjson` as a switch. */
function rejectAmbiguousPrefix(args: readonly string[]): void {
  const isAmbiguous = (arg: string, i: number): boolean =>
    /^--prefix=(true|false)$/i.test(arg) || (arg === PREFIX && /^-./.test(args[i + 1] ?? ''));
  if (!args.some(isAmbiguous)) return;
  const hint = 'write --prefix PREFIX, or --prefix=PREFIX if it starts with a dash';
  throw new UsageError(
    'it is unclear whether --prefix applies to the key or has its own value',
    hint,
  );
}
