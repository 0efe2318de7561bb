/** Follows a script's variables and wrapper commands to find what each etcd client in it would be given. */
import { type Dialect, POSIX, UNKNOWN } from './dialects.ts';
import { anyFlags, curlSettings, etcdctlSettings, parseOptions } from './options.ts';
import { environmentSource, isEmpty, programSource, type Source } from './settings.ts';
import { commandsOf } from './tokenizer.ts';

export type Variables = Map<string, string>;

/** These two limits stop a script that expands itself. */
const MAX_DEPTH = 8;
const MAX_VALUE_CHARS = 65_536;

const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=(.*)$/s;
const KEYWORD = /^(?:export|declare|typeset|local|readonly|ENV|then|do|else|try|\{)$/;
const KNOWN =
  /^(?:etcdctl[\d.v-]*|curl|kubectl|oc|docker|docker-compose|podman|nerdctl|crictl|ssh|(?:ba|da|a|z)?sh|echo|printf)$/;
const DOCKER_VALUES =
  /^(?!(?:[ditPTq]|rm|init|privileged|detach|interactive|tty|read-only|no-deps|no-TTY|quiet|publish-all|service-ports)$)/;

function programName(word: string): string {
  return word.replace(/^.*[\\/]|\.exe$/gi, '');
}

/** Collects the sources of a script, in order. */
export class ScriptReader {
  readonly sources: Source[] = [];
  /** The words of lines that are no known command, such as a sentence that mentions an address. */
  readonly prose: string[] = [];
  #depth = 0;

  read(text: string, dialect: Dialect, variables: Variables = new Map()): void {
    if (this.#depth >= MAX_DEPTH) return;
    this.#depth++;
    const lookup = (name: string): string => {
      const value = variables.get(name) ?? UNKNOWN;
      return value.length > MAX_VALUE_CHARS ? UNKNOWN : value;
    };
    let count = this.sources.length;
    let used = '';
    let [branches, isAfterTest] = [0, false];
    for (const words of commandsOf(text, dialect, lookup)) {
      const [first = ''] = words;
      if (first === 'if' || first === 'case') branches++;
      if (first === 'fi' || first === 'esac') branches--;
      const before = branches > 0 || isAfterTest ? new Map(variables) : null;
      this.#statement(words, variables);
      // Whether a conditional assignment takes effect is not known.
      for (const [name, value] of before === null ? [] : variables) {
        if (before?.get(name) !== value) variables.set(name, UNKNOWN);
      }
      isAfterTest = /^(?:\[\[?|test)$/.test(first);
      if (this.sources.length > count) used = JSON.stringify(environmentSource(variables));
      count = this.sources.length;
    }
    // Variables that were set after the last command describe a connection of their own.
    const rest = environmentSource(variables);
    if (JSON.stringify(rest) !== used) this.#add(rest);
    this.#depth--;
  }

  #statement(statement: readonly string[], variables: Variables): void {
    const start = statement.findIndex((word) => !KEYWORD.test(word));
    const words = start < 0 ? [] : statement.slice(start);
    const [first = '', ...args] = words;
    const [name = '', ...values] = args.filter((arg, index) => index > 0 || !arg.startsWith('-'));
    if (first === 'unset') for (const arg of args) variables.delete(arg);
    else if (first === 'read') for (const arg of args) variables.set(arg, UNKNOWN);
    else if (first === 'alias') this.read(name.replace(/^[^=]*=/, ''), POSIX, new Map(variables));
    else if (/^set(?:env|x)?$/.test(first) && values.length > 0)
      variables.set(name, values[0] ?? '');
    else if (
      /^(?:export|declare|typeset)$/.test(statement[0] ?? '') ||
      words.every((word) => ASSIGNMENT.test(word))
    ) {
      for (const word of words) assign(word, variables);
    } else this.command(words, variables);
  }

  /** Reads one command. Words before a known program are wrappers such as `sudo` or `env`, or their options. */
  command(words: readonly string[], inherited: ReadonlyMap<string, string>): void {
    const variables = new Map(inherited);
    const at = words.findIndex((word) => !/^-|=/.test(word) && KNOWN.test(programName(word)));
    const before = at < 0 ? words : words.slice(0, at);
    const hasAssignments = before.filter((word) => assign(word, variables)).length > 0;
    for (const [flag, name] of before.includes('env') ? anyFlags(before) : []) {
      if (flag === 'u' || flag === 'unset') variables.delete(name);
    }
    const [program, args] = [programName(words[at] ?? ''), words.slice(at + 1)];
    if (at < 0) this.#other(words, variables, hasAssignments);
    else if (program.startsWith('etcdctl')) this.#etcdctl(args, variables);
    else if (program === 'curl') this.#add({ kind: 'curl', settings: curlSettings(args) });
    else if (program === 'ssh') this.#ssh(args);
    else if (program.endsWith('sh')) this.#shell(args, variables);
    else if (program === 'kubectl' || program === 'oc') this.#kubectl(args);
    else if (program !== 'echo' && program !== 'printf') this.#docker(args, variables);
  }

  #etcdctl(args: readonly string[], variables: Variables): void {
    const { settings } = environmentSource(variables);
    const flags = etcdctlSettings(args);
    // etcdctl never reads ETCD_ROOT_PASSWORD, so that password is not one for a user named by a flag.
    const isRootPassword = settings.password === variables.get('ETCD_ROOT_PASSWORD');
    if (isRootPassword && (flags.user ?? 'root') !== 'root') delete settings.password;
    this.#add({ kind: 'client', settings: { ...settings, ...flags } });
  }

  /** Reads an unknown program, or flags that were copied without their program. */
  #other(words: readonly string[], variables: Variables, hasAssignments: boolean): void {
    // `su -c` and `watch` take a script as one argument.
    const script = words.find((word) => /(?:^|[\s/])etcdctl .*--/.test(word));
    if (script !== undefined) this.read(script, POSIX, variables);
    const flags = anyFlags(words);
    const own = programSource(flags);
    const isBare = /^-|:\d+\/?$/.test(words[0] ?? '');
    if (flags.some(([name]) => name === 'endpoints') || (isBare && isEmpty(own.settings))) {
      this.#etcdctl(words.slice(firstOwnArgument(words)), variables);
    } else if (hasAssignments || !isEmpty(own.settings)) {
      const inherited = environmentSource(variables);
      const { kind } = own.settings.addresses === undefined ? inherited : own;
      this.#add({ kind, settings: { ...inherited.settings, ...own.settings } });
    }
    if (isBare || flags.length === 0) this.prose.push(...words.filter((word) => !/^-/.test(word)));
  }

  #shell(args: readonly string[], variables: Variables): void {
    const at = args.findIndex((arg) => /^-[a-z]*c[a-z]*$/.test(arg));
    if (at >= 0) {
      this.read(args[at + 1] ?? '', POSIX, variables);
      return;
    }
    // An installer that is piped into a shell gets its flags as arguments, or in k3s's case from a variable.
    const installed = variables.get('INSTALL_K3S_EXEC')?.split(/\s+/) ?? [];
    this.#other(['installer', ...installed, ...args], variables, true);
  }

  /** All arguments before `--` belong to kubectl. */
  #kubectl(args: readonly string[]): void {
    const end = args.includes('--') ? args.indexOf('--') : args.length;
    const variables: Variables = new Map();
    for (const [name, value] of anyFlags(args.slice(0, end))) {
      if (name === 'env') assign(value, variables);
    }
    this.container(args.slice(end + 1), variables);
  }

  #docker(args: readonly string[], outer: Variables): void {
    const start = args.findIndex((arg) => /^(?:run|exec|create)$/.test(arg));
    if (start < 0) return;
    const { flags, operands } = parseOptions(args.slice(start + 1), DOCKER_VALUES, true);
    const variables: Variables = new Map();
    for (const [name, value] of flags) {
      if (name !== 'e' && name !== 'env') continue;
      if (!assign(value, variables)) variables.set(value, outer.get(value) ?? UNKNOWN);
    }
    const entrypoint = flags.filter(([name]) => name === 'entrypoint').map(([, value]) => value);
    this.container([...entrypoint, ...operands.slice(1)], variables, operands[0]);
  }

  /** Reads a container's command. If the command has no program, the image's name is used. */
  container(words: readonly string[], variables: Variables, image = 'image'): void {
    const [sources, prose] = [this.sources.length, this.prose.length];
    const program = programName(image).replace(/[:@].*/, '');
    this.command(words[0]?.startsWith('-') ? [program, ...words] : words, variables);
    this.prose.length = prose;
    if (this.sources.length === sources) this.#add(environmentSource(variables));
  }

  /** The addresses in a remote command are those that the SSH host sees, so the host is part of the connection. */
  #ssh(args: readonly string[]): void {
    const takesValue = /^[BbcDEeFIiJLlmOoPpQRSWw]$/;
    const before = parseOptions(args, takesValue, true);
    const after = parseOptions(before.operands.slice(1), takesValue, true);
    const flags = new Map([...before.flags, ...after.flags]);
    const host = (flags.has('l') ? `${flags.get('l')}@` : '') + before.operands[0];
    const sshHost = flags.has('p') ? `ssh://${host}:${flags.get('p')}` : host;
    const count = this.sources.length;
    this.read(after.operands.join(' '), POSIX);
    for (const { settings } of this.sources.slice(count)) {
      settings.sshHost = flags.has('J') || settings.sshHost !== undefined ? UNKNOWN : sshHost;
    }
  }

  #add(source: Source): void {
    if (!isEmpty(source.settings)) this.sources.push(source);
  }
}

/** Skips a wrapper and its options, whose `--user` is not etcd's. */
function firstOwnArgument(words: readonly string[]): number {
  const dashes = words.indexOf('--');
  if (dashes >= 0 && dashes < words.findIndex((word) => word.startsWith('--endpoints')))
    return dashes + 1;
  if (!/^(?:sudo|doas|runuser)$/.test(words[0] ?? '')) return 0;
  return words.length - parseOptions(words.slice(1), /^(?:[ug]|user|group)$/, true).operands.length;
}

/** Applies `NAME=value`. Returns false if the word is not an assignment. */
function assign(word: string, variables: Variables): boolean {
  const [, name, plus, value = ''] = ASSIGNMENT.exec(word) ?? [];
  if (name === undefined) return false;
  variables.set(name, plus ? (variables.get(name) ?? UNKNOWN) + value : value);
  return true;
}
