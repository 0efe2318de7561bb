/** The options of a cluster, which `clusters create`, `clusters restore`, `up` and `run` share. */
import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { expandHome } from '#base/fs/home.ts';
import { flagName, mapPaths, normalizeFlag } from '#common/clusters/node-flags.ts';
import type { TimingPreset } from '#contract/clusters/local.ts';
import type { SeedFile } from '#contract/clusters/setup.ts';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '#contract/keys/file-formats.ts';
import type { Engine } from '#supervisor/definition.ts';
import { supervisorError } from '#supervisor/errors.ts';
import { clientHostOption, integer, nonEmpty } from '../options.ts';
import { type Output, UsageError } from '../output/output.ts';

/** The options that `clusters set` can change later. */
export interface ChangeableFlags {
  port?: number;
  quotaBackendBytes?: number;
  autoCompactionMode?: 'periodic' | 'revision';
  autoCompactionRetention?: string;
  nodeFlag?: string[];
}

export interface SeedFlags {
  seed?: string;
  seedFormat?: NonNullable<SeedFile['format']>;
  seedEncoding?: NonNullable<SeedFile['encoding']>;
}

export interface ClusterFlags extends ChangeableFlags, SeedFlags {
  basePort?: number;
  engine?: string;
  databaseUrl?: string;
  timing?: TimingPreset;
  strictCapability?: true;
  enableV2?: true;
  tls?: true;
  clientHost?: string;
}

export function changeableOptions(): Option[] {
  return [
    new Option(
      '--port <port>',
      'client port of the first node; each further node adds 2',
    ).argParser(integer(0, 65_535)),
    new Option(
      '--quota-backend-bytes <n>',
      'database size above which writes fail (default: 2 GiB, or more for a large snapshot)',
    ).argParser(bytes),
    new Option('--auto-compaction-mode <mode>', 'how to compact the history automatically').choices(
      ['periodic', 'revision'],
    ),
    new Option(
      '--auto-compaction-retention <n>',
      'history to keep: a duration such as 1h, or a number of revisions',
    ),
    new Option(
      '--node-flag <name[=value]>',
      'pass an etcd flag to every node; repeatable',
    ).argParser((flag, before: string[] = []) => [...before, normalizeFlag(nonEmpty(flag))]),
  ];
}

export function seedOptions(): Option[] {
  return [
    new Option('--seed <file>', 'a snapshot, or any file that "keys import" reads').argParser(
      nonEmpty,
    ),
    new Option('--seed-format <name>', 'format of the seed (default: detected)').choices(
      IMPORT_FORMATS,
    ),
    new Option('--seed-encoding <name>', 'its text encoding (default: utf-8)').choices(
      IMPORT_ENCODINGS,
    ),
  ];
}

function fixedOptions(): Option[] {
  return [
    new Option(
      '--base-port <port>',
      'like --port, with the peer ports in between (default: the first free range)',
    )
      .argParser(integer(1, 65_535))
      .conflicts('port'),
    new Option('--engine <engine>', '"bundled", "etcd" (from PATH), or the path of an etcd binary'),
    new Option(
      '--database-url <url>',
      'store the keys in this PostgreSQL database; the password may be in PGPASSWORD',
    ).conflicts('engine'),
    new Option(
      '--timing <preset>',
      'election timeout: local is 0.6-1.2 s, etcd 1-2 s, paper 150-300 ms',
    ).choices(['local', 'etcd', 'paper'] satisfies TimingPreset[]),
    new Option('--tls', 'enable TLS, with generated certificates'),
    clientHostOption(),
    new Option(
      '--strict-capability',
      'bundled nodes serve requests only after every member has joined',
    ),
    new Option('--enable-v2', 'also serve the etcd v2 API under /v2/'),
  ];
}

