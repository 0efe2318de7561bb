<!-- The secondary recovery, which returns an entire folder to one revision in Compare. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import { compareParams, queryOf } from '../query.ts';

interface Props {
  cluster: ClusterSummary;
  folder: string;
  revision: number;
  disabled: boolean;
}

const { cluster, folder, revision, disabled }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const isWritable = $derived(can(cluster, 'write'));

function compare(): void {
  app.navigate('compare', compareParams(queryOf({ prefix: folder }), cluster.id, revision));
}
</script>

<div class="line">
  <span class="dim sm">{w('folder')}</span>
  <span class="grow"><KeyName shown={folder} /></span>
  {#if isWritable}<span class="dim sm nowrap">{w('restoreFolderEffect')}</span>{/if}
  <Button size="sm" {disabled} testid="history-restore-folder" onclick={compare}>{w(isWritable ? 'restoreFolder' : 'compareSince')}</Button>
</div>

<style>
  .line {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
    padding: var(--s-1) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  .grow {
    flex-basis: 8rem;
  }
</style>
