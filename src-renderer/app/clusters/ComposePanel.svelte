<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { toCompose } from '#lib/code/compose.ts';
import { useMessages } from '#lib/context.ts';
import { clusterAppearanceMessages } from './appearance-messages.ts';
import { exposureText } from './client-host.ts';
import { clientHostMessages } from './client-host-messages.ts';

interface Props {
  /** With the client settings of the selected user. */
  cluster: ClusterSummary;
  hasAuthentication: boolean;
  onchange: () => void;
}

/** The tab of "Connect a client" for an application in a container. */
const { cluster, hasAuthentication, onchange }: Props = $props();
const a = useMessages(clusterAppearanceMessages);
const w = useMessages(clientHostMessages);

const { clientHost } = $derived(cluster);
</script>

<div class="vstack">
  {#if clientHost === undefined}
    <p class="sm dim" data-testid="compose-loopback">{w('loopbackOnly')}</p>
    {#if !can(cluster, 'processes')}<p class="sm dim">{w('testOption')}</p>{/if}
  {:else}
    <CodeLine code={toCompose(cluster, clientHost)} label={a('copySettings')} testid="connection-code" />
    <p class="xs faint">{a('note_compose')}</p>
    {#if cluster.tls !== undefined}<p class="xs faint">{a('note_composeFiles')}</p>{/if}
    {#if cluster.user !== undefined}<p class="xs faint">{a('note_passwordVariable')}</p>{/if}
    {#if cluster.certificates === undefined && !hasAuthentication}
      <p class="xs t-warn" data-testid="compose-warning">{exposureText(clientHost)}</p>
    {/if}
  {/if}
  {#if can(cluster, 'processes') && !cluster.readOnly}
    <div><Button size="sm" testid="compose-change" onclick={onchange}>{w('change')}</Button></div>
  {/if}
</div>
