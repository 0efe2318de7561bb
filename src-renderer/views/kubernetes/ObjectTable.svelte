<!-- The largest or most rewritten objects, or those that cannot be decoded. A row opens its key. -->
<script lang="ts">
import { problemOf } from '#common/kubernetes/object-problem.ts';
import Badge from '#components/Badge.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type {
  Inventory,
  InventoryObject,
  UndecodedObject,
} from '#contract/kubernetes/inventory.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { formatWrites, routeOfKey } from './groups.ts';
import type { InventoryModel } from './inventory-model.svelte.ts';
import { inventoryMessages } from './messages.ts';

type Listed = InventoryObject | UndecodedObject;

interface Props {
  model: InventoryModel;
  inventory: Inventory;
  store: string;
  onexport: (object: InventoryObject) => void;
}

const { model, inventory, store, onexport }: Props = $props();
const app = useApp();
const w = useMessages(inventoryMessages);

const isUndecoded = $derived(model.tab === 'undecoded');
const ranked = $derived(model.tab === 'largest' ? inventory.largest : inventory.mostRewritten);
const problems = $derived(inventory.undecoded.filter((one) => problemOf(one) !== 'encrypted'));
const objects = $derived(isUndecoded ? problems : ranked);
const keyOf = ({ key }: Listed) => displayBytes(key);
const matches = (object: Listed) => model.matches(keyOf(object));
const total = $derived(
  isUndecoded
    ? inventory.undecodedCount - inventory.encryptedCount
    : inventory.cells.reduce((sum, { count }) => sum + count, 0),
);
const isCapped = $derived(total > objects.length && (isUndecoded || model.filter !== ''));
const lacksDefinition = (key: string) =>
  inventory.withoutDefinition.some((resource) => key.startsWith(`${store}${resource}/`));

const rowAttributes = (object: Listed) => ({
  'data-testid': 'kubernetes-object',
  'data-key': keyOf(object),
});
const problemColumns: Columns<UndecodedObject> = $derived([
  { label: w('object'), kind: 'inline', width: 'minmax(0, max-content)', cell: keyCell },
  {
    label: w('problem'),
    width: grow(240),
    class: 'dim',
    value: (object) => w(problemOf(object), { detail: displayText(object.detail) }),
  },
]);
const columns: Columns<InventoryObject> = $derived([
  { label: w('object'), kind: 'inline', width: grow(140), cell: keyCell },
  numeric(w('currentBytes'), (object) => formatBytes(object.currentBytes)),
  numeric(w('historyBytes'), (object) => formatBytes(object.historyBytes), {
    class: (object) => ({ faint: object.historyBytes === 0 }),
  }),
  numeric(
    w(inventory.historyMs === null ? 'writes' : 'rate'),
    (object) => formatWrites(object.writes, inventory.historyMs),
    { class: (object) => ({ faint: object.writes === 0 }) },
  ),
  { label: w('actions'), kind: 'actions', cell: exportButton },
]);
</script>

{#snippet keyCell(object: Listed)}
  {@const shown = keyOf(object)}
  <button type="button" class="link min-w-0" title={shown} onclick={() => app.navigate('keys', routeOfKey(shown))}>
    <KeyName {shown} prefix={displayText(store)} />
  </button>
  {#if 'count' in object && object.count === 0}<Badge>{w('deleted')}</Badge>
  {:else if lacksDefinition(shown)}<Badge tone="warn" title={w('noDefinitionHint')}>{w('noDefinition')}</Badge>{/if}
{/snippet}

{#snippet exportButton(object: InventoryObject)}
  <IconButton icon="download" size="sm" label={w('exportRow', { name: keyOf(object) })} testid="kubernetes-export-row" onclick={() => onexport(object)} />
{/snippet}

{#if isCapped}<Notice testid="kubernetes-capped">{w('capped', { n: objects.length, total })}</Notice>{/if}
{#if isUndecoded && inventory.encryptedCount > 0}<Notice>{w('unchecked', { n: inventory.encryptedCount })}</Notice>{/if}
{#if !objects.some(matches)}
  <EmptyState title={objects.length === 0 ? w(`none_${model.tab}`) : w('noMatch')} />
{:else if isUndecoded}
  <Table label={w(model.tab)} columns={problemColumns} rows={problems.filter(matches)} {rowAttributes} head="sticky" />
{:else}
  <Table label={w(model.tab)} {columns} rows={ranked.filter(matches)} key={keyOf} {rowAttributes} head="sticky" />
{/if}
