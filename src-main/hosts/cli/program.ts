import { pathToFileURL } from 'node:url';
import { type Command, Option } from 'commander';
import { manualFile } from '#services/app/manual-file.ts';
import { DEFAULT_NODES, MAX_NODES } from '#supervisor/limits.ts';
import { Actions } from './actions.ts';
import { addBackup } from './backup/program.ts';
import { addClusterOptions } from './clusters/cluster-options.ts';
import { addClusters, addNodes } from './clusters/program.ts';
import { addConnections } from './connections/program.ts';
import { applyConventions } from './conventions.ts';
import { addDoctor } from './doctor/program.ts';
import { addKeys } from './keys/program.ts';
import { addMembers } from './members/program.ts';
import { DATA_DIR_HELP, folder, integer } from './options.ts';
import type { Output } from './output/output.ts';
import { addExec, addLeases, addRequests } from './program-cluster-tools.ts';
import { addCompletion } from './program-completion.ts';
import { addOpen, noSandboxOption } from './program-open.ts';
import { addRun } from './run/program.ts';
import { addOptionsTopic } from './shared-help.ts';
import { addStatus } from './status/program.ts';
import { addStorage } from './storage/program.ts';
import { StrictCommand } from './strict-command.ts';
import { usageError } from './usage-hints.ts';
import { packageVersion } from './version.ts';

const EXAMPLES = `
Examples:
  raftdeck                          open the app
  raftdeck serve --port 8123        serve the app to a browser, also without a display
  raftdeck up                       run a three-node cluster without the app
  raftdeck up --json                print its endpoints as JSON, for scripts
  raftdeck run -- npm test          run a command with a fresh temporary cluster
  raftdeck node --name n1           run one node with etcd's flags
  raftdeck clusters                 list the local clusters
  raftdeck status prod              show the health and the members of a cluster
  raftdeck keys list /app/          list keys in a local or remote cluster
  raftdeck connections add prod --endpoints 10.0.0.1:2379 --ssh bastion
  raftdeck exec --cluster prod -- etcdctl member list
  raftdeck doctor --cluster prod    find out what is wrong with a cluster
  raftdeck backup --to DIR          save a verified snapshot, for cron

Exit codes: 0 success, 1 failure, 2 invalid usage.`;

const APP_EXAMPLES = `
Opens the Electron window if Electron and a display are available, and otherwise a browser.
A download or start that makes no progress for 30 s fails; RAFTDECK_START_TIMEOUT sets the seconds.
The first run creates a local three-node cluster named "dev".

Examples:
  raftdeck
  raftdeck app --data-dir ~/raftdeck-test`;

const SERVE_EXAMPLES = `
Listens on 127.0.0.1 only and prints an address with a secret token.
Anyone who has the token has full control of the app.

Examples:
  raftdeck serve
  raftdeck serve --port 8123 --no-open      for use with: ssh -L 8123:127.0.0.1:8123 host`;

const UP_EXAMPLES = `
Node i (from 0) serves clients on port N+2i and its peers on N+2i+1 of 127.0.0.1. With --port, the
peers get other ports, and move if those are in use. The endpoints are printed once a leader is
elected. Ctrl-C stops all nodes and keeps their data, so the next run on the same data folder
restarts the same cluster. A second Ctrl-C kills the nodes.

In another terminal, "raftdeck fault" and "raftdeck clusters pause-leases" reach the cluster by the
name up, with the same --data-dir.

Examples:
  raftdeck up
  raftdeck up --nodes 5 --data-dir ./five --base-port 24000
  raftdeck up --engine etcd --throw-away
  raftdeck up --json | jq -r '.endpoints | join(",")'`;

