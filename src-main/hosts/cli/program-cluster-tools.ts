/** Defines the flags of `raftdeck exec`, `raftdeck leases` and `raftdeck storage`. */
import type { Command } from 'commander';
import type { ClusterFlags } from './keys/target/cluster.ts';
import type { LeasesFlags } from './leases.ts';
import {
  addConnection,
  addCredentials,
  addProtections,
  DATA_DIR_HELP,
  ESCAPES_HELP,
  folder,
  integer,
  nonEmpty,
} from './options.ts';
import type { Output } from './output/output.ts';
import type { ReclaimFlags } from './reclaim.ts';
import type { RequestsFlags } from './requests.ts';

const EXEC_HELP = `
The program finds the cluster and the credentials in etcdctl's ETCDCTL_ variables. Behind a tunnel,
they name local ports that exist until it exits. Raftdeck cannot check its requests, so a cluster
that is read-only or requires confirmation needs --confirm. So does a cluster that has the same ID
as a protected one, or that does not respond while a protected one is saved.

The exit code is that of the program, or 125 if the connection cannot be used, 126 if the program
cannot be executed, and 127 if it is not found.

Examples:
  raftdeck exec --cluster prod -- etcdctl member list
  raftdeck exec --cluster prod --confirm prod -- etcdctl user add app`;

const LEASES_HELP = `
Lists the leases, the first to expire first, with the locks and elections that they hold or wait for.

Examples:
  raftdeck leases --cluster prod
  raftdeck leases --prefix /locks/ --json`;

const REQUESTS_HELP = `
Prints one line per request that a client makes to any node, with the reason for a failure. It
works only with Raftdeck's nodes, which record for as long as the command runs. With authentication
it needs the root role. Passwords and tokens are never recorded, and secret values are masked.

Examples:
  raftdeck requests --cluster dev
  raftdeck requests --cluster dev --prefix /app/ --errors --json`;

const RECLAIM_HELP = `
Compaction deletes the history and cannot be undone. Members are defragmented one at a time, the
leader last, and only while the others are a working quorum.

Examples:
  raftdeck storage reclaim --cluster prod --dry-run
  raftdeck storage reclaim --cluster prod --keep-revisions 1000

Exit codes: 0 success, 1 failure, a skipped member or a database that is still full, 2 invalid usage.`;

type Report = (exitCode: number) => void;

export function addExec(program: Command, output: Output, report: Report): void {
  const command = program
    .command('exec')
    .description('run a program, such as etcdctl, through a saved connection')
    .usage('--cluster <cluster> [options] -- <command> [arguments...]')
    .argument('<command>', 'the program to run', nonEmpty)
    .argument('[arguments...]', 'its arguments')
    .requiredOption('--cluster <cluster>', 'id or name of a saved cluster', nonEmpty);
  addProtections(addCredentials(command))
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .passThroughOptions()
    .addHelpText('after', EXEC_HELP)
    .action(async (name: string, args: string[], flags: ClusterFlags) => {
      const { execCommand } = await import('./exec.ts');
      report(await execCommand([name, ...args], flags, output));
    });
}

export function addLeases(program: Command, output: Output, report: Report): void {
  const command = program.command('leases');
  addConnection(command)
    .description('list the leases of a cluster, and the locks that they hold')
    .option('--prefix <prefix>', 'only leases that have a key with this prefix')
    .option('--escapes', ESCAPES_HELP)
    .option('--json', 'print one line of JSON per lease')
    .usage('[list] [options]')
    .addArgument(command.createArgument('[list]', 'the default action').choices(['list']))
    .addHelpText('after', LEASES_HELP)
    .action(async (_: string | undefined, flags: LeasesFlags) => {
      const { listLeases } = await import('./leases.ts');
      report(await listLeases(flags, output));
    });
}

export function addRequests(program: Command, output: Output, report: Report): void {
  addConnection(program.command('requests'))
    .description("print the requests of a cluster's clients until Ctrl-C")
    .option('--prefix <prefix>', 'only requests for keys with this prefix')
    .option('--method <name>', 'only methods that start with this, such as txn or lease', nonEmpty)
    .option('--errors', 'only errors, false comparisons and expired leases')
    .option(
      '--slower-than <ms>',
      'only requests that took at least this long',
      integer(0, 3_600_000),
    )
    .option('--own', "include Raftdeck's own requests")
    .option('--escapes', ESCAPES_HELP)
    .option('--json', 'print one line of JSON per request')
    .option('--messages', 'like --json, with the decoded request and response')
    .addHelpText('after', REQUESTS_HELP)
    .action(async (flags: RequestsFlags) => {
      const { printRequests } = await import('./requests.ts');
      report(await printRequests(flags, output));
    });
}

export function addStorage(program: Command, output: Output, report: Report): void {
  const storage = program.command('storage').description('recover a full database');
  const revisions = integer(0, Number.MAX_SAFE_INTEGER);
  addConnection(storage.command('reclaim'))
    .description('compact the history, defragment each member, and disarm the NOSPACE alarm')
    .option('--keep-revisions <n>', 'keep the history of the last n revisions', revisions, 0)
    .option('--dry-run', 'show the steps, without writing')
    .option('--yes', 'do not prompt on a terminal')
    .option('--force', 'proceed without a spare member, or with an unchecked one')
    .option('--json', 'print the result as one line of JSON')
    .addHelpText('after', RECLAIM_HELP)
    .action(async (flags: ReclaimFlags) => {
      const { reclaimStorage } = await import('./reclaim.ts');
      report(await reclaimStorage(flags, output));
    });
}
