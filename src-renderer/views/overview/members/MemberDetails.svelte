<script lang="ts">
// The facts about a member that the table omits. Unknown facts are left out.
import CopyButton from '#components/controls/CopyButton.svelte';
import Popover, { type Anchor } from '#components/overlays/Popover.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatLatency } from '#lib/format.ts';
import { overviewMessages } from '../messages.ts';
import { detailText } from '../node-state.ts';
import { isUp, lagOf } from '../overview-model.ts';
import { membersMessages } from './messages.ts';
import type { Row } from './rows.ts';

interface Props {
  row: Row;
  overview: ClusterOverview;
  anchor: Anchor | undefined;
  onclose: () => void;
}

interface Fact {
  label: string;
  text: string | null;
  isCode?: boolean;
}

const { row, overview, anchor, onclose }: Props = $props();
const w = useMessages(membersMessages);
const view = useMessages(overviewMessages);

const { node, member } = $derived(row);
const id = $derived(member?.id ?? node.memberId);
const facts = $derived.by((): Fact[] => {
  const number = (value: number | null | undefined, format: (value: number) => string): string =>
    value == null ? '' : format(value);
  const advertised = member?.clientUrls.some((url) => url !== node.clientUrl)
    ? member.clientUrls
    : [];
  const lag = isUp(node) && node.appliedIndex !== null ? lagOf(node, overview) : null;
  const ofRaft = [
    { label: w('peerUrls'), text: member?.peerUrls.join(', ') ?? node.peerUrl, isCode: true },
    { label: w('term'), text: number(node.term, formatInteger) },
    { label: w('lag'), text: number(lag, formatInteger) },
    { label: w('colSize'), text: number(node.dbSizeBytes, formatBytes) },
    { label: w('inUse'), text: number(node.dbSizeInUseBytes, formatBytes) },
    { label: w('quota'), text: number(node.quotaBytes, formatBytes) },
  ];
  return [
    { label: w('colAddress'), text: node.clientUrl, isCode: true },
    { label: w('advertises'), text: advertised.join(', '), isCode: true },
    ...(can(overview.cluster, 'database') ? [] : ofRaft),
    { label: w('colVersion'), text: node.version },
    { label: w('responseTime'), text: number(node.latencyMs, formatLatency) },
    { label: w('pid'), text: number(node.process?.pid, String) },
    { label: w('problems'), text: detailText(node, view) },
  ].filter(({ text }) => text);
});
</script>

<Popover open {anchor} label={w('detailsOf', { name: node.name })} align="end" testid="member-details" {onclose}>
  <div class="details">
    <h3 class="strong">{node.name}</h3>
    <dl class="kv items-baseline mt-1">
      {#if id !== null}
        <dt class="nowrap">{w('colId')}</dt>
        <dd class="hstack mono gap-1">{id}<CopyButton text={id} label={w('copyId')} /></dd>
      {/if}
      {#each facts as { label, text, isCode }}
        <dt class="nowrap">{label}</dt>
        <dd class:mono={isCode}>{text}</dd>
      {/each}
    </dl>
  </div>
</Popover>

<style>
  .details {
    width: max-content;
    max-width: min(480px, 80vw);
    padding: var(--s-2) var(--s-3);
    overflow-wrap: anywhere;
  }
</style>
