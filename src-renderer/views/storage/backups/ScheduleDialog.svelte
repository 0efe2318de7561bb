<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { BackupStatus } from '#contract/backups/backups.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { isAbsoluteOn, scheduleOn } from './commands.ts';
import { backupMessages } from './messages.ts';

interface Props {
  cluster: ClusterSummary;
  status: BackupStatus;
  folder: string;
  keep: string;
  isRunning: boolean;
  onbackup: () => void;
  onclose: () => void;
}

let {
  cluster,
  status,
  folder = $bindable(),
  keep = $bindable(),
  isRunning,
  onbackup,
  onclose,
}: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(backupMessages);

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
</script>

<Dialog open title={w('scheduleTitle')} intro={w('scheduleIntro')} width="640px" testid="schedule-dialog" {onclose}>
  <div class="fields">
    <TextField bind:value={folder} label={w('folder')} error={isFolderValid ? null : w('folderProblem')} mono testid="backup-folder" />
    <TextField bind:value={keep} label={w('keep')} error={isKeepValid ? null : w('keepProblem')} testid="backup-keep" />
  </div>
  {#if !status.isProgramStable}
    <p class="sm dim" data-testid="backup-no-schedule">{w('noProgram')}</p>
  {:else if app.info !== null && isFolderValid && isKeepValid}
    {#if schedule === null}
      <p class="sm dim" data-testid="backup-no-schedule">{w('noLine')}</p>
    {:else}
      <div class="vstack">
        <p class="sm dim">{w(isWindows ? 'task' : 'cron')}</p>
        <CodeLine code={schedule} testid="backup-schedule" />
        {#if cluster.user !== undefined}<p class="sm dim">{w('secrets')}</p>{/if}
        {#if cluster.via !== undefined && !isWindows}<p class="sm dim">{w('tunnel')}</p>{/if}
      </div>
    {/if}
  {/if}
  {#snippet footer()}
    <Button kbd="Esc" onclick={onclose}>{t('common.close')}</Button>
    <Button variant="primary" disabled={!isFolderValid} busy={isRunning} busyLabel={w('running')} testid="backup-dialog-now" onclick={onbackup}>{w('now')}</Button>
  {/snippet}
</Dialog>

<style>
  .fields {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 120px;
    align-items: start;
    gap: var(--s-3);
  }
</style>
