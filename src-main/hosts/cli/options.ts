/** Flags and value parsers that several commands share. */
import { resolve } from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';

export const DATA_DIR_HELP =
  "data folder (default: $RAFTDECK_DATA_DIR, else the system's application data folder)";
export const CONFIRM_HELP = 'name of the cluster, if it requires confirmation';

/** Rejects the empty string that a shell substitutes for an unset variable. */
export function nonEmpty(value: string): string {
  if (value === '') throw new InvalidArgumentError('It must not be empty.');
  return value;
}

export function folder(value: string): string {
  return resolve(nonEmpty(value));
}

/** Adds etcdctl's flags for the user and for TLS. */
export function addCredentials(command: Command): Command {
  return command
    .option('--user <name[:password]>', 'log in as this user', nonEmpty)
    .option('--password <password>', 'visible in process lists, unlike ETCDCTL_PASSWORD', nonEmpty)
    .option('--cacert <file>', 'CA certificate to verify the server with', nonEmpty)
    .option('--cert <file>', 'client certificate', nonEmpty)
    .option('--key <file>', 'key of the client certificate', nonEmpty)
    .option('--insecure-skip-tls-verify', "do not verify the server's certificate");
}

export function integer(min: number, max: number): (value: string) => number {
  return (value) => {
    const number = Number(value);
    if (!/^\d+$/.test(value) || number < min || number > max) {
      throw new InvalidArgumentError(`It must be an integer from ${min} to ${max}.`);
    }
    return number;
  };
}

export const TLS_HELP = 'enable TLS for clients and peers, with generated certificates';
