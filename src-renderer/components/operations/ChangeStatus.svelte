<!-- The outcome or the error of a change that is not running. -->
<script lang="ts">
import { asCallError, errorText, isDeclined } from '#api/client.ts';
import { useMessages } from '#lib/context.ts';
import Notice from '../Notice.svelte';
import BulkOutcome from './BulkOutcome.svelte';
import { keysBulkMessages, type OutcomeVerb } from './bulk-messages.ts';
import type { ChangeCheck, ChangeRun } from './change-run.svelte.ts';

interface Props {
  run: ChangeRun<ChangeCheck>;
  /** The prefix of the test IDs. */
  name: string;
  verb: OutcomeVerb;
  checkFailed: (error: string) => string;
}

const { run, name, verb, checkFailed }: Props = $props();
const w = useMessages(keysBulkMessages);
const { phase, isOver } = $derived(run);
</script>

{#if run.isLost}
  <Notice tone="warn" testid="{name}-lost">{w('lost')}</Notice>
{:else if isOver && run.progress !== null}
  <BulkOutcome
    progress={run.progress}
    verb={phase === 'undone' ? 'undo' : verb}
    writesPerKey={run.writesPerKey}
    client={run.client}
    clusterId={run.clusterId}
  />
{:else if run.denial !== null}
  <Notice tone="danger" testid="{name}-error">{errorText(run.denial)}</Notice>
{:else if run.canRun && run.check?.mayRestoreDeleted}
  <Notice tone="warn" testid="{name}-unchecked">{w('mayRestoreDeleted')}</Notice>
{/if}
{#if run.error !== null && !run.isLost}
  {@const error = errorText(run.error)}
  <Notice tone="danger" testid="{name}-error">
    {#if run.isRefused && isDeclined(asCallError(run.error))}{error}
    {:else if run.isRefused}{run.mayHaveStarted ? run.writeErrorText : w('refused', { error })}
    {:else if isOver}{w('failed', { error })}
    {:else}{checkFailed(error)}{/if}
  </Notice>
{/if}
