/**
 * Implements `raftdeck keys copy` between clusters or from an earlier revision. The keys are staged in the target's app
 * as an import, so nothing is written before the source has been read completely.
 */

import { compareBytes, equalBytes, nameOf } from '#base/bytes.ts';
import { errorMessage } from '#base/errors.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { PRODUCT_NAMES } from '#contract/clusters/store-address.ts';
import { type BulkScope, MAX_BULK_SAMPLE } from '#contract/keys/bulk.ts';
import type { PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import { type ImportCheck, MAX_IMPORT_CHUNK_BYTES } from '#contract/keys/transfer.ts';
import { failure } from '#remote/failure.ts';
import { namedKeys } from '#services/keys/bulk/bulk-plan.ts';
import { destinationOf } from '#services/keys/bulk/copy-plan.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { readRows, type SecondClusterFlags, withBothClusters } from '../../target/two-clusters.ts';
import { noteParentData } from '../store-reads.ts';
import { type Plan, type ReviewFlags, reviewPlan } from './bulk-review.ts';
import { obstaclesJson, reportObstacles } from './obstacles.ts';
import { type OperationPlan, runOperation } from './operation.ts';
import { listsAllKeys, noticesOf, readPreview, rulesOf } from './plan-report.ts';
import { StatusLine } from './status-line.ts';

export interface CopyAcrossFlags extends SecondClusterFlags, ReviewFlags {
  overwrite?: true;
}

/** In each key, `to` replaces the prefix `from`. */
interface Copy {
  scope: BulkScope;
  from: Uint8Array;
  to: Uint8Array;
}

/** The counts that only the source shows. */
type Staged = Pick<PlanPreview, 'scanned' | 'onLease' | 'missing' | 'unjoined'>;

type StagedFile = { id: string; name: string; staged: Staged } & Pick<
  OperationPlan,
  'details' | 'onError'
>;

export function copyAcross(copy: Copy, flags: CopyAcrossFlags, output: Output): Promise<number> {
  return withBothClusters(flags, { keeps: flags.dryRun !== true }, output, async (from, to) => {
    const { product } = from;
    if (to.product !== undefined) {
      const hint = 'name an etcd cluster in --to-cluster or --to-endpoints';
      throw new UsageError(`${PRODUCT_NAMES[to.product]} connections are read-only`, hint);
    }
    const withFile = <T>(work: (file: StagedFile) => Promise<T>) =>
      withStaged({ from, to }, copy, flags, output, work);
    const run = (file: StagedFile) => write(to, file, copy, flags, output);
    if (product === undefined) return withFile(run);
    const found = await reportObstacles(from, product, copy.scope, flags, output);
    if (product === 'zookeeper') await noteParentData(from, copy.scope, output);
    if (copy.scope.kind === 'keys' && found.unreadable?.count === copy.scope.keys.length) {
      return EXIT_FAILURE;
    }
    const isPartial = found.unreadable !== undefined;
    const details = { obstacles: obstaclesJson(found), isPartial: isPartial || undefined };
    // The comparison is also made after an error, to show what is missing.
    const errors: unknown[] = [];
    const onError = (error: unknown) => void errors.push(error);
    const code = await withFile((file) => run({ ...file, details, onError }));
    if (flags.dryRun === true) return isPartial ? EXIT_FAILURE : code;
    // The source is read again, so that the comparison also finds what changed during the copy.
    const { writes, replaces, same, unreadable } = await withFile(({ id }) =>
      compare(to, { id, rules: { ...rulesOf(flags), overwrite: true } }, output),
    ).catch((error: unknown) => {
      throw errors[0] ?? error;
    });
    output.err(
      `Compared with the source: ${same} equal, ${replaces} different, ${writes - replaces} missing.\n`,
    );
    if (errors.length > 0) throw errors[0];
    return writes + unreadable === 0 && !isPartial ? code : EXIT_FAILURE;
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
    const name = flags.snapshot ?? from.byAddress ?? flags.cluster ?? from.clusterId;
    return await work({ id, name, staged });
  } finally {
    // The staged copy may contain secrets. A failure here must not hide the result of the copy.
    await client.call('keys.importClose', { clusterId, id }).catch(() => {});
  }
}

async function stage(
  source: Target,
  copy: Copy,
  upload: (bytes: Uint8Array) => Promise<unknown>,
  flags: CopyAcrossFlags,
  output: Output,
): Promise<Staged> {
  const staged: Staged = { scanned: 0, onLease: 0, missing: 0 };
  const unseen = namedKeys(copy.scope);
  // Only the past of the same keys can get its leases back. The target checks whether it has them.
  const isRestore =
    (flags.snapshot !== undefined || Boolean(flags.rev)) && equalBytes(copy.from, copy.to);
  const status = new StatusLine(output);
  for await (const { rows, remaining } of readRows(source, copy.scope, flags.rev ?? 0)) {
    status.show('Reading', staged.scanned, staged.scanned + remaining);
    staged.scanned += rows.length;
    for (const { key } of rows) unseen.delete(nameOf(key));
    staged.onLease += rows.filter((row) => row.isLeased).length;
    staged.unjoined ??= rows
      .map(({ key }) => renamed(key, copy))
      .find((key) => lacksSeparator(copy, key));
    const lines = rows.map(({ key, value, isLeased, lease }) =>
      jsonLine({
        ...asText('key', renamed(key, copy)),
        ...asText('value', value),
        lease: isRestore ? lease : isLeased || undefined,
      }),
    );
    const bytes = Buffer.from(lines.join(''));
    for (let at = 0; at < bytes.length; at += MAX_IMPORT_CHUNK_BYTES) {
      await upload(bytes.subarray(at, at + MAX_IMPORT_CHUNK_BYTES));
    }
  }
  status.clear();
  return { ...staged, missing: unseen.size };
}

/** Throws UsageError, because scripts rely on exit code 2 for a key that has no destination. */
function renamed(key: Uint8Array, copy: Copy): Buffer {
  try {
    return destinationOf(key, copy);
  } catch (error) {
    throw new UsageError(errorMessage(error), 'nothing was written; check --from and --to');
  }
}

async function compare(
  target: Target,
  request: { id: string; rules: PlanRules; listsAll?: boolean },
  output: Output,
): Promise<ImportCheck> {
  const input = { clusterId: target.clusterId, ...request };
  const check = await readPreview(target, 'keys.importCheck', input, output);
  const [parseError] = check.faults;
  if (parseError !== undefined) throw failure('InvalidArgument', parseError.message);
  return check;
}

async function write(
  target: Target,
  { id, name: fileName, staged, details, onError }: StagedFile,
  copy: Copy,
  flags: CopyAcrossFlags,
  output: Output,
): Promise<number> {
  const [rules, listsAll] = [rulesOf(flags), listsAllKeys(flags)];
  const { terminating, maybeTerminating, ...check } = await compare(
    target,
    { id, rules, listsAll },
    output,
  );
  // These warnings must also reach the user of --dry-run --json.
  output.err(noticesOf('import', { ...NO_COUNTS, terminating, maybeTerminating }));
  const sample = check.sample
    .toSorted((a, b) => compareBytes(a.key, b.key))
    .slice(0, listsAll ? undefined : MAX_BULK_SAMPLE)
    .map((one) => ({ ...one, source: destinationOf(one.key, { from: copy.to, to: copy.from }) }));
  const preview = {
    ...NO_COUNTS,
    ...check,
    ...staged,
    writes: check.writes + check.unreadable,
    sample,
  };
  const { scope } = copy;
  const plan: Plan = { kind: 'copy', scope, preview, join: copy, isAcross: true, details };
  const run = reviewPlan(plan, flags, output);
  if (run === null) return EXIT_OK;
  output.err(noticesOf('copy', preview, flags));
  const input = { clusterId: target.clusterId, id, rules, revision: check.revision, fileName };
  return runOperation(target, 'keys.importRun', input, { ...run, onError }, flags, output);
}
