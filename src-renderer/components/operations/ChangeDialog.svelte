<script lang="ts">
import { type ComponentProps, onDestroy, type Snippet } from 'svelte';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import type { ShellText } from '#lib/code/command.ts';
import { type CommandTarget, undoCommand } from '#lib/code/raftdeck.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import CommandButton from '../commands/CommandButton.svelte';
import Button from '../controls/Button.svelte';
import Meter from '../Meter.svelte';
import WriteDialog from '../overlays/WriteDialog.svelte';
import { keysBulkMessages } from './bulk-messages.ts';
import ChangeStatus from './ChangeStatus.svelte';

interface Props extends ComponentProps<typeof ChangeStatus> {
  title: string;
  intro: string;
  /** The progress text for every phase except undo. */
  progressText: string;
  commandTarget: CommandTarget;
  /** The keys and prefixes that the change writes. */
  places: readonly KeyOrPrefix[];
  onclose: () => void;
  /** The form and the preview. */
  children: Snippet;
  /** The buttons next to Cancel. */
  actions: Snippet;
  /** The equivalent of the checked change. */
  command?: ShellText | null;
}

const {
  run,
  name,
  title,
  intro,
  progressText,
  checkFailed,
  commandTarget,
  places,
  verb,
  onclose,
  children,
  actions,
  command = null,
}: Props = $props();
const t = useT();
const w = useMessages(keysBulkMessages);
const { phase, isWriting, isOver } = $derived(run);

onDestroy(() => run.dispose());

function submit(event: SubmitEvent): void {
  event.preventDefault();
  if (phase === 'form') run.startCheck();
}
</script>

<WriteDialog places={isOver ? [] : places} open {title} {intro} width="620px" testid="{name}-dialog" {onclose}>
  <form class="stack vstack tabular gap-3" onsubmit={submit} data-phase={phase} data-testid="{name}-form" {@attach run.shown}>
    {@render children()}
    {#if phase === 'reading' || phase === 'checking' || isWriting}
      <div class="progress" role="status">
        <Meter value={run.share} label={title} tone="plain" />
        <span class="sm dim">
          {phase === 'undoing'
            ? w('undoing', { n: formatInteger((run.progress?.changed ?? 0) / run.writesPerKey) })
            : progressText}
        </span>
        {#if isWriting}<span class="sm dim">{w('stays')}</span>{/if}
      </div>
    {:else}
      <ChangeStatus {run} {name} {verb} {checkFailed} />
    {/if}
    <button type="submit" hidden aria-hidden="true" tabindex="-1"></button>
  </form>
  {#snippet footer()}
    {#if isWriting}
      <Button testid="{name}-cancel" onclick={() => run.cancel()}>{w('cancelRun')}</Button>
      <Button testid="{name}-leave" onclick={onclose} kbd="Esc">{t('common.close')}</Button>
    {:else if isOver}
      {#if run.undoAction === 'undo' && run.progress !== null}
        <div class="grow">
          <CommandButton command={undoCommand(commandTarget, run.progress.id)} label={w('undoAsCode')} testid="{name}-undo-code" />
        </div>
      {/if}
      {#if run.undoAction !== null}
        <Button icon="history" testid="{name}-undo" onclick={() => run.undo()}>
          {w(run.undoAction)}
        </Button>
      {/if}
      <Button variant="primary" testid="{name}-close" onclick={onclose}>{t('common.close')}</Button>
    {:else}
      <div class="grow"><CommandButton {command} testid="{name}-code" /></div>
      <span data-autofocus><Button onclick={onclose} kbd="Esc">{t('common.cancel')}</Button></span>
      {@render actions()}
    {/if}
  {/snippet}
</WriteDialog>

<style>
  .stack > :global([role='radiogroup']) {
    justify-self: start;
  }
  .progress {
    display: grid;
    gap: 6px;
    min-height: 40px;
    align-content: center;
  }
</style>
