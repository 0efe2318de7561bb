<!-- A decoded request or response. A value shows as a preview, and completely on a click. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import ExactText from '#components/ExactText.svelte';
import ValuePreview from '#components/values/ValuePreview.svelte';
import ValueText from '#components/values/ValueText.svelte';
import type { Fields } from '#contract/clients/rows.ts';
import { useMessages } from '#lib/context.ts';
import { messageLines } from './message-lines.ts';
import { clientsMessages } from './messages.ts';

interface Props extends ClusterAccess {
  title: string;
  fields: Fields;
  isCut: boolean;
  testid: string;
}

const { title, fields, isCut, client, clusterId, testid }: Props = $props();
const w = useMessages(clientsMessages);

const MAX_LINES = 400;
const INDENT_PX = 14;

const lines = $derived(messageLines(fields));
let opened = $state.raw<object | null>(null);
</script>

<section data-testid={testid}>
  <h2 class="strong">{title}</h2>
  {#each lines.slice(0, MAX_LINES) as line (line)}
    <div class="line mono" style:margin-left="{line.depth * INDENT_PX}px">
      <span class="faint flex-none">{line.name}</span>
      {#if line.stored}
        <button
          type="button"
          class="link ell"
          title={w('showValue')}
          aria-expanded={opened === line}
          data-testid="request-value"
          onclick={() => (opened = opened === line ? null : line)}
        ><ValuePreview {client} {clusterId} {...line.stored} /></button>
      {:else if line.text !== undefined}
        <span class="text text-break min-w-0"><ExactText shown={line.text} /></span>
      {/if}
    </div>
    {#if line.stored && opened === line}
      <div class="value border-bottom"><ValueText {client} {clusterId} {...line.stored} /></div>
    {/if}
  {:else}
    <p class="faint">{w('noFields')}</p>
  {/each}
  {#if lines.length > MAX_LINES}<p class="t-warn">{w('moreFields', { n: lines.length - MAX_LINES })}</p>{/if}
  {#if isCut}<p class="t-warn">{w('cut')}</p>{/if}
</section>

<style>
  section {
    padding-block: var(--s-2);
    border-top: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  h2,
  p,
  .line {
    padding-inline: var(--gutter);
  }
  .line {
    display: flex;
    gap: var(--s-2);
    line-height: 19px;
  }
</style>
