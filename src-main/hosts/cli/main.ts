import { CommanderError } from 'commander';
import { CodedError } from '#base/errors.ts';
import { supportNohup } from '#base/hang-up.ts';
import { restoreNodeVariables } from '../desktop/node-variables.ts';
import { requestsJson, withCommandFirst } from './conventions.ts';
import { escaped } from './output/escaped-output.ts';
import { LostOutputCheck } from './output/lost-output.ts';
import { markable } from './output/marked-output.ts';
import {
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  type Output,
  printError,
  processOutput,
  UsageError,
} from './output/output.ts';
import { buildProgram } from './program.ts';

/** A command that runs longer, such as a watch, may outlive an upgrade. */
const LOAD_ALL_AFTER_MS = 10_000;

/** Runs one command line, given without the program name. Resolves with the exit code and never throws. */
export async function run(given: string[], plain: Output = processOutput()): Promise<number> {
  restoreNodeVariables(process);
  const args = withCommandFirst(given);
  const check = new LostOutputCheck(escaped(plain, requestsJson(args)));
  return check.finish(await runCommand(args, check));
}

async function runCommand(args: string[], check: LostOutputCheck): Promise<number> {
  const { output } = check;
  try {
    // A node parses its own etcd-style flags, and starts without loading the rest of the command line.
    if (args[0] === 'node') {
      const { BUNDLED_NODE_ENTRY } = await import('#supervisor/launcher.ts');
      const { replaceWithNode } = await import('#supervisor/node-runtime.ts');
      replaceWithNode(BUNDLED_NODE_ENTRY, args.slice(1));
      const { runNode } = await import('#node/main.ts');
      process.exit(await runNode(args.slice(1)));
    }
    // These two pass every signal on to their program.
    if (args[0] !== 'run' && args[0] !== 'exec') supportNohup();
    using _loading = setTimeout(loadRest, LOAD_ALL_AFTER_MS).unref();
    let exitCode = EXIT_OK;
    const marked = markable(output);
    const program = buildProgram(args, marked.output, (code) => {
      exitCode = code;
    });
    program.hook('preAction', (_program, command) => check.starts(command));
    await program.parseAsync(args, { from: 'user' });
    return marked.exitCode(exitCode);
  } catch (error) {
    // Commander has already printed its message. It exits with 0 only for help and the version.
    if (error instanceof CommanderError) {
      if (error.exitCode === 0) return EXIT_OK;
      output.failed?.(new CodedError('Usage', error.message.replace(/^error: /, '')));
      return EXIT_USAGE;
    }
    printError(output, error);
    return error instanceof UsageError ? EXIT_USAGE : EXIT_FAILURE;
  }
}

function loadRest(): void {
  import('#base/load-all-code.ts').then(
    ({ loadAllCode }) => loadAllCode(),
    () => {},
  );
}
