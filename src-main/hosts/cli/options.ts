/** Flags and value parsers that several commands share. */

import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '#base/duration.ts';
import { expandHome } from '#base/fs/home.ts';
import { readAddress } from '#contract/clusters/address.ts';

export const DATA_DIR_HELP =
  "data folder (default: $RAFTDECK_DATA_DIR, else the system's application data folder)";
export const CONFIRM_HELP = 'name of the cluster, if it requires confirmation';
export const ESCAPES_HELP = 'read and print keys and values with \\n, \\t, \\\\ and \\xNN escapes';
const MAX_DURATION_MS = 2 ** 31 - 1;

/** Rejects the empty string that a shell substitutes for an unset variable. */
export function nonEmpty(value: string): string {
  if (value === '') throw new InvalidArgumentError('It must not be empty.');
  return value;
}

export function folder(value: string): string {
  return resolve(expandHome(nonEmpty(value)));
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

/** Adds the flags that name a cluster. */
export function addNaming(command: Command): Command {
  const endpoints = new Option('--endpoints <list>', 'comma-separated addresses of any etcd');
  return command
    .option('--cluster <cluster>', 'id or name of a saved cluster', nonEmpty)
    .addOption(endpoints.argParser(nonEmpty).conflicts('cluster'));
}

/** Adds the flags that select a cluster and log in to it. */
export function addSelection(command: Command): Command {
  return addTimeouts(addCredentials(addNaming(command)))
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .allowExcessArguments(false);
}

/** Also adds the flags that satisfy the cluster's protections. */
export function addConnection(command: Command): Command {
  return addProtections(addSelection(command));
}

/** Adds the flags that satisfy the cluster's protections. */
export function addProtections(command: Command): Command {
  return command
    .option('--confirm <name>', CONFIRM_HELP)
    .option(
      '--distinct-from <cluster>',
      'ignore the protections of a different saved cluster that has the same ID',
      severalNonEmpty,
    );
}

export function severalNonEmpty(value: string, before: string[] = []): string[] {
  return [...before, nonEmpty(value)];
}

/** Adds etcdctl's timeouts. */
export function addTimeouts(command: Command): Command {
  const help = 'fail if the command takes longer, as in 5s or 1m30s';
  return command
    .option('--command-timeout <duration>', help, durationMs)
    .option(
      '--dial-timeout <duration>',
      'wait this long for a server that is starting',
      durationMs,
    );
}

/** Parses a positive Go duration into whole milliseconds. */
export function durationMs(text: string): number {
  const ms = parseDurationMs(text);
  if (ms !== null && ms > 0) return Math.min(Math.ceil(ms), MAX_DURATION_MS);
  throw new InvalidArgumentError('It must be a duration such as 500ms, 5s or 1m30s.');
}

export function addresses(value: string): string[] {
  const list = value.split(',').map((text) => text.trim());
  if (list.every((text) => readAddress(text) !== null)) return list;
  throw new InvalidArgumentError('It must be a list such as http://10.0.0.1:2381,10.0.0.2:2381.');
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

export function clientHostOption(): Option {
  const help =
    'also serve containers at this address, name or NAME=ADDRESS, and advertise it (default: 127.0.0.1)';
  return new Option('--client-host <host>', help).argParser(nonEmpty);
}
