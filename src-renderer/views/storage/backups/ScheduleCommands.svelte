<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { BackupStatus } from '#contract/backups/backups.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { useKept, useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { isAbsoluteOn, scheduleOn } from './commands.ts';
import { backupMessages } from './messages.ts';

const DEFAULT_KEEP = 7;

interface Props {
  cluster: ClusterSummary;
  client: ContractClient;
  status: BackupStatus;
  /** Reloads the status, which has the result of a backup. */
  onbackup: () => Promise<void>;
}

const { cluster, client, status, onbackup }: Props = $props();
const app = useApp();
const w = useMessages(backupMessages);

const form = useKeptState(
  'schedule',
  untrack(() => ({ folder: status.folder, keep: `${status.last?.keep ?? DEFAULT_KEEP}` })),
);
// A backup continues after the user leaves the view.
const run = useKept('backup', () => new Call());
const { folder, keep } = $derived(form);

const platform = $derived(app.info?.platform ?? '');
const isWindows = $derived(platform === 'win32');
const isFolderValid = $derived(isAbsoluteOn(platform, folder));
const isKeepValid = $derived(/^[1-9]\d{0,5}$/.test(keep));
const schedule = $derived(
  scheduleOn(platform, {
    program: status.program,
    clusterId: cluster.id,
    dataDir: app.info?.dataDir ?? '',
    folder,
    keep: Number(keep),
  }),
);

async function backUp(): Promise<void> {
  const input = { clusterId: cluster.id, folder };
  const reload = onbackup;
  const write = { action: 'backups.run', clusterId: input.clusterId } as const;
  const result = await run.write(write, () => client.call('backups.run', input));
  if (result.ok) await reload();
}
</script>

<div class="fields">
  <TextField
    bind:value={form.folder}
    label={w('folder')}
    error={isFolderValid ? null : w('folderProblem')}
    size="sm"
    mono
    testid="backup-folder"
  />
  <TextField
    bind:value={form.keep}
    label={w('keep')}
    error={isKeepValid ? null : w('keepProblem')}
    size="sm"
    testid="backup-keep"
  />
</div>
<div class="line">
  <Button size="sm" disabled={!isFolderValid} busy={run.isRunning} busyLabel={w('running')} testid="backup-now" onclick={() => void backUp()}>
    {w('now')}
  </Button>
  <span class="sm dim">{w('nowNote')}</span>
</div>
<CallError call={run} testid="backup-error" />
{#if !status.isProgramStable}
  <p class="sm dim" data-testid="backup-no-schedule">{w('noProgram')}</p>
{:else if app.info !== null && isFolderValid && isKeepValid}
  {#if schedule('cmd') === null}
    <p class="sm dim" data-testid="backup-no-schedule">{w('noLine')}</p>
  {:else}
    <div class="line sm dim">
      {w(isWindows ? 'task' : 'cron')}
      <CommandButton command={schedule} testid="backup-schedule" />
    </div>
    {#if cluster.user !== undefined}<p class="sm dim">{w('secrets')}</p>{/if}
    {#if cluster.via !== undefined && !isWindows}<p class="sm dim">{w('tunnel')}</p>{/if}
  {/if}
{/if}

<style>
  .fields {
    display: grid;
    grid-template-columns: minmax(0, 420px) 120px;
    align-items: start;
    gap: var(--s-3);
  }
  .line {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
</style>