/** Builds the command-line parser. Actions report their exit code through `report`. */
export function buildProgram(
  args: string[],
  output: Output,
  report: (exitCode: number) => void,
): Command {
  const program: Command = new StrictCommand('raftdeck')
    .description("Run local Raft clusters that serve etcd's v3 API, and inspect any etcd cluster.")
    .version(packageVersion(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show help')
    .helpCommand('help [command]', 'show help for a command')
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({
      writeOut: output.out,
      writeErr: output.err,
      outputError: (text, write) => write(usageError(text, args, helpFor(program, args))),
    })
    .addHelpText('after', () => `${EXAMPLES}\n\nManual: ${pathToFileURL(manualFile())}`);
  const definitions: Record<string, typeof addStatus> = {
    app: (...parts) => addApp(...parts, isNoCommand(args[0])),
    open: addOpen,
    serve: addServe,
    up: addUp,
    run: addRun,
    status: addStatus,
    clusters: (...parts) => addClusters(...parts, isNoCommand(args[1])),
    nodes: addNodes,
    connections: (...parts) => addConnections(...parts, isNoCommand(args[1])),
    keys: (...parts) => addKeys(...parts, args[0] === 'keys' ? args[1] : undefined),
    leases: addLeases,
    requests: addRequests,
    storage: addStorage,
    members: addMembers,
    exec: addExec,
    doctor: addDoctor,
    backup: addBackup,
    options: addOptionsTopic,
  };
  // A named command starts faster without the others. Help, completion and a misspelled name need all of them.
  const named = Object.entries(definitions).find(([name]) => name === args[0])?.[1];
  const actions = new Actions(output, report);
  for (const add of named ? [named] : [...Object.values(definitions), addCompletion]) {
    add(program, actions);
  }
  // `run` handles this command before the parser is built. It is listed here only for the help.
  program
    .command('node')
    .description("run one node in the foreground with etcd's flags (see raftdeck node --help)");
  applyConventions(program);
  return program;
}

/** The default command applies only if there is no command name, so that a misspelled command is an error. */
function isNoCommand(arg: string | undefined): boolean {
  return arg === undefined || arg.startsWith('-');
}

function addApp(program: Command, actions: Actions, isDefault: boolean): void {
  program
    .command('app', { isDefault })
    .description('open the app (default)')
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .addOption(noSandboxOption())
    .option('--download-electron', 'try again to download Electron after a failure')
    .allowExcessArguments(false)
    .addHelpText('after', APP_EXAMPLES)
    .action(actions.load(async () => (await import('./app.ts')).runApp));
}

function addServe(program: Command, actions: Actions): void {
  program
    .command('serve')
    .description('serve the app to a browser on this machine')
    .option(
      '--port <port>',
      'port to listen on (default: the previous port, or a free one)',
      integer(0, 65_535),
    )
    .option('--no-open', 'print the address without opening a browser')
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .allowExcessArguments(false)
    .addHelpText('after', SERVE_EXAMPLES)
    .action(actions.load(async () => (await import('./serve.ts')).runServe));
}

function addUp(program: Command, actions: Actions): void {
  const upDataDir = 'data folder (default: "up" inside the data folder of the app)';
  const command = program
    .command('up')
    .description('run a local cluster in the foreground, without the app')
    .option(
      '--nodes <n>',
      `number of nodes in a new cluster (default: ${DEFAULT_NODES})`,
      integer(1, MAX_NODES),
    )
    .option('--data-dir <dir>', upDataDir, folder)
    .addOption(
      new Option('--throw-away', 'delete the data when the cluster stops').conflicts([
        'dataDir',
        'databaseUrl',
      ]),
    )
    .option('--pause-lease-expiry', 'let programs keep their leases at breakpoints')
    .option('--json', 'print one line of JSON instead of a table')
    .allowExcessArguments(false)
    .addHelpText('after', UP_EXAMPLES);
  addClusterOptions(command);
  command.action(actions.load(async () => (await import('./clusters/up.ts')).runUp));
}

/** Returns the command that shows the help of the innermost command that the arguments name. */
function helpFor(command: Command, [name = '', ...rest]: readonly string[]): string {
  const below = command.commands.find((one) => [one.name(), ...one.aliases()].includes(name));
  return `${command.name()} ${below === undefined ? '--help' : helpFor(below, rest)}`;
}
