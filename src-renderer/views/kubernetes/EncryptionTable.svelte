<!-- The number of objects for each encryption key, and of Secrets in clear text. A row opens its objects. -->
<script lang="ts">
import EmptyState from '#components/EmptyState.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { EncryptionGroup, Inventory } from '#contract/kubernetes/inventory.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { CLEAR_TEXT, encryptionIdOf, encryptionNameOf, MAX_ROWS, routeOfKey } from './groups.ts';
import type { InventoryModel } from './inventory-model.svelte.ts';
import { inventoryMessages } from './messages.ts';

interface Props {
  model: InventoryModel;
  inventory: Inventory;
  store: string;
}

const { model, inventory, store }: Props = $props();
const app = useApp();
const w = useMessages(inventoryMessages);

const { encryption: groups } = $derived(inventory);
const find = (id: string | null) =>
  groups.filter((group) => id === encryptionIdOf(group) || id === encryptionNameOf(group));
const countOf = (some: EncryptionGroup[]) => some.reduce((sum, { count }) => sum + count, 0);
const label = (group: EncryptionGroup) =>
  group.provider === '' ? w('clearText') : displayText(encryptionNameOf(group));
const opened = $derived(find(model.encryptionKey));
const listed = $derived(groups.filter((group) => model.matches(label(group), group.keyId ?? '')));
const names = $derived(opened.flatMap(({ keys }) => keys.map(displayBytes)).sort());
const matching = $derived(names.filter((name) => model.matches(name)));
const total = $derived(groups.reduce((sum, { secrets }) => sum + secrets, 0));
const clear = $derived(countOf(find(CLEAR_TEXT)));
const unnamed = $derived(countOf(groups.filter(({ keyId }) => keyId === null)));

const columns: Columns<EncryptionGroup> = $derived([
  { label: w('encryptionKey'), kind: 'inline', width: grow(140), cell: groupCell },
  groups.some(({ keyId }) => keyId !== undefined) && {
    label: w('keyId'),
    // IDs often differ only at their end, so they wrap.
    kind: 'prose',
    width: 'minmax(200px, 3fr)',
    cell: keyIdCell,
  },
  numeric(w('secrets'), (group) => group.secrets),
  numeric(w('otherObjects'), (group) => group.count - group.secrets),
]);
const keyColumns: Columns<string> = $derived([
  { label: w('object'), kind: 'inline', width: grow(140), cell: keyCell },
]);
</script>

{#snippet groupCell(group: EncryptionGroup)}
  <button type="button" class="link ell min-w-0" onclick={() => model.open(null, encryptionIdOf(group))}>{label(group)}</button>
{/snippet}

{#snippet keyIdCell({ keyId }: EncryptionGroup)}
  {#if keyId === null}<span class="t-warn">{w('keyIdUnknown')}</span>
  {:else}<span class="mono text-break" translate="no">{displayText(keyId ?? '')}</span>{/if}
{/snippet}

{#snippet keyCell(shown: string)}
  <button type="button" class="link min-w-0" title={shown} onclick={() => app.navigate('keys', routeOfKey(shown))}>
    <KeyName {shown} prefix={displayText(store)} />
  </button>
{/snippet}

{#if groups.length === 0}
  <EmptyState title={w('none_encryption')} />
{:else if model.encryptionKey === null}
  <Notice tone={clear > 0 ? 'warn' : 'plain'} testid="kubernetes-encryption">
    {clear > 0 ? w('someClear', { n: clear, total }) : w(inventory.isRestricted ? 'noReadableClear' : 'noneClear')}
    {#if !inventory.isRestricted && unnamed === 0 && listed.length === groups.length}
      {w('unlistedKeys', { prefix: displayText(store) })}
    {/if}
  </Notice>
  {#if unnamed > 0}<Notice tone="warn" testid="kubernetes-unnamed-keys">{w('unnamedKeys', { n: unnamed })}</Notice>{/if}
  {#if listed.length === 0}
    <EmptyState title={w('noMatch')} text={w('filtersKeys')} />
  {:else}
    <Table label={w('encryption')} {columns} rows={listed} key={encryptionIdOf} />
  {/if}
{:else}
  {#if countOf(opened) > names.length}
    <Notice>{w('capped', { n: names.length, total: countOf(opened) })}</Notice>
  {/if}
  {#if matching.length === 0}
    <EmptyState title={w(opened.length === 0 ? 'noneWithKey' : 'noMatch')} />
  {:else}
    <Table label={w('count')} columns={keyColumns} rows={matching.slice(0, MAX_ROWS)} head="sticky" />
    {#if matching.length > MAX_ROWS}<p class="sm dim inset-2">{w('more', { n: matching.length - MAX_ROWS })}</p>{/if}
  {/if}
{/if}
