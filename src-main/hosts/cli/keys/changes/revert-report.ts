/** Prints the preview of a revert, and the keys that it skips. */
import {
  MAX_SUMMARIES,
  type RevertCheck,
  type RevertedKey,
  type RevertVerdict,
} from '#contract/history/history.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { mapInParallel } from '#services/shared/parallel.ts';
import { suggest } from '../../suggested-command.ts';
import type { Target } from '../../target/cluster.ts';
import { countKeys, outcomeText } from '../bulk/operation.ts';
import { noticesOf, type PlanFlags } from '../bulk/plan-report.ts';
import { formatBytes, keyArgument } from '../escaping.ts';
import { summaryText } from './lines.ts';
import { countRevisions, describeOmissions } from './listing.ts';
import type { Selection } from './selection.ts';

const CONCURRENT_PAGES = 4;
const MAX_NAMED_REVISIONS = 10;
const MAX_SUGGESTED_COMMANDS = 10;

/** What happens to a key, and why. */
const VERDICTS: Readonly<Record<RevertVerdict, [action: string, reason?: string]>> = {
  restore: ['restore'],
  delete: ['delete'],
  same: ['keep', 'already has its previous value'],
  skipped: ['skip', 'has changed again'],
  leased: ['skip', 'has or had a lease'],
  terminating: ['skip', 'is marked for deletion'],
  unwritable: ['skip', 'is forbidden for this user'],
};

export interface Preview {
  selection: Selection;
  check: RevertCheck;
  /** The first keys of the check. Those that have changed again come first. */
  keys: RevertedKey[];
  /** Further lines for standard error. */
  notices: string;
}

export async function readKeys(
  { client, clusterId }: Target,
  revision: number,
  { revision: checkedAt, digest, total }: RevertCheck,
  wanted: number,
  verdicts?: RevertVerdict[],
): Promise<RevertedKey[]> {
  const count = Math.min(wanted, total);
  const offsets = Array.from(
    { length: Math.ceil(count / MAX_SUMMARIES) },
    (_, i) => i * MAX_SUMMARIES,
  );
  const input = { clusterId, revision, checkedAt, digest, verdicts };
  const pages = await mapInParallel(offsets, CONCURRENT_PAGES, (offset) => {
    const limit = Math.min(MAX_SUMMARIES, count - offset);
    return client.call('history.revertKeys', { ...input, offset, limit });
  });
  return pages.flat();
}

/** Returns a number above 0 if the revert leaves a selected change in place that no flag has excluded. */
export function countSkipped({ skipped, partial, terminating, withheld }: RevertCheck): number {
  return skipped + partial + terminating + withheld;
}

export function headingOf({ check, selection }: Preview): string {
  const { writes, deletes, revision } = check;
  const effect = outcomeText(writes + deletes, 'restored', deletes, 'would be ');
  return `Reverting ${describeRevisions(selection)}: ${effect}, as of revision ${revision}\n`;
}

function describeRevisions({ revisions, spans }: Selection): string {
  const [newest, oldest] = [revisions[0].revision, revisions.at(-1)?.revision ?? 0];
  const [first, last] = [spans[0], spans.at(-1)];
  if (first !== undefined && last !== undefined) {
    return `the net changes from ${Math.min(oldest, first.after + 1)} to ${Math.max(newest, last.upTo)}`;
  }
  if (newest === oldest) return `revision ${newest}`;
  return `${countRevisions(revisions.length)} from ${oldest} to ${newest}`;
}

/** Lists the first of `total` keys. */
export function keyList(keys: readonly RevertedKey[], total: number, flags: PlanFlags): string {
  const more = total - keys.length;
  const end = more > 0 ? `  … and ${more} more; --dry-run lists all\n` : '';
  return keys.map((key) => keyLine(key, flags)).join('') + end;
}

/** Lists the keys that have changed again after the outcome, because the one that matters may be among them. */
export function skippedText({ check, keys }: Preview, flags: PlanFlags): string {
  if (check.skipped === 0) return '';
  const list = keyList(keys.filter(isSkipped), check.skipped, flags);
  return `Not reverted because of a later change: ${countKeys(check.skipped)}\n${list}`;
}

