<!-- The header's Reclaim button and its menu. The palette offers the same actions. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { usePalette } from '#lib/commands.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from './messages.ts';
import type { Reclaimable } from './usage/reclaim-estimate.ts';

interface Props {
  /** The first action is Reclaim, and the menu lists the others. */
  actions: readonly [MenuItem, ...MenuItem[]];
  reclaimable: Reclaimable | null;
  isRecommended: boolean;
  isReclaiming: boolean;
}

const { actions, reclaimable, isRecommended, isReclaiming }: Props = $props();
const w = useMessages(storageMessages);

/** The button names no smaller amount, because it would change with every write. */
const MIN_NAMED_BYTES = 1024 * 1024;

const [reclaim, ...others] = $derived(actions);
const label = $derived.by(() => {
  if (isReclaiming) return w('reclaiming');
  const bytes = reclaimable?.isLowerBound === false ? (reclaimable.bytes ?? 0) : 0;
  return bytes < MIN_NAMED_BYTES ? reclaim.label : w('reclaimSize', { size: formatBytes(bytes) });
});

usePalette(() =>
  actions
    .filter(({ refusal }) => !refusal)
    .map(({ id, label: text, icon = 'database', run }) => ({
      id: `storage.${id}`,
      label: () => text,
      icon,
      run,
    })),
);
</script>

<div class="acts">
  <Button
    variant={isRecommended ? 'primary' : 'default'}
    disabled={Boolean(reclaim.refusal)}
    title={reclaim.refusal ?? undefined}
    haspopup="dialog"
    testid="storage-reclaim"
    onclick={reclaim.run}
  >{label}</Button>
  <MoreButton label={w('more')} items={() => others} testid="storage-more" />
</div>
