import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { ReclaimPlan } from '#contract/storage/reclaim.ts';
import { inShell, linesOf, type ShellText } from '#lib/code/command.ts';
import { compactCommand, etcdctl } from '#lib/code/etcdctl.ts';
import type { CommandTarget } from '#lib/code/raftdeck.ts';

/** If `keepRevisions` is null, the command keeps the entire history. */
export function reclaimCommand(
  { cluster, dataDir }: CommandTarget,
  keepRevisions: number | null,
  isForced: boolean,
): ShellText {
  return inShell({
    words: [
      ...[
        'raftdeck',
        'storage',
        keepRevisions === null ? 'defragment' : 'reclaim',
        '--cluster',
        cluster.id,
      ],
      ...(dataDir === null ? [] : ['--data-dir', dataDir]),
      ...(!keepRevisions ? [] : ['--keep-revisions', `${keepRevisions}`]),
      ...(isForced ? ['--force'] : []),
      ...(keepRevisions === null ? [] : ['--yes']),
    ],
  });
}

/** Returns the same steps for etcdctl. `defragCommands` has one command for each member, in order. */
export function reclaimScript(
  settings: ClientSettings,
  { isFull, isCorrupt, members }: ReclaimPlan,
  compactTo: number | null,
  defragCommands: readonly ShellText[],
): ShellText {
  return linesOf([
    ...(compactTo === null ? [] : [compactCommand(settings, compactTo, true)]),
    ...(members.length === 0 ? [] : defragCommands),
    // `alarm disarm` clears all alarms, which would re-enable writes on a corrupt cluster.
    ...(isFull && !isCorrupt ? [etcdctl(settings, 'alarm', 'disarm')] : []),
  ]);
}
