<!-- The values of one key before and after a change. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import Notice from '#components/Notice.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyChange } from '#contract/history/history.ts';
import { isSensitive } from '#contract/values/sensitive.ts';
import { displayBytes } from '#lib/bytes.ts';
import { putIf } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';

interface Props {
  client: ContractClient;
  cluster: ClusterSummary;
  change: KeyChange;
  /** The operation whose journal has the values. */
  operationId: string | undefined;
  /** The server still has the previous value. */
  isInHistory: boolean;
  /** More actions on the key. */
  children: Snippet;
}

const { client, cluster, change, operationId, isInHistory, children }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const { key, kind, revision } = $derived(change);
const clusterId = $derived(cluster.id);
const operation = $derived(operationId);
const values = $derived(client.call('history.values', { clusterId, key, revision, operation }));

function stored(value: Uint8Array | null) {
  return value && { clusterId, key, value };
}
</script>

<div class="head">
  <h3 class="mono"><ExactText shown={displayBytes(key)} /></h3>
  <span class="sm dim grow">{w(kind)}</span>
  {@render children()}
  {#if kind !== 'created' && isInHistory}
    <ManifestsButton {client} place={{ key, isPrefix: false }} revision={revision - 1} size="sm" />
  {/if}
  <Button size="sm" variant="quiet" onclick={() => app.navigate('keys', { key: displayBytes(key) })}>{w('openKey')}</Button>
</div>
{#await values then { before, after }}
  {#if before === null && after === null}
    <p class="part sm dim">{w('leaseOnly')}</p>
  {:else}
    <div class="values">
      <ValueDiff {client} before={stored(before)} after={stored(after)} label={w('values')} testid="history-values" />
    </div>
  {/if}
  <!-- The command contains the stored bytes. -->
  {#if kind === 'deleted' && before !== null && can(cluster, 'write') && !isSensitive(key, before)}
    {@const restore = putIf(key, before, 0)}
    <div class="part">
      <CommandButton command={toEtcdctl(restore, cluster)} typescript={toTypeScript(restore, cluster)} label={w('restoreCommand')} testid="history-restore-code" />
    </div>
  {/if}
{:catch error}
  <Notice tone="warn" testid="history-values-failed">{errorText(error)}</Notice>
{/await}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
    padding: var(--s-3) var(--s-3) 0 var(--gutter);
  }
  h3 {
    width: 100%;
    overflow-wrap: anywhere;
  }
  .values {
    display: flex;
    flex: 1;
    min-height: 160px;
  }
  .part {
    padding: var(--s-2) var(--gutter);
  }
</style>
