/** Defines the flags that decode values. decode.ts implements them. */
import { type Command, Option } from 'commander';
import { nonEmpty } from '../options.ts';

export interface DecodeFlags {
  decode?: 'yaml' | 'json';
  reveal?: true;
  showManagedFields?: true;
  encryptionConfig?: string;
  proto?: string[];
  protoType?: string;
}

export function decoding(command: Command): Command {
  const decode = new Option('--decode <format>', 'decode Kubernetes objects and protobuf messages');
  command.addOption(decode.choices(['yaml', 'json']).conflicts('raw'));
  const refinements = [
    new Option('--reveal', 'decode, and show the data of Secrets and Helm releases'),
    new Option('--show-managed-fields', 'decode, and keep metadata.managedFields'),
    new Option(
      '--encryption-config <file>',
      "decrypt with the API server's EncryptionConfiguration",
    ).argParser(nonEmpty),
    new Option('--proto <file>', 'a .proto file or descriptor set; may be repeated').argParser(
      (file: string, before: string[] | undefined) => [...(before ?? []), nonEmpty(file)],
    ),
    new Option('--proto-type <name>', 'the message type in --proto, e.g. shop.v1.Order'),
  ];
  for (const option of refinements) command.addOption(option.implies({ decode: 'yaml' }));
  return command;
}
