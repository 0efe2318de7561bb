/** The words after `raftdeck clusters` and `raftdeck nodes`. */
import { resolve } from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';
import { DEFAULT_NODES } from '../../supervisor/limits.ts';
import type {
  CommonOptions,
  CreateOptions,
  ListOptions,
  NodeVerb,
  RemoveOptions,
  SnapshotOptions,
  StartOptions,
} from './clusters.ts';
import { addCredentials, DATA_DIR_HELP, folder, integer, TLS_HELP } from './options.ts';
import type { Output } from './output.ts';
import type { SecureOptions } from './security.ts';

const CLUSTERS_HELP = `
Works on the clusters of the app. Where the app runs, it does the work and shows it; where it does
not, the nodes are left running, and the app takes them over when it is opened. Until then nobody
starts a crashed node again.

Examples:
  raftdeck clusters                              what there is
  raftdeck clusters create dev --nodes 3         make it and start it
  raftdeck clusters stop dev
  raftdeck clusters snapshot dev dev.db          a file that etcdutl can read as well
  raftdeck clusters restore dev.db copy          a new cluster with what is in it
  raftdeck clusters status dev --json | jq -r '.endpoints | join(",")'`;

const NODES_HELP = `
Examples:
  raftdeck nodes kill dev n1         kill -9: as if the machine had died
  raftdeck nodes start dev n1        and back
  raftdeck nodes pause dev n2        as on a machine that hangs`;

const CLUSTER_HELP = 'id or name of a local cluster';
const NODE_COUNTS = [1, 3, 5, 7];

const NODE_VERBS: Record<NodeVerb, string> = {
  start: 'start a node',
  stop: 'ask a node to stop, and wait until it has',
  restart: 'stop a node and start it again',
  kill: 'end a node at once; it stays down',
  pause: 'hold a node: it runs, but answers nobody',
  resume: 'let a paused node go on',
};

type Report = (exitCode: number) => void;

export function addClusters(
  program: Command,
  output: Output,
  report: Report,
  listsByDefault: boolean,
): void {
  const clusters = program
    .command('clusters')
    .description('list, make, start, stop and save the local clusters of the app')
    .addHelpText('after', CLUSTERS_HELP);
  const load = () => import('./clusters.ts');
  common(clusters.command('list', { isDefault: listsByDefault }))
    .description('the local clusters (default)')
    .option('--all', 'also list saved remote connections')
    .action(async (options: ListOptions) => {
      report(await (await load()).listClusters(options, output));
    });
  common(clusters.command('status'))
    .description('the nodes of a cluster')
    .argument('<cluster>', CLUSTER_HELP)
    .action(async (cluster: string, options: CommonOptions) => {
      report(await (await load()).showStatus(cluster, options, output));
    });
  common(clusters.command('start'))
    .description('start what does not run, and wait for a leader')
    .argument('<cluster>', CLUSTER_HELP)
    .option('--other-ports', 'give nodes free ports where another program has theirs')
    .action(async (cluster: string, options: StartOptions) => {
      report(await (await load()).startCluster(cluster, options, output));
    });
  common(clusters.command('stop'))
    .description('stop all nodes; their data stays')
    .argument('<cluster>', CLUSTER_HELP)
    .action(async (cluster: string, options: CommonOptions) => {
      report(await (await load()).stopCluster(cluster, options, output));
    });
  common(clusters.command('remove'))
    .description('take a cluster off the list and delete its data')
    .argument('<cluster>', CLUSTER_HELP)
    .option('--yes', 'do it; without this it is only said what would go')
    .option('--keep-data', 'leave the files of its nodes where they are')
    .action(async (cluster: string, options: RemoveOptions) => {
      report(await (await load()).removeCluster(cluster, options, output));
    });
  addMakers(clusters, output, report);
  addSecurity(clusters, output, report);
}

/** TLS and access control of a cluster that exists. */
function addSecurity(clusters: Command, output: Output, report: Report): void {
  const verbs = {
    secure: 'give a cluster TLS, and access control with the user root',
    unsecure: 'take TLS and access control away again',
  };
  for (const [verb, description] of Object.entries(verbs)) {
    common(clusters.command(verb))
      .description(description)
      .argument('<cluster>', CLUSTER_HELP)
      .option('--yes', 'do it; without this it is only said what would happen')
      .action(async (cluster: string, options: SecureOptions) => {
        const { setSecure } = await import('./security.ts');
        report(await setSecure(cluster, verb === 'secure', options, output));
      });
  }
}

/** What makes a cluster, and the file that one can be made from. */
function addMakers(clusters: Command, output: Output, report: Report): void {
  const load = () => import('./clusters.ts');
  maker(clusters.command('create'))
    .description('make a cluster and start it')
    .argument('<name>', 'what it is called')
    .action(async (name: string, options: CreateOptions) => {
      report(await (await load()).createCluster(name, options, output));
    });
  maker(clusters.command('restore'))
    .description('make a cluster from a snapshot and start it')
    .argument('<file>', 'a snapshot of etcd or of this app')
    .argument('<name>', 'what the new cluster is called')
    .action(async (file: string, name: string, options: CreateOptions) => {
      const restoreFrom = resolve(file);
      report(await (await load()).createCluster(name, { ...options, restoreFrom }, output));
    });
  addCredentials(common(clusters.command('snapshot')))
    .description('save what a cluster holds to a new file')
    .argument('<cluster>', CLUSTER_HELP)
    .argument('<file>', 'must not be there yet')
    .option('--node <name>', 'which member to ask (default: a follower)')
    .action(async (cluster: string, file: string, options: SnapshotOptions) => {
      report(await (await load()).saveSnapshot(cluster, file, options, output));
    });
}

export function addNodes(program: Command, output: Output, report: Report): void {
  const nodes = program
    .command('nodes')
    .description('start, stop, kill, pause and resume single nodes of a local cluster')
    .addHelpText('after', NODES_HELP);
  for (const [verb, description] of Object.entries(NODE_VERBS)) {
    common(nodes.command(verb))
      .description(description)
      .argument('<cluster>', CLUSTER_HELP)
      .argument('<node>', 'its name, e.g. n1')
      .action(async (cluster: string, node: string, options: CommonOptions) => {
        const { actOnNode } = await import('./clusters.ts');
        report(await actOnNode(verb as NodeVerb, cluster, node, options, output));
      });
  }
}

function common(command: Command): Command {
  return command
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .option('--confirm <name>', 'name of the cluster, where it is guarded')
    .option('--json', 'print one line of JSON instead of a table')
    .allowExcessArguments(false);
}

function maker(command: Command): Command {
  return common(command)
    .option('--nodes <n>', 'one of 1, 3, 5, 7', nodeCount, DEFAULT_NODES)
    .option('--base-port <port>', 'its first port (default: the first free ones)', basePort)
    .option('--tls', TLS_HELP)
    .option('--no-start', 'only make it');
}

const basePort = integer(1_024, 65_000);

function nodeCount(value: string): number {
  const count = Number(value);
  if (NODE_COUNTS.includes(count)) return count;
  throw new InvalidArgumentError(`It must be one of ${NODE_COUNTS.join(', ')}.`);
}
