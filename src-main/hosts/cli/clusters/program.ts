/** Defines the subcommands and flags of `raftdeck clusters` and `raftdeck nodes`. */

import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { expandHome } from '#base/fs/home.ts';
import { DEFAULT_NODES } from '#supervisor/limits.ts';
import type { Actions } from '../actions.ts';
import {
  addCredentials,
  addTimeouts,
  CONFIRM_HELP,
  clientHostOption,
  DATA_DIR_HELP,
  folder,
  nonEmpty,
  severalNonEmpty,
} from '../options.ts';
import { entryOption } from '../program-open.ts';
import { addClusterOptions, changeableOptions, seedOptions } from './cluster-options.ts';
import type { CommonOptions, CreateOptions, NodeVerb } from './clusters.ts';
import type { SecureOptions } from './security.ts';

const CLUSTERS_HELP = `
These commands manage the same clusters as the app. If the app is open, it runs the command and
shows the result. Otherwise the nodes keep running in the background until the app adopts them,
and a crashed node is not restarted until then.

Examples:
  raftdeck clusters                              list the clusters
  raftdeck clusters create dev --nodes 3         create and start a cluster
  raftdeck clusters create shop --port 2379 --node-flag max-txn-ops=1000 --seed keys.yaml
  raftdeck clusters set shop --port 12379        change a setting and keep the data
  raftdeck clusters reset shop                   return to the seed
  raftdeck clusters stop dev
  raftdeck clusters start dev --client-host host.docker.internal
  raftdeck clusters snapshot dev dev.db          save a snapshot that etcdutl can also read
  raftdeck clusters restore dev.db copy          restore it as a new cluster
  raftdeck clusters status dev --json | jq -r '.endpoints | join(",")'`;

const NODES_HELP = `
Examples:
  raftdeck nodes kill dev n1         simulate a crash (kill -9)
  raftdeck nodes start dev n1        start the node again
  raftdeck nodes pause dev n2        simulate a machine that hangs`;

const CLUSTER_HELP = 'id or name of a local cluster';
const NODE_COUNTS = [1, 3, 5, 7];

const NODE_VERBS: Record<NodeVerb, string> = {
  start: 'start a node',
  stop: 'stop a node gracefully and wait until it exits',
  restart: 'stop a node and start it again',
  kill: 'kill a node immediately; it is not restarted',
  pause: 'freeze a node, so that it stops responding',
  resume: 'resume a paused node',
};

export function addClusters(program: Command, actions: Actions, listsByDefault: boolean): void {
  const clusters = program
    .command('clusters')
    .description('list, create, start, stop and back up local clusters')
    .addHelpText('after', CLUSTERS_HELP);
  const load = () => import('./clusters.ts');
  common(clusters.command('list', { isDefault: listsByDefault }))
    .description('list the local clusters and running test clusters (default)')
    .option('--all', 'also list saved remote connections')
    .action(actions.load(async () => (await load()).listClusters));
  addTimeouts(addCredentials(common(clusters.command('status'))))
    .description('show the nodes and the findings of a cluster')
    .argument('[cluster]', 'id or name of a local or remote cluster')
    .option('--endpoints <list>', 'comma-separated addresses of any etcd', nonEmpty)
    .action(
      actions.load(async () => (await import('../status/cluster-status.ts')).showClusterStatus),
    );
  common(clusters.command('start'))
    .description('start the stopped nodes and wait for a leader')
    .argument('<cluster>', CLUSTER_HELP)
    .option('--other-ports', 'move nodes to free ports if theirs are in use')
    .addOption(clientHostOption())
    .action(actions.load(async () => (await load()).startCluster));
  common(clusters.command('stop'))
    .description('stop all nodes and keep their data')
    .argument('<cluster>', CLUSTER_HELP)
    .action(actions.load(async () => (await load()).stopCluster));
  common(clusters.command('remove'))
    .description('remove a cluster and delete its data')
    .argument('<cluster>', CLUSTER_HELP)
    .option('-y, --yes', 'confirm without a prompt')
    .option('--keep-data', 'keep the data files of the nodes')
    .action(actions.load(async () => (await load()).removeCluster));
  common(clusters.command('recover'))
    .description('keep one node after a permanent loss of the quorum')
    .argument('<cluster>', CLUSTER_HELP)
    .option('--node <name>', 'the node to keep (default: the running node with the newest data)')
    .option('-y, --yes', 'confirm without a prompt')
    .action(actions.load(async () => (await import('../backup/recover.ts')).recoverCluster));
  addMakers(clusters, actions);
  addSetup(clusters, actions);
  addSecurity(clusters, actions);
  addLeasePause(clusters, actions);
}