/** `rejected` has the reason for each option that cannot apply to this command. The help omits those. */
export function addClusterOptions(
  command: Command,
  rejected: Partial<Record<keyof ClusterFlags, string>> = {},
): Command {
  for (const option of [...changeableOptions(), ...seedOptions(), ...fixedOptions()]) {
    const reason = rejected[option.attributeName() as keyof ClusterFlags];
    command.addOption(option.hideHelp(reason !== undefined));
    if (reason === undefined) continue;
    command.on(`option:${option.name()}`, (value) => {
      // Every command can run the default engine.
      if (option.name() === 'engine' && value === 'bundled') return;
      throw new UsageError(`${option.long} does not apply to ${command.name()}`, reason);
    });
  }
  return command;
}

/** Returns --node-flag, together with the options that are flags of etcd. */
export function nodeFlagsOf(options: ChangeableFlags): string[] {
  const values = {
    'quota-backend-bytes': options.quotaBackendBytes,
    'auto-compaction-mode': options.autoCompactionMode,
    'auto-compaction-retention': options.autoCompactionRetention,
  };
  const given = Object.entries(values).filter(([, value]) => value !== undefined);
  return [...(options.nodeFlag ?? []), ...given.map(([name, value]) => `--${name}=${value}`)];
}

/** Returns the same flags with absolute paths, for a cluster that may later start in another folder. */
export function savedFlagsOf(options: ChangeableFlags): string[] {
  return nodeFlagsOf(options).map((flag) => mapPaths(flag, (path) => resolve(expandHome(path))));
}

/** Throws UsageError. */
export function seedOf({
  seed,
  seedFormat: format,
  seedEncoding: encoding,
}: SeedFlags): SeedFile | undefined {
  if (seed !== undefined) return { path: resolve(expandHome(seed)), format, encoding };
  if ((format ?? encoding) === undefined) return undefined;
  throw new UsageError('--seed-format and --seed-encoding describe a seed', 'add --seed FILE');
}

/** Nodes do not inherit etcd's variables, which a Compose file often sets. Their values may be secret, and are not printed. */
export async function noteIgnoredVariables(
  flags: readonly string[],
  output: Output,
): Promise<void> {
  const variables = Object.keys(process.env).filter((name) => name.startsWith('ETCD_'));
  if (variables.length === 0) return;
  const { flagOfVariable } = await import('#node/config/variables.ts');
  const given = flags.map(flagName);
  const ignored = variables.filter((name) => {
    const flag = flagOfVariable(name);
    return flag !== undefined && !given.includes(flag);
  });
  if (ignored.length === 0) return;
  output.err(
    `Note: the nodes ignore ${ignored.sort().join(', ')}. Pass etcd's flags with --node-flag, as in --node-flag max-txn-ops=1000.\n`,
  );
}

export function warnOfIgnoredFlags(
  ignored: Record<string, string> | undefined,
  output: Output,
): void {
  const entries = Object.entries(ignored ?? {});
  for (const reason of new Set(entries.map(([, why]) => why))) {
    const flags = entries.filter(([, why]) => why === reason).map(([flag]) => flag);
    const verb = flags.length === 1 ? 'has' : 'have';
    output.err(`Warning: ${flags.join(', ')} ${verb} no effect: ${reason}\n`);
  }
}

/** The URL of a database still has its password. Throws EngineUnusable. */
export async function engineOf({
  engine: text,
  databaseUrl,
}: ClusterFlags): Promise<Engine | undefined> {
  if (databaseUrl !== undefined) return { kind: 'database', url: databaseUrl };
  if (text === undefined) return undefined;
  if (text === 'bundled') return { kind: 'bundled' };
  const { findEtcd, inspectEtcd } = await import('#supervisor/etcd-binary.ts');
  const path = text === 'etcd' ? await findEtcd() : resolve(text);
  if (path === null) {
    throw supervisorError('EngineUnusable', 'there is no etcd on PATH', {
      hint: 'install it, or give the path of the binary',
    });
  }
  await inspectEtcd(path);
  return { kind: 'binary', path };
}

function bytes(value: string): number {
  const number = Number(value);
  if (/^[1-9]\d*$/.test(value) && Number.isSafeInteger(number)) return number;
  throw new InvalidArgumentError('It must be a number of bytes.');
}
