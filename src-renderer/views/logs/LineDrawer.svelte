<script lang="ts">
import CopyButton from '#components/controls/CopyButton.svelte';
import ExactText from '#components/ExactText.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import type { LogLine } from '#contract/logs/logs.ts';
import { useMessages } from '#lib/context.ts';
import { formatClockMs, formatDateTime } from '#lib/format.ts';
import { lineJson, type MemberNames, nameMembers } from './log-buffer.svelte.ts';
import { logsMessages } from './messages.ts';

interface Props {
  line: LogLine;
  names: MemberNames;
  onclose: () => void;
}

const { line, names, onclose }: Props = $props();
const w = useMessages(logsMessages);

const fields = $derived(Object.entries(line.fields));
const time = $derived(
  line.atMs === null
    ? w('unknownTime')
    : `${formatDateTime(line.atMs).slice(0, 10)} ${formatClockMs(line.atMs)}`,
);

function pretty(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value, null, 2);
}
</script>

<Drawer
  label={w('detail', { seq: line.seq, node: line.node })}
  width="400px"
  testid="log-detail"
  {onclose}
>
  {#snippet header()}
    <span class="med ell">{line.node}</span>
    <span class="faint sm">{time}</span>
    <CopyButton text={() => lineJson(line)} label={w('copyLine')} />
  {/snippet}
  <p class="message" translate="no"><ExactText lines={line.message} /></p>
  <div class="section-head inset"><h2>{w('fields')}</h2></div>
  {#if fields.length === 0}
    <p class="none inset">{w('noFields')}</p>
  {:else}
    <dl class="inset">
      {#each fields as [key, value] (key)}
        <dt class="faint mt-2" translate="no">{key}</dt>
        <dd class="mono"><ExactText lines={nameMembers(pretty(value), names, true)} /></dd>
      {/each}
    </dl>
  {/if}
</Drawer>

<style>
  .message {
    padding: 0 var(--gutter) var(--s-4);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
  .none {
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  dl {
    font-size: var(--text-sm);
    line-height: 18px;
    padding-bottom: var(--s-4);
  }
  dd {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
