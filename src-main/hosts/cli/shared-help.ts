/** Moves what many commands share out of their help, into `raftdeck options`. */
import { type Command, Help, type Option } from 'commander';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '#contract/keys/file-formats.ts';
import { addConnection } from './options.ts';

const TOPIC = '"raftdeck options"';
const LISTS = { 'File formats': IMPORT_FORMATS, 'Text encodings': IMPORT_ENCODINGS };
const SELECTION = `
Without --cluster or --endpoints, a command uses the cluster in RAFTDECK_CLUSTER,
else the addresses in ETCDCTL_ENDPOINTS, else the only saved cluster.

For the second cluster of keys copy and keys diff, use --to-user, --to-password
(or RAFTDECK_TO_PASSWORD), --to-cacert, --to-cert, --to-key and
--to-insecure-skip-tls-verify.`;

export function addOptionsTopic(program: Command): void {
  const topic = program
    .command('options')
    .description('show the connection options, file formats and encodings that commands share');
  addConnection(topic)
    .addHelpText('after', () => [SELECTION, ...Object.entries(LISTS).map(listText)].join('\n\n'))
    .action(() => topic.outputHelp());
}

function listText([title, names]: [string, readonly string[]]): string {
  return new Help().boxWrap(`${title}: ${names.join(', ')}`, 80);
}

/** Replaces the `shared` options of a command, and its lists of formats and encodings, with references to the topic. */
export function referToTopic(command: Command, shared: readonly Option[]): void {
  command.configureHelp({
    visibleOptions(shown) {
      const all: Option[] = Help.prototype.visibleOptions.call(this, shown);
      return all.filter((option) => !shared.includes(option));
    },
    optionDescription(option) {
      const isListed = Object.values(LISTS).some((list) => `${list}` === `${option.argChoices}`);
      return isListed
        ? `${option.description}; see ${TOPIC}`
        : Help.prototype.optionDescription.call(this, option);
    },
  });
  if (shared.length === 0) return;
  command.addHelpText('after', `\nFor --cluster and the other connection options, see ${TOPIC}.`);
}
