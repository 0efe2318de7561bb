/** Lists the commands of the command line, for tests that must cover all of them. */
import type { Command } from 'commander';
import { buildProgram } from '#hosts/cli/program.ts';

export interface NamedCommand {
  /** The words after `raftdeck`, such as `keys put`. The program itself has none. */
  line: string;
  command: Command;
}

/** Returns the program, its groups of commands, and their subcommands. */
export function allCommands(): NamedCommand[] {
  const silent = { out() {}, err() {}, write: async () => true };
  return withSubcommands(
    buildProgram([], silent, () => {}),
    [],
  );
}

function withSubcommands(command: Command, words: string[]): NamedCommand[] {
  const below = command.commands.flatMap((one) => withSubcommands(one, [...words, one.name()]));
  return [{ line: words.join(' '), command }, ...below];
}
