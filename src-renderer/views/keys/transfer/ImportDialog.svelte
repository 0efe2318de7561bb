<script lang="ts">
import Button from '#components/controls/Button.svelte';
import ChangeDialog from '#components/operations/ChangeDialog.svelte';
import { typedBytes } from '#lib/bytes.ts';
import { type CommandTarget, importCommand } from '#lib/code/raftdeck.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import ImportChoices from './ImportChoices.svelte';
import ImportSummary from './ImportSummary.svelte';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

interface Props {
  run: ImportRun;
  commandTarget: CommandTarget;
  onclose: () => void;
}

const { run, commandTarget, onclose }: Props = $props();
const w = useMessages(keysTransferMessages);

let input: HTMLInputElement | undefined = $state();
let isOver = $state(false);

const { phase, check, preview } = $derived(run);
const progressText = $derived.by(() => {
  if (phase === 'running') return w('running', { n: formatInteger(run.progress?.changed ?? 0) });
  if (run.isReading) return w('reading', { file: run.fileName });
  const scanned = formatInteger(check?.scanned ?? 0);
  return w('checking', { scanned, total: formatInteger(check?.total ?? 0) });
});

/** --delete cannot select single keys, or keep existing values. */
const hasCommand = $derived(
  run.rules.delete ? run.rules.overwrite : run.deletes === 0 && !check?.outside,
);
const runLabel = $derived.by(() => {
  const [n, deleted] = [run.adds + run.changes, run.deletes];
  if (run.isAmbiguous) return w('import');
  if (deleted === 0) return w('run', { n });
  return n === 0 ? w('runDelete', { n: deleted }) : w('runMixed', { n, deleted });
});

function take(files: FileList | null | undefined): void {
  const file = files?.[0];
  if (file !== undefined) void run.uploadFile(file);
}

function ondrop(event: DragEvent): void {
  event.preventDefault();
  isOver = false;
  take(event.dataTransfer?.files);
}

const intro = $derived.by(() => {
  if (phase !== 'checked' || check === null) return w('importIntro');
  const { revision } = check;
  // A file without usable keys is not compared with the cluster.
  return revision === 0 ? run.fileName : w('checked', { file: run.fileName, revision });
});
</script>

<ChangeDialog
  command={phase === 'checked' && !run.isAmbiguous && run.canRun && hasCommand
    ? importCommand(
        commandTarget,
        run.fileName,
        { format: run.format, encoding: run.encoding, to: typedBytes(run.prefix), skipErrors: run.skipErrors, folder: run.folder },
        run.plan.rules,
      )
    : null}
  {run}
  name="import"
  title={w('importTitle')}
  {intro}
  {progressText}
  checkFailed={(error) => w('unreadable', { error })}
  {commandTarget}
  places={[{ key: typedBytes(run.prefix), isPrefix: true }]}
  verb="write"
  {onclose}
>
  <input
    bind:this={input}
    type="file"
    hidden
    data-testid="import-file"
    onchange={(event) => {
      take(event.currentTarget.files);
      // Reset the input, so that the same file can be chosen again after the user fixes it.
      event.currentTarget.value = '';
    }}
  />
  {#if phase === 'form'}
    <div
      class="drop"
      class:over={isOver}
      role="group"
      aria-label={w('choose')}
      ondragover={(event) => {
        event.preventDefault();
        isOver = true;
      }}
      ondragleave={() => (isOver = false)}
      {ondrop}
    >
      <span data-autofocus>
        <Button icon="upload" onclick={() => input?.click()}>{w('choose')}</Button>
      </span>
      <span class="sm dim">{w('drop')}</span>
    </div>
  {:else if run.found !== null && (phase === 'checked' || phase === 'checking')}
    <ImportChoices {run} found={run.found} />
  {/if}
  {#if preview !== null && (phase === 'checked' || phase === 'checking') && !run.isAmbiguous}
    <ImportSummary {run} check={preview} />
  {/if}
  {#snippet actions()}
    {#if phase === 'checked' && check !== null}
      <Button onclick={() => input?.click()}>{w('another')}</Button>
      <Button
        variant={run.deletes > 0 ? 'danger' : 'primary'}
        disabled={!run.canRun}
        testid="import-run"
        onclick={() => run.run()}
      >{runLabel}</Button>
    {/if}
  {/snippet}
</ChangeDialog>

<style>
  .drop {
    display: grid;
    place-items: center;
    gap: var(--s-2);
    padding: var(--s-5);
    border: 1px dashed var(--line-2);
    border-radius: var(--r-1);
  }
  .drop.over {
    border-color: var(--accent);
    background: var(--accent-soft);
  }
</style>
