<script lang="ts">
import type { Snippet } from 'svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useShortcuts } from '#lib/commands.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from './messages.ts';
import type { HistoryQuery } from './query.ts';
import { keepsPrefix, prefixToApply } from './search.ts';

interface Props {
  cluster: ClusterSummary;
  query: HistoryQuery;
  text: string;
  ontype: (text: string) => void;
  onchoose: (change: Partial<HistoryQuery>) => void;
  /** Moves the focus to the list. */
  onlist: () => void;
  children: Snippet;
}

const { cluster, query, text, ontype, onchoose, onlist, children }: Props = $props();
const w = useMessages(historyMessages);

let field: HTMLInputElement | undefined = $state();

const prefixSwitch = $derived({
  label: w(query.isKey ? 'key' : 'prefix'),
  title: w('prefixHelp'),
  isOn: query.prefix !== '',
  ontoggle: () => setPrefix(query.prefix === '' ? (prefixToApply(text, query) ?? text) : ''),
  testid: 'history-is-prefix',
});
const kinds = $derived(
  (['all', 'deletions', 'own'] as const)
    .filter((only) => only !== 'own' || can(cluster, 'write'))
    .map((value) => ({ value, label: w(`only_${value}`) })),
);
const periods = $derived.by(() => {
  const options = [{ value: '', label: w('sinceOldest') }];
  for (const value of ['10m', '1h', 'visit'] as const) {
    if (can(cluster, 'live') || value === query.since)
      options.push({ value, label: w(`since_${value}`) });
  }
  if (/^\d+$/.test(query.since)) {
    options.push({
      value: query.since,
      label: w('sinceRevision', { revision: Number(query.since) }),
    });
  }
  return options;
});

const group = () => w('title');
useShortcuts(group, () => [{ keys: '/', label: () => w('search'), run: focusField }]);

export function focusField(): void {
  field?.focus();
  field?.select();
}

function setPrefix(prefix: string): void {
  onchoose({ prefix, isKey: false });
}

function type(typed: string): void {
  ontype(typed);
  if (!keepsPrefix(typed, query)) setPrefix('');
}

function onkeydown(event: KeyboardEvent): void {
  if (event.isComposing || !['Enter', 'ArrowDown', 'Escape'].includes(event.key)) return;
  event.preventDefault();
  const prefix = prefixToApply(text, query);
  if (event.key === 'Escape' && text !== '') type('');
  else if (event.key === 'Enter' && prefix !== null) setPrefix(prefix);
  else onlist();
}
</script>

<div class="bar">
  <SearchField
    bind:element={field}
    value={text}
    label={w('search')}
    placeholder={w('searchHint')}
    title={w('searchHelp')}
    width="clamp(160px, 100cqw - 575px, 560px)"
    kbd="/"
    switches={text === '' ? [] : [prefixSwitch]}
    testid="history-prefix"
    oninput={type}
    {onkeydown}
  />
  <Segments value={query.only} label={w('only')} options={kinds} testid="history-only" onchange={(only) => onchoose({ only })} />
  {#if periods.length > 1}
    <Select value={query.since} label={w('period')} hideLabel options={periods} width="170px" testid="history-since" onchange={(since) => onchoose({ since })} />
  {/if}
  {@render children()}
</div>
