<script lang="ts">
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { FAILURES, type Failure, takesPrefix } from '#contract/raft/failures.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { clientMessages } from './client-messages.ts';
import type { RaftModel } from './raft-model.svelte.ts';

const { model, refusal }: { model: RaftModel; refusal: string } = $props();
const app = useApp();
const w = useMessages(clientMessages);

async function trigger(): Promise<void> {
  const { failure } = model;
  const result = await model.trigger();
  if (result === null) return;
  app.toasts.done(w(`${failure}_done`, { leader: result.leader, n: result.count }));
}
</script>

<div class="flex-column gap-3 border-bottom inset-3">
  <p class="sm dim">{w('note')}</p>
  <Select
    label={w('failure')}
    value={model.failure}
    options={FAILURES.map((value) => ({ value, label: w(value) }))}
    testid="failure-kind"
    onchange={(failure: Failure) => model.chooseFailure(failure)}
  />
  {#if takesPrefix(model.failure)}
    <TextField
      label={w('prefix')}
      placeholder={w('prefixAll')}
      mono
      bind:value={model.prefix}
      testid="failure-prefix"
    />
  {/if}
  <div>
    <span class="field-label">{w('effect')}</span>
    <p class="sm">{w(`${model.failure}_effect`)}</p>
  </div>
  <div>
    <span class="field-label">{w('remedy')}</span>
    <p class="sm">{w(`${model.failure}_remedy`)}</p>
  </div>
  <Button
    variant="danger"
    busy={model.busy === 'inject'}
    busyLabel={w('triggering')}
    disabled={refusal !== ''}
    title={refusal || undefined}
    testid="failure-trigger"
    onclick={() => void trigger()}>{w('trigger')}</Button>
  <CallError call={model.call} text={(error) => w('failed', { error })} />
</div>
