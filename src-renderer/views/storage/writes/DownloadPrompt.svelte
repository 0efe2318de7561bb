<!-- Asks before a download that may outlast the free space. -->
<script lang="ts">
import { onMount } from 'svelte';
import type { DownloadRisk } from '#common/snapshots/download-risk.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatDuration } from '#lib/format.ts';
import { writeMessages } from './messages.ts';

const { risk, onanswer }: { risk: DownloadRisk; onanswer: (isAccepted: boolean) => void } =
  $props();
const app = useApp();
const t = useT();
const w = useMessages(writeMessages);

let cancel: HTMLButtonElement | undefined = $state();
const amounts = $derived({
  time: formatDuration(Math.max(1_000, risk.leftMs), app.i18n.language),
  size: formatBytes(risk.sizeBytes),
  rate: formatBytes(risk.neededBytesPerSecond),
});

// The button that started the download may be far from here, so the focus moves to the prompt and back.
onMount(() => {
  const opener = document.activeElement;
  cancel?.focus();
  return () => opener instanceof HTMLElement && opener.focus();
});
</script>

<Notice tone="warn" testid="download-prompt">
  <span class="med">{w('riskTitle')}</span>
  {w('risk', amounts)}
  {#snippet action()}
    <span class="flex-row">
      <Button size="sm" testid="download-anyway" onclick={() => onanswer(true)}>{w('downloadAnyway')}</Button>
      <Button size="sm" testid="download-cancel" bind:element={cancel} onclick={() => onanswer(false)}>{t('common.cancel')}</Button>
    </span>
  {/snippet}
</Notice>
