/** Generates the `raftdeck keys revert` command that does the same as the dialog. */

import { MAX_COMMAND_KEYS } from '#contract/keys/bulk-limits.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import type { ShellText } from '#lib/code/command.ts';
import { type CommandTarget, keysCommand, ruleWords } from '#lib/code/raftdeck.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

/** Returns null if no command is exactly equivalent. The command cannot limit a revision to a single key. */
export function revertCommand(
  where: CommandTarget,
  { filter, keys, revision, selection, isNet }: RevisionTarget,
  rules: PlanRules,
): ShellText | null {
  const { except: overwrites = [] } = rules;
  if (filter.isKey || keys !== undefined) return null;
  const revisions = (selection?.map((one) => one.revision) ?? [revision]).sort((a, b) => a - b);
  // Among net changes, only a revision that is named individually is certain to be read exactly.
  const words = isNet ? revisions.map(String) : asRanges(revisions);
  if (words.length + overwrites.length > MAX_COMMAND_KEYS) return null;
  const options = [
    ...(filter.prefix.length > 0 ? ['--prefix', filter.prefix] : []),
    ...(filter.onlyDeletions ? ['--deleted'] : []),
    ...ruleWords(rules),
    ...overwrites.flatMap((key) => ['--overwrite', key]),
  ];
  return keysCommand(where, 'revert', options, words);
}

/** A range never spans a gap, because the revisions in it may be changes that the user has not selected. */
function asRanges(revisions: readonly number[]): string[] {
  const firsts = revisions.filter((revision, i) => revisions[i - 1] !== revision - 1);
  const lasts = revisions.filter((revision, i) => revisions[i + 1] !== revision + 1);
  return firsts.map((first, i) => (first === lasts[i] ? `${first}` : `${first}..${lasts[i]}`));
}
