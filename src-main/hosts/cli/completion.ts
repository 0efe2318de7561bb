/** Finds the completions of a partly typed command line, from the command definitions and the saved clusters. */
import { type Argument, type Command, Help, type Option } from 'commander';
import { expandHome } from '#base/fs/home.ts';
import { hasHidden } from '#common/escapes.ts';
import { ALL_PROFILE_FILES, readProfiles } from '#services/clusters/connections/profiles.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { readClusters } from '#supervisor/registry.ts';

const CLUSTER_VALUES = ['cluster', 'to-cluster', 'confirm', 'distinct-from'];

interface Position {
  command: Command;
  operands: string[];
  /** The option whose value comes next. */
  option: Option | undefined;
  dataDir: string | undefined;
}

/** Normalizes the last word. fish passes it as it was typed, and PowerShell passes a space for an empty one. */
export function plainWords(words: readonly string[]): string[] {
  const last = (words.at(-1) ?? '').replace(/^ $|^["']|\\(?=.)/g, '');
  return [...words.slice(0, -1), last];
}

/** The last word is the one being typed. */
export async function candidatesFor(program: Command, words: readonly string[]): Promise<string[]> {
  const last = words.at(-1) ?? '';
  const [, flag] = /^(--[\w-]+)=/.exec(last) ?? [];
  const before = [
    ...words.slice(0, -1).flatMap(withoutEquals),
    ...(flag === undefined ? [] : [flag]),
  ];
  const values = before.includes('--') ? [] : await valuesAt(positionAfter(program, before), last);
  const all = values.map((value) => (flag === undefined ? value : `${flag}=${value}`));
  return [...new Set(all)].filter((one) => one.startsWith(last) && !hasHidden(one));
}

function withoutEquals(word: string): string[] {
  return /^(--[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? [word];
}

function positionAfter(program: Command, words: readonly string[]): Position {
  const position: Position = {
    command: program,
    operands: [],
    option: undefined,
    dataDir: undefined,
  };
  for (const word of words) {
    const { command, option } = position;
    position.option = undefined;
    if (option?.long === '--data-dir') position.dataDir = expandHome(word);
    if (option !== undefined) continue;
    const below = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (below !== undefined) position.command = below;
    else if (word.startsWith('-')) position.option = optionNamed(command, word);
    else position.operands.push(word);
  }
  return position;
}

/** Returns an option that takes a value. It may belong to a subcommand, because flags can stand before its name. */
function optionNamed(command: Command, flag: string): Option | undefined {
  const own = command.options.find(({ long, short }) => flag === long || flag === short);
  if (own !== undefined) return own.required ? own : undefined;
  return command.commands.map((below) => optionNamed(below, flag)).find(Boolean);
}

async function valuesAt(position: Position, last: string): Promise<readonly string[]> {
  const { command, operands, option } = position;
  if (option !== undefined) return valuesOf(option, position);
  // A command's own help leaves out the shared options.
  const help = new Help();
  if (last.startsWith('-')) return help.visibleOptions(command).flatMap(({ long }) => long ?? []);
  if (command.commands.length > 0) return help.visibleCommands(command).map((one) => one.name());
  const argument = command.registeredArguments[operands.length];
  return argument === undefined ? [] : valuesOf(argument, position);
}

/** Reads the files without their lock, so that it never waits for an app. */
async function valuesOf(slot: Option | Argument, position: Position): Promise<readonly string[]> {
  const name = slot.name();
  if (name !== 'node' && !CLUSTER_VALUES.includes(name)) return slot.argChoices ?? [];
  const { command, operands, dataDir = defaultDataDir() } = position;
  const { clusters } = await readClusters(dataDir);
  if (name === 'node') {
    const cluster = clusters.find((one) => one.name === operands[0] || one.id === operands[0]);
    return cluster?.nodes.map((node) => node.name) ?? [];
  }
  const group = command.parent?.parent ? command.parent.name() : command.name();
  const isLocalOnly = ['clusters', 'nodes', 'fault'].includes(group) && command.name() !== 'status';
  const remote = isLocalOnly ? [] : ((await readProfiles(dataDir, ALL_PROFILE_FILES)) ?? []);
  const isRemoteOnly = group === 'connections' && name !== 'distinct-from';
  return [...(isRemoteOnly ? [] : clusters), ...remote].map((one) => one.name);
}
