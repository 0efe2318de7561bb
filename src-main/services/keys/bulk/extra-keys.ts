/** Finds the keys below a prefix that an imported file lacks, and plans their deletion. */
import { nameOf, startsWith } from '#base/bytes.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { decide, type Verdict } from '#common/plans/verdict.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { type ExtraKeys, MAX_IMPORT_CHOICES } from '#contract/keys/transfer.ts';
import { RemoteError } from '#remote/errors.ts';
import { type BulkChange, type BulkStep, leaseOf } from '../bulk-change.ts';
import { bulkSteps, type PlanEtcd, scopeRows } from './bulk-plan.ts';
import { FileKeys, isExtra } from './file-match.ts';
import type { PlanTally } from './plan-tally.ts';

const SLASH = 0x2f;

/** A staged file, and the folder that it is matched with. */
interface Match {
  path: string;
  folder: Uint8Array;
  rules: PlanRules;
}

/** Finds the deepest folder that contains the keys which were added. */
export class CommonFolder {
  #prefix: Buffer | undefined;

  add(key: Buffer): void {
    let prefix = this.#prefix ?? Buffer.from(key.subarray(0, key.lastIndexOf(SLASH) + 1));
    while (!startsWith(key, prefix)) {
      prefix = prefix.subarray(0, prefix.subarray(0, -1).lastIndexOf(SLASH) + 1);
    }
    this.#prefix = prefix;
  }

  /** Returns `likely` instead if that contains the keys too. The root is never returned. */
  widenedTo(likely: Uint8Array): Uint8Array | undefined {
    const deepest = this.#prefix ?? new Uint8Array();
    const isFolder = likely.at(-1) === SLASH && startsWith(deepest, likely);
    return [...(isFolder ? [likely] : []), deepest].find((folder) =>
      folder.some((byte) => byte !== SLASH),
    );
  }
}

/** Previews the deletion, and counts it in `tally`. Returns undefined if a mere listing is not permitted. */
export async function findExtraKeys(
  etcd: PlanEtcd,
  match: Match,
  tally: PlanTally,
  signal: AbortSignal,
): Promise<ExtraKeys | undefined> {
  const isListing = match.rules.delete !== true;
  if (isListing && !tally.role.keys.canReadPrefix(match.folder)) return undefined;
  try {
    return await scanExtraKeys(etcd, match, tally, signal);
  } catch (error) {
    // The role may be unknown, and an import that deletes nothing does not need this permission.
    const isDenied = error instanceof RemoteError && error.code === 'PermissionDenied';
    if (isDenied && isListing) return undefined;
    throw error;
  }
}

async function scanExtraKeys(
  etcd: PlanEtcd,
  { path, folder: prefix, rules }: Match,
  tally: PlanTally,
  signal: AbortSignal,
): Promise<ExtraKeys> {
  const extra: ExtraKeys = { count: 0, leased: 0, sample: [] };
  const verdictOf = deletionVerdicts(rules);
  const join = { from: new Uint8Array(), to: prefix };
  await using fileKeys = new FileKeys(path);
  const options = { revision: tally.totals.revision, keysOnly: true };
  for await (const { rows } of scopeRows(etcd, { kind: 'prefix', prefix }, options, signal)) {
    for (const row of rows) {
      const [{ key }, verdict] = [row, verdictOf(row.key)];
      if (row.modRevision > lastDeletable(rules)) continue;
      if (verdict === 'excepted' || (await fileKeys.has(key))) continue;
      if (!isExtra(row)) {
        extra.leased += 1;
        continue;
      }
      // A small import into a large folder must not read all of that folder.
      if (!rules.delete && extra.count === MAX_IMPORT_CHOICES) return { ...extra, hasMore: true };
      extra.count += 1;
      if (verdict === 'delete') tally.count(key, { verdict });
      if (lacksSeparator(join, key)) extra.sibling ??= new Uint8Array(key);
      if (tally.fits(key.length) || extra.count <= MAX_IMPORT_CHOICES)
        extra.sample.push(new Uint8Array(key));
    }
  }
  return extra;
}

/** Yields the steps of a bulk delete of the folder, without the keys that the file has, that have a lease, or that stay. */
export async function* deletionSteps(
  etcd: PlanEtcd,
  { path, folder: prefix, rules }: Match,
  position: { revision: number; after?: Buffer },
  signal: AbortSignal,
): AsyncGenerator<BulkStep, undefined> {
  const scope: BulkScope = rules.delete
    ? { kind: 'prefix', prefix }
    : { kind: 'keys', keys: rules.except?.filter((key) => startsWith(key, prefix)) ?? [] };
  const verdictOf = deletionVerdicts(rules);
  await using fileKeys = new FileKeys(path);
  const revision = Math.min(position.revision, lastDeletable(rules));
  const work = { scope, action: { kind: 'delete' } as const, ...position, revision };
  for await (const step of bulkSteps(etcd, work, signal)) {
    const [{ key, old }] = step.changes as [BulkChange];
    const isDeleted = isExtra({ lease: leaseOf(old) }) && verdictOf(key) === 'delete';
    if (isDeleted && !(await fileKeys.has(key))) yield step;
  }
}

/** Returns the last mod revision that a deleted key may have, so that another preview adds no key to the user's choice. */
function lastDeletable(rules: PlanRules): number {
  return (rules.delete && rules.deleteChosenAt) || Number.POSITIVE_INFINITY;
}

function deletionVerdicts(rules: PlanRules): (key: Uint8Array) => Verdict {
  const excepted = new Set(rules.except?.map(nameOf));
  return (key) => {
    const isExcepted = excepted.size > 0 && excepted.has(nameOf(key));
    return decide({ write: 'delete', needsConsent: false, isExcepted }, rules);
  };
}
