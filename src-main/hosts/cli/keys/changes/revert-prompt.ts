/** Asks whether to revert. The plan fits the terminal, and its most important parts stand last. */

import type { RevertedKey, RevertVerdict } from '#contract/history/history.ts';
import type { Output } from '../../output/output.ts';
import { columnsOf, countRows, cutItems } from '../../output/terminal.ts';
import { requireConsent } from '../../prompt.ts';
import { clusterName, type Target } from '../../target/cluster.ts';
import { countKeys } from '../bulk/operation.ts';
import type { PlanFlags } from '../bulk/plan-report.ts';
import { headingOf, keyList, notesOf, type Preview, readKeys } from './revert-report.ts';

const MAX_WRITTEN_KEYS = 20;
const MIN_WRITTEN_KEYS = 3;
const MAX_SKIPPED_KEYS = 8;
/** The question may wrap, and a list may end with a count. */
const RESERVED_ROWS = 3;
const SKIPPED: RevertVerdict[] = ['skipped', 'leased', 'terminating', 'unwritable'];

export async function confirmRevert(
  target: Target,
  preview: Preview,
  isPiped: boolean,
  flags: PlanFlags,
  output: Output,
): Promise<void> {
  const { check, selection } = preview;
  const { writes: restores, deletes, total, same } = check;
  const read = (count: number, verdicts: RevertVerdict[]): Promise<RevertedKey[]> =>
    readKeys(target, selection.revisions[0].revision, check, count, verdicts);
  const [deleted, restored, skipped] = await Promise.all([
    read(MAX_WRITTEN_KEYS, ['delete']),
    read(MAX_WRITTEN_KEYS, ['restore']),
    read(MAX_SKIPPED_KEYS, SKIPPED),
  ]);
  const skips = total - restores - deletes - same;
  const heading = headingOf(preview);
  const end =
    notesOf(preview, flags, true) + cutItems(keyList(skipped, skips, flags), process.stderr);
  const usedRows = countRows(heading + end, columnsOf(process.stderr)) + RESERVED_ROWS;
  const freeRows = (process.stderr.rows || Number.POSITIVE_INFINITY) - usedRows;
  const count = Math.max(MIN_WRITTEN_KEYS, Math.min(MAX_WRITTEN_KEYS, freeRows));
  // Both kinds get rows, and the deletions come first.
  const deletedCount = Math.max(Math.ceil(count / 2), count - restored.length);
  const written = [...deleted.slice(0, deletedCount), ...restored].slice(0, count);
  const plan = heading + keyList(written, restores + deletes, flags) + end;
  const totals = Object.entries({ restores, deletes, skips })
    .filter(([, keys]) => keys > 0)
    .map(([verb, keys], i) => `${verb} ${i === 0 ? countKeys(keys) : keys}`);
  const effect = totals.join(', ').replace(/,(?=[^,]*$)/, ' and');
  const question = `This ${effect} in ${clusterName(target)}.`;
  await requireConsent({ plan, question, followsInput: isPiped }, {}, output);
}
