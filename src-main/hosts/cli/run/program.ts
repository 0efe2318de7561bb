/** Defines the flags of `raftdeck run` and `raftdeck fault`. */
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { DEFAULT_SLOW_MS, FAILURES, MAX_SLOW_MS, NODE_ACTIONS } from '#contract/raft/failures.ts';
import { MAX_NODES } from '#supervisor/limits.ts';
import type { Actions } from '../actions.ts';
import { addClusterOptions } from '../clusters/cluster-options.ts';
import { CONFIRM_HELP, DATA_DIR_HELP, durationMs, folder, integer, nonEmpty } from '../options.ts';

const RUN_HELP = `
The command finds the cluster in ETCDCTL_ENDPOINTS and ETCD_ENDPOINTS. It is started directly,
not by a shell. When it exits, the nodes are stopped and their data is deleted.

--env replaces those variables. A template may contain {endpoints}, {endpoint}, {addresses},
{host} and {port}, and with --tls {ca}, {cert} and {key}. A suite that passes --endpoints needs
--env, because etcdctl rejects that flag while ETCDCTL_ENDPOINTS is set.

With --client-host, ETCD_ADVERTISED_ENDPOINTS and {advertised} have the URLs for a container.

The exit code is that of the command, or 125 if the cluster cannot start, 126 if the command
cannot be executed, and 127 if it is not found.

Examples:
  raftdeck run -- npm test
  raftdeck run --nodes 3 --seed fixtures/keys.yaml -- go test ./...
  raftdeck run --seed backup.db -- etcdctl get --prefix /app/
  raftdeck run --port 2379 --env TEST_ETCD_URL --keep-on-failure -- pytest
  raftdeck run --tls --node-flag max-txn-ops=1000 --env 'ETCD={host}:{port}' -- cargo test`;

const FAULT_HELP = `
Failures:
  leader-dies       kill the leader; it restarts only if the others have no quorum
  lost-response     the next write is applied, but its call fails
  connections-cut   close every client connection
  lease-expires     expire leases now, even while they are kept alive
  watch-compacted   every open watch falls behind a compaction, which deletes the history
  slow              calls are applied, but their responses arrive late, until heal
  heal              start the stopped nodes and cancel pending faults

Only inside "raftdeck run":
  stop, kill, pause, isolate   do this to the node of --node, until heal
  happened                     fail unless every lost-response happens within four seconds

Examples:
  raftdeck fault leader-dies dev
  raftdeck fault lease-expires dev --prefix /locks/
  raftdeck fault slow dev --delay 3s
  raftdeck fault connections-cut up
  raftdeck run -- sh -c 'raftdeck fault lost-response && ./deploy.sh'`;

const ONLY_BUNDLED =
  'its faults and resets need the bundled node; use "raftdeck up" or "raftdeck clusters create" for another engine';

/** Names may be separated by commas. A template may contain them. */
function variables(entry: string, before: string[] = []): string[] {
  return [...before, ...(entry.includes('=') ? [entry] : nonEmpty(entry).split(','))];
}

function delay(text: string): number {
  const ms = durationMs(text);
  if (ms <= MAX_SLOW_MS) return ms;
  throw new InvalidArgumentError(`It must be at most ${MAX_SLOW_MS / 1_000}s.`);
}

export function addRun(program: Command, actions: Actions): void {
  const run = program
    .command('run')
    .description('run a command with a fresh temporary cluster')
    .usage('[options] -- <command> [arguments...]')
    .argument('<command>', 'the program to run', nonEmpty)
    .argument('[arguments...]', 'its arguments')
    .option('--nodes <n>', 'number of nodes (default: 1)', integer(1, MAX_NODES));
  const basePort = 'a test cluster chooses its own peer ports; use --port';
  addClusterOptions(run, { engine: ONLY_BUNDLED, databaseUrl: ONLY_BUNDLED, basePort })
    .option('--env <name[=template]>', 'pass the cluster in this variable; repeatable', variables)
    .option('--pause-lease-expiry', 'let programs keep their leases at breakpoints')
    .option('--keep-on-failure', 'keep the snapshot, logs and requests if the command fails')
    .option('--data-dir <dir>', 'data folder of the app that lists the cluster', folder)
    .passThroughOptions()
    .addHelpText('after', RUN_HELP)
    .action(actions.load(async () => (await import('./run.ts')).runCommand));
  const faults = [...FAILURES, ...NODE_ACTIONS, 'happened', 'heal'];
  program
    .command('fault')
    .description('trigger a failure that clients meet in production')
    .addArgument(new Argument('<failure>', 'see below').choices(faults))
    .argument('[cluster]', 'a local cluster, or "up" (default: that of "raftdeck run")')
    .option('--prefix <prefix>', 'affect only the writes or leases of these keys', nonEmpty)
    .option('--lease <id>', 'expire only this lease (hexadecimal)', nonEmpty)
    .option('--delay <duration>', `delay of slow (default: ${DEFAULT_SLOW_MS / 1_000}s)`, delay)
    .option('--node <name>', 'the node to act on: n1, n2 and so on, or leader', nonEmpty)
    .option('--user <name[:password]>', 'log in as this user, who needs the root role', nonEmpty)
    .option('--password <password>', 'visible in process lists, unlike ETCDCTL_PASSWORD', nonEmpty)
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .option('--confirm <name>', CONFIRM_HELP)
    .option('--json', 'print one line of JSON')
    .allowExcessArguments(false)
    .addHelpText('after', FAULT_HELP)
    .action(actions.load(async () => (await import('../clusters/fault.ts')).runFault));
}
