<!-- The rows of a `kv` list that state what a defragmentation costs. -->
<script lang="ts">
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from '../messages.ts';
import { copyBytes } from '../quota.ts';

/** `losesQuorum` is true if a check has found that the other members are not a working quorum. */
const { view, losesQuorum }: { view: StorageView; losesQuorum: boolean } = $props();
const w = useMessages(storageMessages);

const effect = $derived.by(() => {
  const voters =
    view.members.filter(({ role }) => role !== 'learner').length + view.unreachable.length;
  if (voters === 1) return 'defragEffectSingle';
  return voters === 2 || losesQuorum ? 'defragEffectOutage' : 'defragEffect';
});
</script>

<dt class="nowrap">{w('defragRowEffect')}</dt>
<dd class:t-warn={effect !== 'defragEffect'}>{w(effect)}</dd>
<dt class="nowrap">{w('defragRowNeeds')}</dt>
<dd class:t-warn={view.defragNeedsRoom} data-testid="defrag-room">
  {w(view.defragNeedsRoom ? 'defragDiskSpaceCrash' : 'defragDiskSpace', { size: formatBytes(copyBytes(view)) })}
</dd>
<dt class="nowrap">{w('defragRowBackups')}</dt>
<dd>{w('defragBackups')}</dd>
