/**
 * Implements `raftdeck keys copy` between clusters or from an earlier revision. The keys are staged in the target's app
 * as an import, so nothing is written before the source has been read completely.
 */

import { startsWith } from '../../../base/bytes.ts';
import { CodedError } from '../../../base/errors.ts';
import { PRODUCT_NAMES } from '../../../contract/clusters/store-address.ts';
import type { BulkScope } from '../../../contract/keys/bulk.ts';
import { type ImportCheck, MAX_IMPORT_CHUNK_BYTES } from '../../../contract/keys/transfer.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../output.ts';
import type { Target } from './cluster.ts';
import { obstaclesJson, reportObstacles } from './obstacles.ts';
import { countKeys, runOperation, StatusLine } from './operation.ts';
import { jsonLine, noSuchKey } from './read.ts';
import { formatBytes, type Spelling } from './spelling.ts';
import { readRows, type SecondClusterFlags, withBothClusters } from './two-clusters.ts';

/** The number of keys that a dry run lists. */
const MAX_SHOWN = 8;

export interface CopyAcrossFlags extends SecondClusterFlags, Spelling {
  rev?: number;
  skipLeased?: true;
  includeEphemeral?: true;
  overwrite?: true;
  dryRun?: true;
  json?: true;
}

/** In each key, `to` replaces the prefix `from`. */
interface Copy {
  scope: BulkScope;
  from: Uint8Array;
  to: Uint8Array;
}

interface Staged {
  looked: number;
  onLease: number;
}

type StagedFile = Staged & { id: string; name: string; missing: number; obstacles?: object };

export function copyAcross(copy: Copy, given: CopyAcrossFlags, output: Output): Promise<number> {
  return withBothClusters(given, { keeps: given.dryRun !== true }, output, async (from, to) => {
    const { product } = from;
    if (to.product !== undefined) {
      const hint = 'name an etcd cluster in --to-cluster or --to-endpoints';
      throw new UsageError(`${PRODUCT_NAMES[to.product]} connections are read-only`, hint);
    }
    const flags =
      product && !given.includeEphemeral ? { ...given, skipLeased: true as const } : given;
    const withFile = <T>(work: (file: StagedFile) => Promise<T>) =>
      withStaged({ from, to }, copy, flags, output, work);
    if (product === undefined) return withFile((file) => write(to, file, flags, output));
    const found = await reportObstacles(from, product, copy.scope, flags, output);
    if (copy.scope.kind === 'keys' && found.unreadable?.count === copy.scope.keys.length) {
      return EXIT_FAILURE;
    }
    const obstacles = obstaclesJson(found);
    const code = await withFile((file) => write(to, { ...file, obstacles }, flags, output));
    if (flags.dryRun === true) return code;
    // The source is read again, so that the comparison also finds what changed during the copy.
    const { adds, changes, same } = await withFile(({ id }) => compare(to, id, true, output));
    output.err(`Compared with the source: ${same} equal, ${changes} different, ${adds} missing.\n`);
    return adds + changes === 0 && found.unreadable === undefined ? code : EXIT_FAILURE;
  });
}

/** Reads the source into an import of the target, and runs `work` on it. */
async function withStaged<T>(
  { from, to }: Record<'from' | 'to', Target>,
  copy: Copy,
  flags: CopyAcrossFlags,
  output: Output,
  work: (file: StagedFile) => Promise<T>,
): Promise<T> {
  const { client, clusterId } = to;
  const { id } = await client.call('keys.importOpen', { clusterId, format: 'jsonl' });
  try {
    const upload = (bytes: Uint8Array) => client.call('keys.importChunk', { clusterId, id, bytes });
    const staged = await stage(from, copy, upload, flags, output);
    if (copy.scope.kind === 'keys' && staged.looked === 0) throw noSuchKey(copy.scope.keys, flags);
    const name = flags.snapshot ?? from.byAddress ?? flags.cluster ?? from.clusterId;
    return await work({ id, name, missing: missingOf(copy.scope, staged), ...staged });
  } finally {
    // The staged copy may contain secrets. A failure here must not hide the result of the copy.
    await client.call('keys.importClose', { clusterId, id }).catch(() => {});
  }
}

/** Counts the individually named keys that do not exist. */
export function missingOf(scope: BulkScope, { looked }: { looked: number }): number {
  if (scope.kind !== 'keys') return 0;
  return new Set(scope.keys.map((key) => Buffer.from(key).toString('latin1'))).size - looked;
}