/** Adds the commands that change the settings and replace the data of an existing cluster. */
function addSetup(clusters: Command, actions: Actions): void {
  const set = common(clusters.command('set'))
    .description('show or change the port, quota and flags; the nodes restart and keep their data')
    .argument('<cluster>', CLUSTER_HELP);
  for (const option of changeableOptions()) set.addOption(option);
  set
    .option('--remove-flag <name>', 'stop passing this flag; repeatable', severalNonEmpty)
    .action(actions.load(async () => (await import('./setup.ts')).setCluster));
  const reset = common(clusters.command('reset'))
    .description("replace all data with the cluster's seed, another file or nothing")
    .argument('<cluster>', CLUSTER_HELP);
  for (const option of [...seedOptions(), entryOption()]) reset.addOption(option);
  reset
    .addOption(new Option('--empty', "do not load the cluster's seed").conflicts('seed'))
    .addOption(new Option('--raise-revision', 'the default').hideHelp())
    .option(
      '--no-raise-revision',
      "keep a snapshot's revision and history; running watchers then miss changes",
    )
    .option('-y, --yes', 'confirm without a prompt')
    .action(actions.load(async () => (await import('./setup.ts')).resetCluster));
}

function addLeasePause(clusters: Command, actions: Actions): void {
  const verbs = {
    'pause-leases': 'let programs keep their leases at breakpoints',
    'resume-leases': 'let leases expire again, each after its full TTL',
  };
  for (const [verb, description] of Object.entries(verbs)) {
    common(clusters.command(verb))
      .description(description)
      .argument('<cluster>', `${CLUSTER_HELP}, or "up" for that of raftdeck up`)
      .action(async (cluster: string, options: CommonOptions) => {
        const { pauseLeases } = await import('./pause-leases.ts');
        actions.report(
          await pauseLeases(cluster, verb === 'pause-leases', options, actions.output),
        );
      });
  }
}

/** Adds the commands that enable and disable TLS and authentication on an existing cluster. */
function addSecurity(clusters: Command, actions: Actions): void {
  const verbs = {
    secure: 'enable TLS, and authentication with the user root',
    unsecure: 'disable TLS and authentication',
  };
  for (const [verb, description] of Object.entries(verbs)) {
    common(clusters.command(verb))
      .description(description)
      .argument('<cluster>', CLUSTER_HELP)
      .option('-y, --yes', 'confirm; without it, only show what would happen')
      .action(async (cluster: string, options: SecureOptions) => {
        const { setSecure } = await import('./security.ts');
        actions.report(await setSecure(cluster, verb === 'secure', options, actions.output));
      });
  }
}

/** Adds the commands that create a cluster and save a snapshot. */
function addMakers(clusters: Command, actions: Actions): void {
  const load = () => import('./clusters.ts');
  addClusterOptions(maker(clusters.command('create')))
    .description('create a cluster and start it')
    .argument('<name>', 'name of the cluster')
    .action(actions.load(async () => (await load()).createCluster));
  const seed = 'the snapshot is the seed of the new cluster; add other keys with "keys import"';
  const databaseUrl = 'a snapshot cannot be restored into a database; use "keys copy"';
  const rejected = { seed, seedFormat: seed, seedEncoding: seed, databaseUrl };
  addClusterOptions(maker(clusters.command('restore')), rejected)
    .description('create a cluster from a snapshot and start it')
    .argument('<file>', 'a snapshot from etcd or Raftdeck, also in a .gz, .zip or .tar.gz file')
    .argument('<name>', 'name of the new cluster')
    .addOption(entryOption())
    .action(async (file: string, name: string, options: CreateOptions) => {
      const restoreFrom = resolve(expandHome(file));
      actions.report(
        await (await load()).createCluster(name, { ...options, restoreFrom }, actions.output),
      );
    });
  addCredentials(common(clusters.command('snapshot')))
    .description('save a snapshot of a cluster to a new file')
    .argument('<cluster>', CLUSTER_HELP)
    .argument('<file>', 'the file to create; it must not exist')
    .option('--node <name>', 'member to take the snapshot from (default: a follower)')
    .action(actions.load(async () => (await load()).saveSnapshot));
}

export function addNodes(program: Command, actions: Actions): void {
  const nodes = program
    .command('nodes')
    .description('start, stop, kill, pause and resume individual nodes of a local cluster')
    .addHelpText('after', NODES_HELP);
  for (const [verb, description] of Object.entries(NODE_VERBS)) {
    common(nodes.command(verb))
      .description(description)
      .argument('<cluster>', CLUSTER_HELP)
      .argument('<node>', 'name of the node, e.g. n1')
      .action(async (cluster: string, node: string, options: CommonOptions) => {
        const { actOnNode } = await import('./clusters.ts');
        actions.report(await actOnNode(verb as NodeVerb, cluster, node, options, actions.output));
      });
  }
}

function common(command: Command): Command {
  return command
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .option('--confirm <name>', CONFIRM_HELP)
    .option('--json', 'print one line of JSON instead of a table')
    .allowExcessArguments(false);
}

function maker(command: Command): Command {
  return common(command)
    .option('--nodes <n>', 'number of nodes: 1, 3, 5 or 7', nodeCount, DEFAULT_NODES)
    .option('--no-start', 'create the cluster without starting it');
}

function nodeCount(value: string): number {
  const count = Number(value);
  if (NODE_COUNTS.includes(count)) return count;
  throw new InvalidArgumentError(`It must be one of ${NODE_COUNTS.join(', ')}.`);
}
