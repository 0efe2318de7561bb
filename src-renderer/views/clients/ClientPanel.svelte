<!-- The selected client, with its watches, leases and locks. -->
<script lang="ts">
import { type ClusterAccess, errorText } from '#api/client.ts';
import { spanText } from '#common/clients/wording.ts';
import FactStrip from '#components/FactStrip.svelte';
import KeyName from '#components/KeyName.svelte';
import type { ClientLease, ClientView, ClientWatch, WatchCause } from '#contract/clients/rows.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDuration, joinSentences } from '#lib/format.ts';
import { Polled } from '#lib/poll.svelte.ts';
import { clientsMessages } from './messages.ts';

interface Props extends ClusterAccess {
  view: ClientView;
}

const { view, client, clusterId }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);

const POLL_MS = 1_000;
const MAX_ADDRESSES = 3;

const detail = new Polled(
  POLL_MS,
  () => view.id,
  (id) => client.call('clients.detail', { clusterId, client: id }),
);
const facts = $derived.by(() => {
  const more = view.addresses.length - MAX_ADDRESSES;
  const addresses = view.addresses.slice(0, MAX_ADDRESSES).join(', ');
  return [
    { label: w('client'), text: displayText(view.name) },
    { label: w('pid'), text: view.pid === null ? null : `${view.pid}` },
    { label: w('connectedTo'), text: view.nodes.join(', ') },
    { label: w('user'), text: displayText(view.user) },
    { label: w('library'), text: displayText(view.library) },
    {
      label: w('address'),
      text: more > 0 ? `${addresses} ${w('moreKeys', { n: more })}` : addresses,
      isCode: true,
    },
  ];
});

function causeText(cause: WatchCause): string {
  if (cause.kind === 'oneKey') return w('oneKey', { n: cause.n });
  if (cause.kind !== 'future') return w(cause.kind);
  return w('future', { startRevision: cause.startRevision, revision: cause.revision });
}

function watchText({ events, isEmpty, causes }: ClientWatch): string {
  const reasons = joinSentences(...causes.map(causeText));
  if (events > 0) return [w('events', { n: events }), reasons].filter(Boolean).join(' · ');
  if (causes.length === 0) return w(isEmpty ? 'noEventsNoKeys' : 'noEvents');
  // A watch on one key is empty because it lacks the prefix option, which is the more useful fact.
  const isMisplaced = isEmpty && !causes.some(({ kind }) => kind === 'oneKey');
  return joinSentences(w(isMisplaced ? 'noEventsNoKeysYet' : 'noEventsYet'), reasons);
}

function leaseText({ ttl, sinceMs, isRenewed }: ClientLease): string {
  const ago = formatDuration(Math.max(0, app.nowMs - sinceMs), app.i18n.language);
  return w(isRenewed ? 'renewedAgo' : 'grantedAgo', { ttl, ago });
}
</script>

{#snippet link(label: string, params: Record<string, string>)}
  <button type="button" class="link min-w-0" title={label} onclick={() => app.navigate('leases', params)}><KeyName shown={label} /></button>
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls must take the focus) -->
<section tabindex="0" aria-label={displayText(view.name)} data-testid="client-panel">
  <FactStrip {facts} />
  {#if detail.error !== null}
    <p class="t-danger" role="alert">{errorText(detail.error)}</p>
  {:else if detail.value !== null}
    {@const { watches, leases, locks } = detail.value}
    <ul>
      {#each watches as watch, index (index)}
        {@const isSuspect = watch.isEmpty || (watch.events === 0 && watch.causes.length > 0)}
        <li class="subgrid-row" data-testid="client-watch">
          <span class="faint">{w('watch')}</span>
          <span class="name flex-row min-w-0" title={spanText(watch)}><KeyName shown={spanText(watch)} /></span>
          <span class={isSuspect ? 't-warn' : 'dim'}>{watchText(watch)}</span>
        </li>
      {/each}
      {#each leases as lease (lease.id)}
        {@const [key] = lease.keys}
        <li class="subgrid-row" data-testid="client-lease">
          <span class="faint">{w('lease')}</span>
          <span class="name flex-row min-w-0">
            {@render link(key === undefined ? formatLeaseId(lease.id) : displayBytes(key), { id: lease.id })}
            {#if lease.keyCount > 1}<span class="faint nowrap">{w('moreKeys', { n: lease.keyCount - 1 })}</span>{/if}
          </span>
          <span class="dim">{leaseText(lease)}</span>
        </li>
      {/each}
      {#each locks as { name, isHolder }, index (index)}
        <li class="subgrid-row" data-testid="client-lock">
          <span class="faint">{w('lock')}</span>
          {@render link(displayBytes(name), { tab: 'locks', lock: displayBytes(name) })}
          <span class="dim">{isHolder === null ? '' : w(isHolder ? 'holder' : 'waiter')}</span>
        </li>
      {/each}
    </ul>
    {#if watches.length + leases.length === 0}<p class="faint">{w('noHoldings')}</p>{/if}
  {/if}
</section>

<style>
  section {
    flex: none;
    max-height: 35%;
    padding-block: var(--s-2);
    border-bottom: 1px solid var(--line-2);
    overflow: auto;
    font-size: var(--text-sm);
    outline-offset: -2px;
  }
  p,
  ul {
    padding-inline: var(--gutter);
  }
  ul {
    display: grid;
    grid-template-columns: auto minmax(0, max-content) minmax(30%, 1fr);
    column-gap: var(--s-4);
  }
  li {
    align-items: center;
    min-height: 24px;
  }
</style>