async function stage(
  source: Target,
  copy: Copy,
  upload: (bytes: Uint8Array) => Promise<unknown>,
  flags: CopyAcrossFlags,
  output: Output,
): Promise<Staged> {
  const staged = { looked: 0, onLease: 0 };
  const status = new StatusLine(output);
  for await (const { rows, remaining } of readRows(source, copy.scope, flags.rev ?? 0)) {
    status.show('Reading', staged.looked, staged.looked + remaining);
    staged.looked += rows.length;
    staged.onLease += rows.filter((row) => row.isLeased).length;
    const lines = rows
      .filter((row) => !(row.isLeased && flags.skipLeased))
      .map(({ key, value }) =>
        jsonLine({ ...asText('key', renamed(key, copy, flags)), ...asText('value', value) }),
      );
    const bytes = Buffer.from(lines.join(''));
    for (let at = 0; at < bytes.length; at += MAX_IMPORT_CHUNK_BYTES) {
      await upload(bytes.subarray(at, at + MAX_IMPORT_CHUNK_BYTES));
    }
  }
  status.clear();
  return staged;
}

function renamed(key: Uint8Array, { from, to }: Copy, spelling: Spelling): Uint8Array {
  const target = Buffer.concat([to, key.subarray(from.length)]);
  if (startsWith(key, from) && target.length > 0) return target;
  const hint = 'nothing was written; check --from and --to';
  throw new UsageError(`${formatBytes(key, spelling)} has no name at the destination`, hint);
}

async function compare(
  { client, clusterId }: Target,
  id: string,
  overwrite: boolean,
  output: Output,
): Promise<ImportCheck> {
  const status = new StatusLine(output);
  let last: ImportCheck | undefined;
  await client.follow('keys.importCheck', { clusterId, id, overwrite }, (item) => {
    last = item;
    status.show(`Comparing ${countKeys(item.total)}`, item.looked, item.total);
    return false;
  });
  status.clear();
  const check = last as ImportCheck;
  const [fault] = check.faults;
  if (fault !== undefined) throw new CodedError('InvalidArgument', fault.message);
  return check;
}

async function write(
  target: Target,
  { id, name, missing, obstacles, ...staged }: StagedFile,
  flags: CopyAcrossFlags,
  output: Output,
): Promise<number> {
  const { clusterId } = target;
  const overwrite = flags.overwrite === true;
  const check = await compare(target, id, overwrite, output);
  const { adds, changes: replaces, kept: occupied, same, revision } = check;
  const changes = adds + replaces;
  const sample = check.sample.filter(({ what }) => overwrite || what === 'add').slice(0, MAX_SHOWN);
  if (flags.dryRun === true && flags.json === true) {
    const keys = sample.map(({ key, what }) => ({ ...asText('key', key), exists: what !== 'add' }));
    const counts = { ...staged, total: staged.looked, changes, replaces, occupied, same };
    output.out(jsonLine({ dryRun: true, ...counts, revision, sample: keys, obstacles }));
    return EXIT_OK;
  }
  const leases = obstacles === undefined ? leaseNote(staged, flags) : '';
  const remarks = notes({ replaces, occupied, same, missing }) + leases;
  if (flags.dryRun === true) {
    const keys = sample.map(({ key }) => `  ${formatBytes(key, flags)}\n`).join('');
    const more = changes > sample.length ? '  …\n' : '';
    output.out(`${countKeys(changes)} would be copied\n${keys}${more}${remarks}`);
    return EXIT_OK;
  }
  output.err(remarks);
  const input = { clusterId, id, overwrite, except: [], revision, fileName: name };
  const plan = { total: changes, places: 1, done: 'copied', kept: occupied + missing } as const;
  return runOperation(target, 'keys.importRun', input, plan, flags, output);
}

/** Describes the keys that a bulk operation overwrites or skips. */
export function notes(
  counts: Record<'replaces' | 'occupied' | 'same' | 'missing', number>,
): string {
  const { replaces, occupied, same, missing } = counts;
  return [
    replaces === 0 ? '' : `This overwrites ${countKeys(replaces)} at the destination.\n`,
    occupied === 0
      ? ''
      : `Skipped ${countKeys(occupied)} whose destination exists. Add --overwrite to replace existing keys.\n`,
    same === 0 ? '' : `Already up to date: ${countKeys(same)}.\n`,
    missing === 0 ? '' : `Not found: ${countKeys(missing)}.\n`,
  ].join('');
}

export function leaseNote(
  { onLease }: { onLease: number },
  { skipLeased }: { skipLeased?: boolean | undefined },
): string {
  if (onLease === 0) return '';
  if (skipLeased) return `Skipped ${countKeys(onLease)} with a lease.\n`;
  return `Leases are not copied, which affects ${countKeys(onLease)}: the copies will not expire. Add --skip-leased to leave such keys out.\n`;
}
