<script lang="ts">
import { untrack } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { BackupStatus } from '#contract/backups/backups.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isWindowsShell } from '#contract/shell/command.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { scheduleCommand } from './commands.ts';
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
const run = useKeptState('backup', { isRunning: false, problem: '' });
const { folder, keep } = $derived(form);

const isFolderValid = $derived(/^([/\\]|[A-Za-z]:[/\\])/.test(folder));
const isKeepValid = $derived(/^[1-9]\d{0,5}$/.test(keep));
const plan = $derived({
  program: status.program,
  clusterId: cluster.id,
  dataDir: app.info?.dataDir ?? '',
  folder,
  keep: Number(keep),
});

async function backUp(): Promise<void> {
  run.isRunning = true;
  run.problem = '';
  try {
    await client.call('backups.run', { clusterId: cluster.id, folder });
    await onbackup();
  } catch (error) {
    run.problem = errorText(error);
  } finally {
    run.isRunning = false;
  }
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
{#if run.problem !== ''}<p class="t-danger" role="alert">{run.problem}</p>{/if}
{#if isFolderValid && isKeepValid}
  <div class="line sm dim">
    {w(isWindowsShell(app.shell) ? 'task' : 'cron')}
    <CommandButton command={scheduleCommand(plan)} testid="backup-schedule" />
  </div>
  {#if cluster.user !== undefined}<p class="sm dim">{w('secrets')}</p>{/if}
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
