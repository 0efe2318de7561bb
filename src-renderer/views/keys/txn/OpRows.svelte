<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import ValueInput from '../ValueInput.svelte';
import { keysTxnMessages } from './messages.ts';
import { type Branch, chooseLease, type Kind, leaseOf, type TxnDraft } from './txn-draft.svelte.ts';

interface Props {
  draft: TxnDraft;
  branch: Branch;
  tried: boolean;
}

const { draft, branch, tried }: Props = $props();
const w = useMessages(keysTxnMessages);

const MAX_VALUE_ROWS = 10;
const KINDS: readonly Kind[] = ['put', 'get', 'delete'];
const kinds = $derived(KINDS.map((value) => ({ value, label: w(value) })));

function keyError(id: number): string | null {
  const problem = draft.problems.get(id);
  return problem === 'noKey' && tried ? w('noKey') : null;
}
</script>

{#each draft[branch] as row (row.id)}
  <div class="row" class:put={row.kind === 'put'} data-testid="txn-{branch}">
    <Select bind:value={row.kind} label={w('kind')} hideLabel options={kinds} testid="txn-kind" />
    <TextField
      bind:value={row.key}
      label={w('key')}
      hideLabel
      placeholder={w('key')}
      mono
      error={keyError(row.id)}
      testid="txn-key"
    />
    {#if row.kind !== 'put'}
      <span class="check"><Checkbox bind:checked={row.isPrefix} testid="txn-prefix">{w('prefix')}</Checkbox></span>
    {/if}
    <IconButton icon="close" label={w('remove')} testid="txn-remove" onclick={() => draft.remove(row.id)} />
    {#if row.kind === 'put'}
      {@const rows = Math.max(2, row.value.split('\n', MAX_VALUE_ROWS).length)}
      <div class="value">
        <ValueInput bind:value={row.value} label={w('newValue')} withLabel {rows} testid="txn-value" />
      </div>
      <TextField
        bind:value={() => leaseOf(row), (lease) => chooseLease(row, lease)}
        label={w('lease')}
        placeholder={w('leaseHint')}
        mono
        error={draft.problems.get(row.id) === 'notHex' ? w('notHex') : null}
        testid="txn-lease"
      />
    {/if}
  </div>
{:else}
  <p class="sm dim">{w('branchNone')}</p>
{/each}

<style>
  .row {
    display: grid;
    grid-template-columns: 104px minmax(0, 1fr) auto auto;
    align-items: start;
    gap: var(--s-2);
    margin-bottom: var(--s-2);
  }
  .row.put {
    grid-template-columns: 104px minmax(0, 1fr) 160px auto;
  }
  .put > :global(:nth-child(2)) {
    grid-column: 2 / 4;
  }
  .value {
    grid-column: 1 / 3;
  }
  .check {
    padding-top: 5px;
  }
</style>
