<script lang="ts">
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import SnapshotProblem from '#components/SnapshotProblem.svelte';
import { MAX_UNPACKED_GIB } from '#contract/snapshots/info.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatPercent } from '#lib/format.ts';
import type { AppState } from '../app-state.svelte.ts';
import { openSnapshotMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(openSnapshotMessages);

let input: HTMLInputElement | undefined = $state();
const opener = $derived(app.snapshotOpener);
const opening = $derived(opener.opening);
const problem = $derived(opener.problem);
/** File managers copy a path with quotes. */
const typed = $derived(opener.typedPath.trim().replace(/^(["'])(.*)\1$/, '$2'));

/** A problem, and its choice of an archive's entries, belong to the previous path. */
function type(path: string): void {
  opener.typedPath = path;
  opener.problem = null;
}

function close(): void {
  opener.cancel();
  if (app.dialog === 'snapshot') app.dialog = null;
}
</script>

<FormDialog
  cluster={null}
  title={w('title')}
  intro={w('intro')}
  testid="open-snapshot-dialog"
  submitLabel={w('open')}
  submitTestid="snapshot-submit"
  invalid={typed === '' || opening !== null}
  submit={() => opener.openPath(typed)}
  onclose={close}
>
  <input
    bind:this={input}
    type="file"
    hidden
    data-testid="snapshot-file"
    onchange={({ currentTarget }) => {
      const file = currentTarget.files?.[0];
      if (file !== undefined) void opener.openFile(file);
      // Resets the input, so that the same file can be chosen again.
      currentTarget.value = '';
    }}
  />
  <div class="place vstack">
    {#if opening === null}
      <div class="hstack gap-3">
        <span data-autofocus>
          <Button icon="file" onclick={() => input?.click()}>{w('choose')}</Button>
        </span>
        <span class="sm dim">{w('drop')}</span>
      </div>
      <p class="sm dim">{w('formats', { max: MAX_UNPACKED_GIB })}</p>
    {:else}
      <p class="ell" role="status" data-testid="snapshot-progress">
        {w(opening.phase, { name: displayText(opening.name) })}
      </p>
      <Meter
        value={opening.fraction}
        label={w('progress')}
        valueText={formatPercent(opening.fraction)}
        tone="plot"
      />
    {/if}
  </div>
  <TextField
    bind:value={() => opener.typedPath, type}
    label={w('path')}
    hint={w('pathHint')}
    placeholder="/var/backups/etcd/snapshot.db"
    mono
    maxlength={4_096}
    readonly={opening !== null}
    testid="snapshot-path"
  />
  {#if problem?.kind === 'failed'}
    <SnapshotProblem error={problem.error} testid="snapshot-problem" onchoose={(entry) => opener.openEntry(entry)} />
  {:else if problem !== null}
    <Notice tone="danger" testid="snapshot-problem">
      {w(problem.kind, { name: displayText(problem.name) })}
    </Notice>
  {/if}
</FormDialog>

<style>
  .place {
    align-content: center;
    min-height: 112px;
    padding: var(--s-4);
    border: 1px dashed var(--line-3);
    border-radius: var(--r-2);
  }
</style>
