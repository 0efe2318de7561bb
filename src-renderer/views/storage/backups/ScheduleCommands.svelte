<script lang="ts">
import { untrack } from 'svelte';
import CommandLine from '#components/CommandLine.svelte';
import TextField from '#components/TextField.svelte';
import type { BackupStatus } from '#contract/backups/backups.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isWindowsShell } from '#contract/shell/command.ts';
import { inShell } from '#lib/code/command.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { backupWords, scheduleCommand } from './commands.ts';
import { backupMessages } from './messages.ts';

const DEFAULT_KEEP = 7;

const { cluster, status }: { cluster: ClusterSummary; status: BackupStatus } = $props();
const app = useApp();
const w = useMessages(backupMessages);

let folder = $state(untrack(() => status.folder));
let keep = $state(untrack(() => `${status.last?.keep ?? DEFAULT_KEEP}`));

const isFolderValid = $derived(/^([/\\]|[A-Za-z]:[/\\])/.test(folder));
const isKeepValid = $derived(/^[1-9]\d{0,5}$/.test(keep));
const plan = $derived({
  program: status.program,
  clusterId: cluster.id,
  dataDir: app.info?.dataDir ?? '',
  folder,
  keep: Number(keep),
});
</script>

<div class="fields">
  <TextField
    bind:value={folder}
    label={w('folder')}
    error={isFolderValid ? null : w('folderProblem')}
    size="sm"
    mono
    testid="backup-folder"
  />
  <TextField
    bind:value={keep}
    label={w('keep')}
    error={isKeepValid ? null : w('keepProblem')}
    size="sm"
    testid="backup-keep"
  />
</div>
{#if isFolderValid && isKeepValid}
  <p class="sm dim">{w(isWindowsShell(app.shell) ? 'task' : 'cron')}</p>
  <CommandLine command={scheduleCommand(plan)} testid="backup-schedule" />
  {#if cluster.user !== undefined}<p class="sm dim">{w('secrets')}</p>{/if}
  <p class="sm dim">{w('now')}</p>
  <CommandLine command={inShell({ words: backupWords(plan) })} testid="backup-now" />
{/if}

<style>
  .fields {
    display: grid;
    grid-template-columns: minmax(0, 420px) 120px;
    align-items: start;
    gap: var(--s-3);
  }
</style>
