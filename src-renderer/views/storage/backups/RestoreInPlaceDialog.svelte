<script lang="ts">
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { inShell } from '#lib/code/command.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import type { ClusterProps } from '#lib/view.ts';
import BackupFile, { type VerifiedBackup } from './BackupFile.svelte';
import { restoreCommands } from './commands.ts';
import { backupMessages } from './messages.ts';

interface Props extends ClusterProps {
  /** The path of the last backup, or '' if there is none. */
  proposed: string;
  onclose: () => void;
}

const { client, cluster, proposed, onclose }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(backupMessages);

let backup = $state.raw<VerifiedBackup | null>(null);
let bumpsRevision = $state(true);
const dataDirWords = $derived(
  app.info === null || app.info.isDefaultDataDir ? [] : ['--data-dir', app.info.dataDir],
);
</script>

<Dialog open title={w('inPlaceTitle')} width="720px" testid="in-place-dialog" {onclose}>
  <BackupFile bind:backup {client} {cluster} {proposed} />
  {#if backup !== null}
    <!-- A new token gives the restored cluster a new ID, so that a surviving old member cannot join it. -->
    {@const commands = restoreCommands(backup, backup.path, { token: `restored-${backup.modifiedMs}`, bumpsRevision })}
    <div class="vstack">
      {#if commands.length > 0}
        <p class="sm dim">
          {w('restoreSteps')}
          {#if backup.members.some(({ isLearner }) => isLearner)}{w('restoreLearners')}{/if}
          {w('formerMembers')}
        </p>
        <Checkbox bind:checked={bumpsRevision}>{w('bump')}</Checkbox>
        {#if bumpsRevision && /^3\.[0-5]$/.test(backup.etcdVersion ?? '3.5')}
          <p class="sm dim">{w('bumpVersions')}</p>
        {/if}
      {/if}
      {#each commands as { name, command }}
        <p class="sm mono ell">{name}</p>
        <CommandLine {command} testid="backup-restore" />
      {/each}
      {#if backup.alarms.length > 0}
        <p class="sm t-warn">{w('alarms', { alarms: backup.alarms.join(', ') })}</p>
        <CommandLine command={inShell({ words: ['etcdctl', 'alarm', 'disarm'] })} />
      {/if}
      <p class="sm dim">{w('restoreLocal')}</p>
      <CommandLine command={inShell({ words: ['raftdeck', 'clusters', 'restore', backup.path, 'restored', ...dataDirWords] })} />
    </div>
  {/if}
  {#snippet footer()}
    <Button kbd="Esc" onclick={onclose}>{t('common.close')}</Button>
  {/snippet}
</Dialog>
