<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import ValueGate from '#components/values/ValueGate.svelte';
import { useMessages } from '#lib/context.ts';
import { keysTxnMessages } from './messages.ts';
import type { Operator, Target, TxnDraft } from './txn-draft.svelte.ts';

interface Props {
  draft: TxnDraft;
  /** Whether the user has tried to run the transaction. The empty-key error is hidden until then. */
  tried: boolean;
}

const { draft, tried }: Props = $props();
const w = useMessages(keysTxnMessages);

const TARGETS: readonly Target[] = ['mod', 'create', 'version', 'value'];
const OPERATORS: readonly Operator[] = ['=', '!=', '<', '>'];
const targets = $derived(TARGETS.map((value) => ({ value, label: w(value) })));
const operators = OPERATORS.map((value) => ({ value, label: value }));

function keyError(id: number): string | null {
  const problem = draft.problems.get(id);
  return problem === 'noKey' && tried ? w('noKey') : null;
}
</script>

{#each draft.compare as row (row.id)}
  <div class="row" data-testid="txn-compare">
    <TextField
      bind:value={row.key}
      label={w('key')}
      hideLabel
      placeholder={w('key')}
      mono
      error={keyError(row.id)}
      testid="txn-compare-key"
    />
    <Select bind:value={row.target} label={w('target')} hideLabel options={targets} testid="txn-compare-target" />
    <Select bind:value={row.operator} label={w('operator')} hideLabel options={operators} testid="txn-compare-operator" />
    <ValueGate hasValue={row.target === 'value' && row.value !== ''}>
      <TextField
        bind:value={row.value}
        label={w('wanted')}
        hideLabel
        mono
        hint={row.target !== 'value' && row.value === '0' ? w('absent') : undefined}
        error={draft.problems.get(row.id) === 'notNumber' ? w('notNumber') : null}
        testid="txn-compare-value"
      />
    </ValueGate>
    <IconButton icon="close" label={w('remove')} testid="txn-remove" onclick={() => draft.remove(row.id)} />
  </div>
{:else}
  <p class="sm dim">{w('compareNone')}</p>
{/each}

<style>
  .row {
    display: grid;
    grid-template-columns: 140px 64px minmax(0, 1fr) auto;
    align-items: start;
    gap: var(--s-2);
    margin-bottom: var(--s-2);
  }
  /* The key has its own line. */
  .row > :global(:first-child) {
    grid-column: 1 / -1;
  }
</style>
