<!-- Warns above every view of a snapshot that is damaged, or that is one of several in its archive. -->
<script lang="ts">
import Notice from '#components/Notice.svelte';
import { isUnreliable, type SnapshotInfo } from '#contract/snapshots/info.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import { openSnapshotMessages } from './messages.ts';

const MAX_NAMES = 3;

const { info }: { info: SnapshotInfo } = $props();
const w = useMessages(openSnapshotMessages);

const damage = $derived.by(() => {
  const missingBytes = info.damage?.missingBytes ?? 0;
  if (missingBytes > 0) return w('truncated', { size: formatBytes(missingBytes) });
  return w(info.damage ? 'damaged' : 'mismatch');
});
const others = $derived.by(() => {
  const names = info.otherEntries ?? [];
  return (
    displayText(names.slice(0, MAX_NAMES).join(', ')) + (names.length > MAX_NAMES ? ', …' : '')
  );
});
</script>

{#if isUnreliable(info)}
  <Notice tone="warn" testid="snapshot-damage">{joinSentences(damage, w('unreliable'))}</Notice>
{/if}
{#if others !== ''}
  <Notice testid="snapshot-entry">{w('otherEntries', { entry: displayText(info.archiveEntry ?? ''), others })}</Notice>
{/if}
