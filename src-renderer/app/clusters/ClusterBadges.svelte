<script lang="ts">
import Icon from '#components/Icon.svelte';
import UnverifiedTls from '#components/UnverifiedTls.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages, useT } from '#lib/context.ts';
import { protectionSource } from '#lib/shared-protections.ts';
import { exposureText } from './client-host.ts';
import { clientHostMessages } from './client-host-messages.ts';
import { guardMessages } from './guard-messages.ts';
import { localClusterMessages } from './local-messages.ts';
import { clusterMenuMessages } from './menu-messages.ts';

const { cluster }: { cluster: ClusterSummary } = $props();
const t = useT();
const l = useMessages(localClusterMessages);
const g = useMessages(guardMessages);
const h = useMessages(clientHostMessages);
const m = useMessages(clusterMenuMessages);

const source = $derived(protectionSource(cluster));
</script>

{#if cluster.skipsTlsVerification}
  <span class="unverified flex mr-1"><UnverifiedTls /></span>
{/if}
{#if cluster.clientHost !== undefined}
  {@const isSecure = cluster.certificates !== undefined}
  {@const warning = isSecure ? '' : ` ${exposureText(cluster.clientHost)}`}
  <span class="badge" class:plain={isSecure} title={h('badgeTitle', { name: cluster.clientHost.name }) + warning} data-testid="shared">
    {h('badge')}
  </span>
{/if}
{#if cluster.throwAway}
  <span class="badge plain" title={l('throwAwayWhy')} data-testid="throw-away">
    {l('throwAway')}
  </span>
{/if}
{#if cluster.readOnly || !can(cluster, 'write')}
  <span class="badge" class:plain={!can(cluster, 'write')} title={source === null ? t('cluster.readOnlyWhy') : m('readOnlyVia', { name: source.name })} data-testid="read-only">
    <Icon name="lock" size={12} />
    <span class="word">{t('cluster.readOnly')}</span>
  </span>
{:else if cluster.guarded}
  <span class="badge" title={source === null ? g('guardedWhy') : m('guardedVia', { name: source.name })} data-testid="guarded">
    <Icon name="shield" size={12} />
    <span class="word">{g('guarded')}</span>
  </span>
{/if}

<style>
  .badge {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    margin-right: var(--s-1);
    padding: 1px 8px;
    border-radius: var(--r-1);
    background: var(--warn-soft);
    color: var(--warn);
    font-size: var(--text-sm);
    white-space: nowrap;
  }
  .unverified > :global(.badge) {
    height: 22px;
    font-size: var(--text-sm);
    font-weight: var(--weight-regular);
  }
  /* Two badges with text would leave no space for the name. */
  @media (max-width: 1200px) {
    .unverified ~ .badge {
      height: 22px;
    }
    .unverified ~ .badge .word {
      position: absolute;
      width: 1px;
      clip-path: inset(50%);
    }
  }
  .badge.plain {
    background: var(--bg-3);
    color: var(--fg-2);
  }
</style>