/** Suggests a command for each skipped key. Repeating the revert would also write the other keys again. */
export function skippedAdvice({ keys }: Preview, again: string): string {
  const commands = keys.filter(isSkipped).flatMap(({ key, ifOverwritten, revision }) => {
    const words = keyArgument(formatBytes(key, { escapes: true }));
    if (ifOverwritten === 'delete') return suggest(['keys', 'delete', ...words], again);
    if (ifOverwritten !== 'restore') return [];
    return suggest(['keys', 'restore', ...words, '--rev', String(revision - 1)], again);
  });
  const which = commands.length === 1 ? 'that key' : 'one of them';
  const lines = commands
    .slice(0, MAX_SUGGESTED_COMMANDS)
    .map((command) => `To revert only ${which}, run: ${command}\n`);
  if (commands.length > lines.length) {
    lines.push('For another key, raftdeck keys history shows the revision to restore.\n');
  }
  return lines.join('');
}

/** `isPreview` means that the user can still change the command. */
export function notesOf(preview: Preview, flags: PlanFlags, isPreview = false): string {
  const { check, selection, notices } = preview;
  // The outcome lists the keys that have changed again.
  const listed = isPreview ? {} : { skipped: 0, changedAgain: check.changedAgain - check.skipped };
  return [
    noticesOf('revert', { ...check, ...listed }, flags),
    selection.deletesAfterCreating && check.same > 0
      ? 'A key stays deleted if its creation is selected too. To restore such keys, add --deleted.\n'
      : '',
    describeUnmatched(selection),
    describeFilteredLines(selection),
    describeOmissions(selection.omissions),
    selection.periodWarning,
    notices,
  ].join('');
}

export function previewJson(preview: Preview): object {
  const { writes: restores, deletes, revision } = preview.check;
  const keys = preview.keys.map(keyJson);
  return { revision, restores, deletes, ...outcomeDetails(preview), keys };
}

/** Returns the fields that --json has both for a dry run and for an outcome. */
export function outcomeDetails({ check, keys, selection }: Preview): object {
  const { skipped, same, partial, leased, permanent, unwritable, terminating } = check;
  return {
    revisions: selection.revisions.length,
    skipped,
    same,
    partial,
    leased,
    permanent,
    unwritable,
    terminating,
    unchecked: check.unchecked || undefined,
    skippedKeys: keys.filter(isSkipped).map(({ key }) => asText('key', key)),
    ...selection.omissions,
  };
}

function isSkipped({ verdict }: RevertedKey): boolean {
  return verdict === 'skipped';
}

function keyLine(one: RevertedKey, flags: PlanFlags): string {
  const { key, verdict, ifOverwritten, summary, losesLease } = one;
  const [action, reason] = VERDICTS[verdict];
  const effect = ifOverwritten === 'delete' ? 'delete it' : summary && summaryText(summary);
  const details = isSkipped(one)
    ? [reason, effect && `with --overwrite: ${effect}`]
    : [
        reason ?? (verdict === 'restore' && effect),
        ifOverwritten && !reason && 'overwrites a later change',
        losesLease && !reason && 'will never expire',
      ];
  const columns = [action.padEnd('restore'.length), formatBytes(key, flags)];
  return `  ${[...columns, details.filter(Boolean).join('; ')].join('  ').trimEnd()}\n`;
}

function keyJson({ key, verdict, summary }: RevertedKey): object {
  return { ...asText('key', key), verdict, summary: summary && summaryText(summary) };
}

function describeFilteredLines({ filteredLines: count }: Selection): string {
  if (count === 0) return '';
  return `Left out ${count} ${count === 1 ? 'line' : 'lines'} outside the filters.\n`;
}

function describeUnmatched({ unmatched }: Selection): string {
  if (unmatched.length === 0) return '';
  const named = unmatched.slice(0, MAX_NAMED_REVISIONS).join(', ');
  const more = unmatched.length > MAX_NAMED_REVISIONS ? ', …' : '';
  return `Left out ${countRevisions(unmatched.length)} without a matching change: ${named}${more}.\n`;
}
