/** Checks and prints the plan of a copy, a move, a deletion or a change of leases, wherever its keys come from. */
import type { PrefixJoin } from '#common/keys/prefix-join.ts';
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import { MAX_BULK_SAMPLE } from '#contract/keys/bulk-limits.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { type Output, UsageError } from '../../output/output.ts';
import { formatBytes } from '../escaping.ts';
import { checkJoin } from '../join-check.ts';
import { noSuchKey } from '../read.ts';
import { requirePermitted } from './denied-plan.ts';
import { countKeys, type OperationPlan } from './operation.ts';
import { countUnwritten, keyLines, noticesOf, type PlanFlags, printDryRun } from './plan-report.ts';

const DONE: Readonly<Record<BulkAction['kind'], string>> = {
  copy: 'copied',
  move: 'moved',
  delete: 'deleted',
  lease: 'moved to another lease',
};

export interface ReviewFlags extends PlanFlags {
  rev?: number;
  /** Only an empty --from selected the keys, as an unset variable would. */
  isCreateOnly?: boolean;
}

export interface Plan {
  kind: BulkAction['kind'];
  scope: BulkScope;
  preview: PlanPreview<unknown>;
  /** The prefixes of a copy or a move. */
  join?: PrefixJoin | null;
  /** The source is read separately, so the revision of the preview is only that of the destination. */
  isAcross?: true;
  /** Additional fields for --json. */
  details?: object | undefined;
}

/** Prints a dry run and returns null, or returns what to run. Throws if the plan must not run. */
export function reviewPlan(plan: Plan, flags: ReviewFlags, output: Output): OperationPlan | null {
  const { kind, scope, preview, details } = plan;
  if (scope.kind === 'keys' && preview.scanned === 0) throw noSuchKey(scope.keys, flags);
  if (flags.isCreateOnly && preview.replaces > 0) {
    const message = `an empty --from selects all keys, which would overwrite ${countKeys(preview.replaces)}`;
    throw new UsageError(message, 'add --all if that is what you want');
  }
  const targets = preview.sample.slice(0, MAX_BULK_SAMPLE).map(({ key }) => key);
  if (plan.join) checkJoin(plan.join, [preview.unjoined, ...targets], flags, output);
  if (flags.dryRun === true) {
    printDryRun(preview, { json: planJson(plan), text: planText(plan, flags) }, flags, output);
    return null;
  }
  requirePermitted(preview);
  const places = kind === 'move' ? 2 : 1;
  // Scripts delete a folder together with its optional parent key, as in `/app --prefix /app/`.
  const optional = kind === 'delete' && scope.kind === 'several' ? preview.missing : 0;
  const skipped = countUnwritten(preview, flags) - optional;
  const total = (preview.writes + preview.deletes) * places;
  return { total, places, done: DONE[kind], skipped, details };
}

export function planText({ kind, preview, isAcross }: Plan, flags: PlanFlags): string {
  const { writes, deletes, kept, sample, revision } = preview;
  const lines = sample.map(({ key, source = key }) =>
    [...new Set([source, key].map((name) => formatBytes(name, flags)))].join(' -> '),
  );
  const when = isAcross ? '' : `, as of revision ${revision}`;
  const heading = `${countKeys(writes + deletes)} would be ${DONE[kind]}${when}\n`;
  return heading + keyLines(lines, writes + deletes + kept) + noticesOf(kind, preview, flags);
}

function planJson({ preview, details }: Plan): object {
  const { scanned, writes, deletes, replaces, kept, same, onLease, total, revision } = preview;
  const sample = preview.sample.map(({ key, source, verdict }) =>
    source === undefined
      ? asText('key', key)
      : { ...asText('key', source), target: asText('key', key), exists: verdict !== 'add' },
  );
  const counts = { scanned, changes: writes + deletes, replaces, occupied: kept, same, onLease };
  const rare = { leased: preview.leased || undefined, missing: preview.missing || undefined };
  return { ...counts, total, revision, ...rare, sample, ...details };
}
