/** Defines the subcommands and flags of `raftdeck connections`. */
import { type Command, Option } from 'commander';
import type { Actions } from '../actions.ts';
import {
  addCredentials,
  addresses,
  CONFIRM_HELP,
  DATA_DIR_HELP,
  folder,
  integer,
  nonEmpty,
  severalNonEmpty,
} from '../options.ts';

const HELP = `
A password comes from --password-file, ETCDCTL_PASSWORD or a prompt, and the passphrase of a key from
RAFTDECK_KEY_PASSPHRASE. Without the desktop app, they are saved only if RAFTDECK_PASSPHRASE_FILE
names a file with the passphrase that encrypts them.

Examples:
  raftdeck connections add prod --endpoints https://10.0.0.1:2379 --cacert ca.crt --user root
  raftdeck connections add far --endpoints 127.0.0.1:2379 --ssh admin@etcd-1 --read-only
  raftdeck connections add apisix --kube-context staging --namespace apisix
  raftdeck connections edit far --no-read-only
  raftdeck connections export -o connections.json`;

const CLUSTER_HELP = 'id or name of a saved connection';

export function addConnections(program: Command, actions: Actions, listsByDefault: boolean): void {
  const connections = program
    .command('connections')
    .description('save, change, test and remove connections to remote clusters')
    .addHelpText('after', HELP);
  const load = () => import('./commands.ts');
  common(connections.command('list', { isDefault: listsByDefault }))
    .description('list the saved connections, without contacting them (default)')
    .action(actions.load(async () => (await load()).list));
  addEditors(connections, actions);
  common(connections.command('test'))
    .description('test each address of a connection; exit with 1 if one fails')
    .argument('<cluster>', CLUSTER_HELP)
    .action(actions.load(async () => (await load()).test));
  common(connections.command('remove'))
    .description('remove a connection with its secrets and undo data; the cluster is not changed')
    .argument('<cluster>', CLUSTER_HELP)
    .option('-y, --yes', 'confirm without a prompt')
    .option('--confirm <name>', CONFIRM_HELP)
    .action(actions.load(async () => (await load()).remove));
  common(connections.command('export'))
    .description('export all connections, without secrets')
    .option('-o, --output <file>', 'a new file (default: standard output)', nonEmpty)
    .action(actions.load(async () => (await load()).exportAll));
  common(connections.command('import'))
    .description('add the connections in an exported file')
    .argument('[file]', 'the file (default: standard input)', nonEmpty)
    .action(actions.load(async () => (await load()).importAll));
}

function addEditors(connections: Command, actions: Actions): void {
  const load = () => import('./save.ts');
  addSettings(connections.command('add'))
    .description('test a connection and save it')
    .argument('<name>', 'name of the connection', nonEmpty)
    .action(actions.load(async () => (await load()).add));
  addSettings(connections.command('edit'))
    .description('change the given settings of a connection, and keep the others')
    .argument('<cluster>', CLUSTER_HELP)
    .option('--name <name>', 'rename the connection', nonEmpty)
    .option('--no-read-only', 'allow changes again')
    .option('--no-require-confirmation', 'stop requiring the name; needs --confirm')
    .option('--no-insecure-skip-tls-verify', "verify the server's certificate again")
    .addOption(
      new Option('--unset <settings...>', 'remove these settings').choices([
        'user',
        'tls',
        'route',
        'metrics',
        'timeouts',
        'distinct-from',
      ]),
    )
    .option('--confirm <name>', CONFIRM_HELP)
    .action(actions.load(async () => (await load()).edit));
}

export function addSettings(command: Command): Command {
  const route = (flags: string, help: string, ...others: string[]) =>
    new Option(flags, help).argParser(nonEmpty).conflicts(others);
  command
    .option(
      '--endpoints <list>',
      'comma-separated addresses of etcd, ZooKeeper or Consul',
      nonEmpty,
    )
    .addOption(route('--discovery-srv <domain>', 'look up the addresses in DNS', 'endpoints'))
    .addOption(
      route('--ssh <host>', 'connect through user@host, or a host in ~/.ssh/config', 'proxy'),
    )
    .addOption(
      route('--proxy <url>', 'connect through an http:// or socks5:// proxy', 'kubeContext'),
    )
    .addOption(route('--kube-context <name>', 'connect to pods in this Kubernetes context', 'ssh'))
    .option('--kubeconfig <file>', 'default: $KUBECONFIG, else ~/.kube/config', folder)
    .option('-n, --namespace <name>', 'the namespace of the pods (default: search all)', nonEmpty)
    .option('-l, --selector <labels>', 'the labels of the pods (default: detected)', nonEmpty);
  addCredentials(command)
    .addOption(
      route('--password-file <file>', 'read the password from this file, or -', 'password'),
    )
    .option('--server-name <name>', "the name in the server's certificate", nonEmpty)
    .option('--metrics-endpoints <list>', 'addresses that serve /metrics instead', addresses)
    .option('--timeout <seconds>', 'the request timeout (default: 5)', integer(1, 120))
    .option('--keepalive <seconds>', 'the keepalive interval (default: 10)', integer(5, 3_600))
    .option('--read-only', 'reject every change to the cluster')
    .option('--require-confirmation', "require the cluster's name for destructive actions")
    .option(
      '--distinct-from <cluster>',
      'always ignore the protections of a different saved cluster that has the same ID',
      severalNonEmpty,
    )
    .option('--no-test', 'save without contacting the cluster');
  return common(command);
}

function common(command: Command): Command {
  return command
    .option('--json', 'print JSON lines')
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .allowExcessArguments(false);
}
