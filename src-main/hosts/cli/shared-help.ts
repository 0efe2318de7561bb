/** Moves what many commands share out of their help, into `raftdeck options`. */
import { Command, Help, type Option } from 'commander';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '#contract/keys/file-formats.ts';
import { addClusterOptions } from './clusters/cluster-options.ts';
import { addSettings } from './connections/program.ts';
import { decoding } from './keys/decode-options.ts';
import { addConnection } from './options.ts';

const WIDTH = 80;
const TOPIC = '"raftdeck options"';
const LISTS = { 'File formats': IMPORT_FORMATS, 'Text encodings': IMPORT_ENCODINGS };
const SELECTION = `
Without --cluster or --endpoints, a command uses the cluster in RAFTDECK_CLUSTER,
else the addresses in ETCDCTL_ENDPOINTS, else the only saved cluster.

For the second cluster of keys copy and keys diff, use --to-user, --to-password
(or RAFTDECK_TO_PASSWORD), --to-cacert, --to-cert, --to-key and
--to-insecure-skip-tls-verify.`;

/** Rarely used options of several commands. They leave the help of a command that has the `sign`, which stays. */
const GROUPS = [
  {
    title: 'Decoding:',
    add: decoding,
    sign: '--decode',
    flags: ['--reveal', '--show-managed-fields', '--encryption-config', '--proto', '--proto-type'],
  },
  {
    title: 'Creating a cluster:',
    add: addClusterOptions,
    sign: '--tls',
    flags: [
      '--quota-backend-bytes',
      '--auto-compaction-mode',
      '--auto-compaction-retention',
      '--seed-format',
      '--seed-encoding',
      '--base-port',
      '--timing',
      '--strict-capability',
      '--enable-v2',
    ],
  },
  {
    title: 'Saving a connection:',
    add: addSettings,
    sign: '--no-test',
    flags: [
      '--discovery-srv',
      '--kubeconfig',
      '--namespace',
      '--selector',
      '--server-name',
      '--metrics-endpoints',
      '--timeout',
      '--keepalive',
    ],
  },
];

export function addOptionsTopic(program: Command): void {
  const topic = program
    .command('options')
    .description('show the options, file formats and encodings that commands share');
  addConnection(topic)
    .addHelpText('after', () => [SELECTION, ...Object.entries(LISTS).map(listText)].join('\n\n'))
    .action(() => topic.outputHelp());
  for (const { title, add, flags } of GROUPS) {
    for (const option of optionsOf(add(new Command()), flags)) {
      topic.addOption(option.helpGroup(title));
    }
  }
}

function listText([title, names]: [string, readonly string[]]): string {
  return new Help().boxWrap(`${title}: ${names.join(', ')}`, WIDTH);
}

function optionsOf(command: Command, flags: readonly string[]): Option[] {
  return command.options.filter(({ long = '', hidden }) => flags.includes(long) && !hidden);
}

/**
 * Replaces the shared options of a command, and its lists of formats and encodings, with references to the topic.
 * `connection` has its connection options.
 */
export function referToTopic(command: Command, connection: readonly Option[]): void {
  const grouped = GROUPS.flatMap(({ sign, flags }) =>
    optionsOf(command, [sign]).length > 0 ? optionsOf(command, flags) : [],
  );
  const shared = [...connection, ...grouped];
  command.configureHelp({
    visibleOptions(shown) {
      const all: Option[] = Help.prototype.visibleOptions.call(this, shown);
      return all.filter((option) => !shared.includes(option));
    },
    optionDescription(option) {
      const isListed = Object.values(LISTS).some((list) => `${list}` === `${option.argChoices}`);
      return isListed
        ? `${option.description}; see ${command.name() === 'options' ? 'below' : TOPIC}`
        : Help.prototype.optionDescription.call(this, option);
    },
  });
  if (shared.length === 0) return;
  const names = [
    ...grouped.map(({ long }) => long),
    ...(connection.length > 0 ? ['--cluster and the other connection options'] : []),
  ];
  const reference = `For ${names.join(', ')}, see ${TOPIC}.`;
  command.addHelpText('after', () => `\n${new Help().boxWrap(reference, WIDTH)}`);
}
