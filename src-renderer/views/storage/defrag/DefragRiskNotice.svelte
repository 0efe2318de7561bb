<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import Notice from '#components/Notice.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { storageMessages } from '../messages.ts';
import type { DefragRun } from './defrag-run.svelte.ts';

const { run }: { run: DefragRun } = $props();
const app = useApp();
const w = useMessages(storageMessages);

const { check } = $derived(run);
const { risk } = $derived(check);
const isComplete = $derived(run.done.length === run.items.length);
const unverified = $derived(
  isComplete ? run.unverified : [...new Set([...(risk?.unverified ?? []), ...run.unverified])],
);

function list(names: readonly string[], type: 'conjunction' | 'disjunction'): string {
  return new Intl.ListFormat(app.i18n.language, { type }).format(names);
}
</script>

{#if check.call.error !== null && !isComplete}
  <Notice tone="warn" testid="defrag-unchecked">
    {w('defragUnchecked', { error: check.call.errorText })}
  </Notice>
{:else if risk?.needsConsent && !isComplete}
  <Notice tone="danger" testid="defrag-no-quorum">
    <b>
      {risk.failing.length === 0
        ? w('defragCut')
        : w('defragFailing', { n: risk.failing.length, names: list(risk.failing, 'conjunction') })}
    </b>
    {w('defragNoQuorum', { names: list(risk.needed, 'disjunction') })}
    <div class="mt-2">
      <Checkbox bind:checked={check.isOutageAccepted} disabled={run.running || check.call.isRunning} testid="defrag-insist">
        {w('defragInsist')}
      </Checkbox>
    </div>
  </Notice>
{/if}
{#if unverified.length > 0}
  <Notice tone="warn" testid="defrag-unverified">
    {w(isComplete ? 'defragWasUnverified' : 'defragUnverified', { names: list(unverified, 'conjunction') })}
  </Notice>
{/if}
