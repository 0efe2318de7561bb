<!-- The line of metadata below the name of a key. A fact that is empty is left out. -->
<script lang="ts">
import { can } from '#contract/clusters/capabilities.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { afterFrame } from '#lib/after-frame.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDateTime, formatTtl } from '#lib/format.ts';
import type { ClusterProps } from '#lib/view.ts';
import { keysStoreMessages } from '../store-messages.ts';
import KeyClients from './KeyClients.svelte';
import KeyLease from './KeyLease.svelte';
import { keyDetailMessages } from './messages.ts';
import { metadataFacts } from './metadata-facts.ts';
import { timeAgo } from './time-ago.ts';

interface Props extends ClusterProps {
  detail: KeyDetail;
  isPast: boolean;
  /** Adds the facts that are rarely needed. */
  showsAll: boolean;
  onexpired: () => void;
}

const { detail, isPast, showsAll, cluster, client, onexpired }: Props = $props();
const app = useApp();
const w = useMessages(keyDetailMessages);
const storeMessages = useMessages(keysStoreMessages);

const { version, modRevision: revision, lease, metadata } = $derived(detail);
const clusterId = $derived(cluster.id);
const text = $derived(displayBytes(detail.key));
/** etcd records no times, so this is known only if Raftdeck was connected at the time. */
let changedAtMs: number | null = $derived.by(() => {
  void text;
  return null;
});

// The previous time stays until the response, so that the line of a busy key does not flicker.
$effect(() => {
  if (revision === 0) return undefined;
  let isCurrent = true;
  // The keys of one transaction have the same revision.
  void text;
  const input = { clusterId, revisions: [revision] };
  const cancel = afterFrame(async () => {
    const [atMs = null] = await client.call('history.times', input).catch(() => []);
    if (isCurrent) changedAtMs = atMs;
  });
  return () => {
    cancel();
    isCurrent = false;
  };
});

const versionText = $derived.by(() => {
  if (version === 0) return w('versionless', { revision });
  if (changedAtMs === null) return w('versionUntimed', { version, revision });
  const when = timeAgo(app.nowMs - changedAtMs, app.i18n.language) ?? w('justNow');
  return w('versionTimed', { version, when, revision });
});
const storeFacts = $derived(
  metadata
    ? metadataFacts(storeMessages, metadata, app.nowMs).filter(({ isMain }) => showsAll || isMain)
    : [],
);
</script>

<p class="sm faint" data-testid="key-metadata">
  {#if metadata === undefined}
    <span class="fact" title={changedAtMs === null ? undefined : formatDateTime(changedAtMs)} data-testid="key-version">{versionText}</span>
  {/if}
  {#each storeFacts as { label, text, isCode }}
    <span class="fact">{label} <span class:mono={isCode}>{text}</span></span>
  {/each}
  <span class="fact" data-testid="key-size">{formatBytes(detail.valueBytes)}</span>
  {#if showsAll && metadata === undefined}
    <span class="fact" data-testid="key-create">{w('createdAt', { revision: detail.createRevision })}</span>
  {/if}
  {#if lease !== null && can(cluster, 'leases')}
    <KeyLease {client} {clusterId} {lease} {isPast} {onexpired} />
  {:else if lease !== null}
    <!-- kine stores the TTL in seconds in place of a lease ID. -->
    <span class="fact" data-testid="key-ttl">TTL {formatTtl(Number.parseInt(lease, 16), app.i18n.language)}</span>
  {/if}
  {#if !isPast && can(cluster, 'clients')}
    <KeyClients {client} {clusterId} {text} modRevision={revision} />
  {/if}
</p>

<style>
  /* The separator of the first fact of each line is outside the clipped box. */
  p {
    --separator: 14px;
    display: flex;
    flex-wrap: wrap;
    margin: 2px 0 0 calc(-1 * var(--separator));
    clip-path: inset(-4px -4px -4px calc(var(--separator) - 4px));
    line-height: 20px;
  }
  p :global(.fact) {
    position: relative;
    padding-left: var(--separator);
    overflow-wrap: anywhere;
  }
  p :global(.fact::before) {
    content: '·';
    position: absolute;
    left: 5px;
  }
</style>
