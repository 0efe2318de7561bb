import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayShort, typedBytes } from '#lib/bytes.ts';
import type { AppContext } from '#lib/context.ts';
import { TITLE_CHARS } from '../list/row-label.ts';
import { historyMessages } from '../messages.ts';
import { compareParams, queryOf } from '../query.ts';

/** Returns the secondary recovery, which takes an entire folder back to one revision in Compare. */
export function folderItem(
  app: AppContext,
  cluster: ClusterSummary,
  { folder, revision, isReading }: { folder: string; revision: number; isReading: boolean },
): MenuItem {
  const w = app.i18n.messages(historyMessages);
  const name = displayShort(typedBytes(folder), TITLE_CHARS);
  return {
    id: 'revert-folder',
    label: can(cluster, 'write') ? w('revertFolder', { folder: name }) : w('compareSince'),
    icon: 'tree',
    refusal: isReading ? w('reading') : null,
    run: () =>
      app.navigate('compare', compareParams(queryOf({ prefix: folder }), cluster.id, revision)),
  };
}
