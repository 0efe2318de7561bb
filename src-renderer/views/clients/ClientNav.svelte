<script lang="ts">
import type { ClientView } from '#contract/clients/rows.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { shownPid } from './client-names.ts';
import { clientsMessages } from './messages.ts';

interface Props {
  clients: readonly ClientView[];
  /** The names that several clients have. */
  shared: ReadonlySet<string>;
  selected: string | undefined;
  isHidden: (client: ClientView) => boolean;
  onselect: (id: string | undefined) => void;
}

const { clients, shared, selected, isHidden, onselect }: Props = $props();
const w = useMessages(clientsMessages);
const scroll = useScroll('clients');

function summary(client: ClientView): string {
  const { pid, isConnected, runs, nodes, user, library, watches, leases, locks } = client;
  const counts = [
    watches > 0 && w('watchCount', { n: watches }),
    leases > 0 && w('leaseCount', { n: leases }),
    locks > 0 && w('lockCount', { n: locks }),
  ].filter(Boolean);
  const parts = [
    isHidden(client) && w('isHidden'),
    runs.length > 0 ? w('runCount', { n: runs.length }) : !isConnected && w('disconnected'),
    nodes.length > 0 && w('usesNodes', { nodes: nodes.join(', ') }),
    user,
    ...(counts.length > 0 ? counts : [pid !== null && library]),
  ];
  return displayText(parts.filter(Boolean).join(' · '));
}

function rate(perSecond: number): string {
  return perSecond < 10 && perSecond > 0
    ? perSecond.toFixed(1)
    : formatInteger(Math.round(perSecond));
}
</script>

<nav class="flex-column" aria-label={w('clientsLabel')}>
  <div class="fill-scroll" {@attach scroll.attach}>
    <button type="button" aria-current={selected === undefined} data-testid="clients-all" onclick={() => onselect(undefined)}>
      {w('allClients')}
    </button>
    {#each clients as one (one.id)}
      {@const pid = shownPid(one, shared)}
      <button type="button" aria-current={selected === one.id} data-testid="client-row" onclick={() => onselect(one.id)}>
        <span class="line flex-row min-w-0">
          <span class={['grow name text-break', one.isConnected ? 'med' : 'dim']}>{displayText(one.name)}{#if pid}{` (${pid})`}{/if}</span>
          {#if one.perSecond !== null && one.isConnected}
            <span class="num dim">{w('perSecond', { n: rate(one.perSecond) })}</span>
          {/if}
        </span>
        <span class="xs faint name text-break">{summary(one)}</span>
      </button>
    {/each}
  </div>
</nav>

<style>
  nav {
    min-height: 0;
    border-right: 1px solid var(--line-1);
  }
  button {
    display: grid;
    align-content: center;
    width: 100%;
    min-height: var(--h-bar);
    padding: 6px var(--s-3) 6px var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
    text-align: left;
    outline-offset: -2px;
  }
  button:hover {
    background: var(--row-hover);
  }
  button[aria-current="true"] {
    background: var(--accent-soft);
    box-shadow: inset 2px 0 0 var(--accent);
  }
</style>
