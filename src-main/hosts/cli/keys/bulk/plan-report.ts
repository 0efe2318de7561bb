/** Prints the plan of a bulk operation, in the same form wherever its keys come from. */

import type { PrefixJoin } from '#common/keys/prefix-join.ts';
import {
  type BulkAction,
  type BulkCheck,
  type BulkScope,
  MAX_BULK_SAMPLE,
} from '#contract/keys/bulk.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { type Output, UsageError } from '../../output/output.ts';
import { cutItems } from '../../output/terminal.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import { checkJoin } from '../join-check.ts';
import { jsonLine, noSuchKey } from '../read.ts';
import { forbiddenJson, reportDenial, requirePermitted } from './denied-plan.ts';
import { countKeys, type OperationPlan } from './operation.ts';

const DONE: Readonly<Record<BulkAction['kind'], string>> = {
  copy: 'copied',
  move: 'moved',
  delete: 'deleted',
  lease: 'moved to another lease',
};

export interface PlanFlags extends EscapeOptions {
  json?: true;
  dryRun?: true;
  rev?: number;
  includeLeased?: true;
  /** Only an empty --from selected the keys, as an unset variable would. */
  isCreateOnly?: boolean;
}

export interface Plan {
  kind: BulkAction['kind'];
  scope: BulkScope;
  check: BulkCheck;
  /** The prefixes of a copy or a move. */
  join?: PrefixJoin | null;
  /** The number of keys that are left out because they had a lease. */
  leftOut?: number | undefined;
  /** The source is read separately, so the revision of the check is only that of the destination. */
  isAcross?: true;
  /** Additional fields for --json. */
  details?: object | undefined;
}

/** A dry run lists every key in a pipe or a file. The `sample` of --json stays short. */
export function listsAllKeys({ dryRun, json }: Pick<PlanFlags, 'dryRun' | 'json'>): boolean {
  return dryRun === true && !json && !process.stdout.isTTY;
}

/** Ends a list that has only the first of `total` keys. */
export function moreKeys(total: number, listed: number): string {
  return total > listed ? `  … and ${total - listed} more\n` : '';
}

/** Prints a dry run and returns null, or returns what to run. Throws if the plan must not run. */
export function reviewPlan(plan: Plan, flags: PlanFlags, output: Output): OperationPlan | null {
  const { kind, scope, check, details } = plan;
  if (scope.kind === 'keys' && check.scanned === 0) throw noSuchKey(scope.keys, flags);
  if (flags.isCreateOnly && check.replaces > 0) {
    const message = `an empty --from selects all keys, which would overwrite ${countKeys(check.replaces)}`;
    throw new UsageError(message, 'add --all if that is what you want');
  }
  const targets = check.sample.slice(0, MAX_BULK_SAMPLE).map(({ target }) => target);
  if (plan.join) checkJoin(plan.join, [check.unjoined, ...targets], flags, output);
  if (flags.dryRun === true) {
    output.out(
      flags.json === true ? planJson(plan) : cutItems(planText(plan, flags), process.stdout),
    );
    reportDenial(check, flags, output);
    return null;
  }
  requirePermitted(check);
  const places = kind === 'move' ? 2 : 1;
  // Scripts delete a folder together with its optional parent key, as in `/app --prefix /app/`.
  const mayBeMissing = kind === 'delete' && scope.kind === 'several';
  const skipped = check.occupied + (mayBeMissing ? 0 : (check.missing ?? 0));
  const total = check.changes * places;
  const failed = skipped + failingLeftOut(plan.leftOut, check.changes + check.same);
  return { total, places, done: DONE[kind], skipped: failed, details };
}

/** Leaving out keys with a lease is the usual outcome, and fails a command only if no other key is written or up to date. */
export function failingLeftOut(leftOut: number | undefined, others: number): number {
  return others === 0 ? (leftOut ?? 0) : 0;
}

export const LEFT_OUT_NOTE =
  'Skipped % with a lease. Add --include-leased to write such keys; new ones will never expire.';

export function planText(plan: Plan, escaping: EscapeOptions): string {
  const { changes, occupied, sample, revision } = plan.check;
  const lines = sample.map(({ key, target }) => {
    const names = new Set([key, target ?? key].map((name) => formatBytes(name, escaping)));
    return `  ${[...names].join(' -> ')}\n`;
  });
  const more = moreKeys(changes + occupied, sample.length);
  const when = plan.isAcross ? '' : `, as of revision ${revision}`;
  return `${countKeys(changes)} would be ${DONE[plan.kind]}${when}\n${lines.join('')}${more}${notesOf(plan)}`;
}

function planJson({ check, details }: Plan): string {
  const { sample, isDone, forbidden, denial, ...counts } = check;
  const keys = sample.map(({ key, target, exists }) => {
    const source = asText('key', key);
    return target === null ? source : { ...source, target: asText('key', target), exists };
  });
  return jsonLine({ dryRun: true, ...counts, sample: keys, ...forbiddenJson(check), ...details });
}

/** Describes the keys that the operation overwrites or skips. */
export function notesOf(plan: Plan): string {
  const { replaces, occupied, same, missing } = plan.check;
  const notes: [count: number | undefined, text: string][] = [
    [replaces, 'This overwrites % at the destination.'],
    [occupied, 'Skipped % whose destination exists. Add --overwrite to replace existing keys.'],
    [same, 'Already up to date: %.'],
    [missing, 'Not found: %.'],
    [plan.leftOut, LEFT_OUT_NOTE],
  ];
  return notes
    .map(([count, text]) => (count ? `${text.replace('%', countKeys(count))}\n` : ''))
    .join('');
}
