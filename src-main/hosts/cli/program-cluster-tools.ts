/** Defines the flags of `raftdeck exec`, `raftdeck leases` and `raftdeck requests`. */
import type { Command } from 'commander';
import type { Actions } from './actions.ts';
import type { ExecFlags } from './exec.ts';
import type { LeasesFlags } from './leases.ts';
import {
  addConnection,
  addCredentials,
  addNaming,
  addProtections,
  DATA_DIR_HELP,
  ESCAPES_HELP,
  folder,
  integer,
  nonEmpty,
  severalNonEmpty,
} from './options.ts';

const EXEC_HELP = `
The program finds the cluster and the credentials in etcdctl's ETCDCTL_ variables. Behind a tunnel,
they name local ports and the temporary certificate that these require. Raftdeck cannot check its
requests, so a cluster that is read-only or requires confirmation needs --confirm. So does one that
has the same ID as a protected cluster, or that does not respond while a protected one is saved.

The exit code is that of the program, or 125 if the connection cannot be used, 126 if the program
cannot be executed, and 127 if it is not found.

Examples:
  raftdeck exec --cluster prod -- etcdctl member list
  raftdeck exec --cluster prod --node etcd-2 -- etcdctl endpoint status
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

A client is selected by its pid, or by words of its name or user agent. A tool that exits within a
moment has only its user agent, which is grpc-go for etcdctl.

Examples:
  raftdeck requests --cluster dev
  raftdeck requests --cluster dev --client worker --exclude-method LeaseKeepAlive --effects
  raftdeck requests --cluster dev --prefix /app/ --errors --json`;

export function addExec(program: Command, actions: Actions): void {
  const command = program
    .command('exec')
    .description('run a program, such as etcdctl, on a cluster or on one of its members')
    .usage('[options] -- <command> [arguments...]')
    .argument('<command>', 'the program to run', nonEmpty)
    .argument('[arguments...]', 'its arguments')
    .option('--node <member>', 'address only this member, by name or ID', nonEmpty);
  addProtections(addCredentials(addNaming(command)))
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .passThroughOptions()
    .addHelpText('after', EXEC_HELP)
    .action(async (name: string, args: string[], flags: ExecFlags) => {
      const { execCommand } = await import('./exec.ts');
      actions.report(await execCommand([name, ...args], flags, actions.output));
    });
}

export function addLeases(program: Command, actions: Actions): void {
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
      actions.report(await listLeases(flags, actions.output));
    });
}

export function addRequests(program: Command, actions: Actions): void {
  addConnection(program.command('requests'))
    .description("print the requests of a cluster's clients until Ctrl-C")
    .option('--prefix <prefix>', 'only requests for keys with this prefix')
    .option('--method <name>', 'only methods that start with this, such as txn or lease', nonEmpty)
    .option('--client <name>', 'only this client (repeatable)', severalNonEmpty)
    .option('--exclude-client <name>', 'omit this client (repeatable)', severalNonEmpty)
    .option('--exclude-method <name>', 'omit these methods (repeatable)', severalNonEmpty)
    .option('--errors', 'only errors, false comparisons and expired leases')
    .option(
      '--slower-than <ms>',
      'only requests that took at least this long',
      integer(0, 3_600_000),
    )
    .option('--own', "include Raftdeck's own requests")
    .option('--escapes', ESCAPES_HELP)
    .option('--effects', 'add what each request did, such as the branch of a transaction')
    .option('--json', 'print one line of JSON per request')
    .option('--messages', 'like --json, with the decoded request and response')
    .addHelpText('after', REQUESTS_HELP)
    .action(actions.load(async () => (await import('./requests.ts')).printRequests));
}
