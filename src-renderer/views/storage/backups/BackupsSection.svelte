<!-- The bar with the state of the backups and of a saved snapshot, and the ways to restore them. -->
<script lang="ts">
import { onMount } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import SnapshotStatus from '#components/snapshots/SnapshotStatus.svelte';
import type { SnapshotRun } from '#components/snapshots/snapshot-run.svelte.ts';
import type { BackupStatus } from '#contract/backups/backups.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ShellText } from '#lib/code/command.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDuration } from '#lib/format.ts';
import { poll } from '#lib/poll.ts';
import type { ClusterProps } from '#lib/view.ts';
import { useKept, useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { isAbsoluteOn } from './commands.ts';
import { backupMessages } from './messages.ts';
import RestoreInPlaceDialog from './RestoreInPlaceDialog.svelte';
import RestoreLocalDialog from './RestoreLocalDialog.svelte';
import ScheduleDialog from './ScheduleDialog.svelte';

/** Another process makes the backups, so their state is polled. */
const POLL_MS = 5_000;
const DEFAULT_KEEP = 7;

interface Props extends ClusterProps {
  snapshot: SnapshotRun;
  /** Saves a snapshot with etcdctl. */
  command: ShellText;
  /** The reason why this user cannot make a backup, or empty. */
  refusal: string;
  /** Starts a download, possibly after a prompt. */
  download?: (start: () => void) => void;
  /** Opens the dialog that restores a backup as a new local cluster. */
  onrestore: () => void;
  /** The path of the last backup, which every restore proposes; empty if there is none. */
  lastFile?: string;
}

let {
  cluster,
  client,
  snapshot,
  command,
  refusal,
  download = (start) => start(),
  onrestore,
  lastFile = $bindable(''),
}: Props = $props();
const app = useApp();
const w = useMessages(backupMessages);

let status = $state.raw<BackupStatus | null>(null);
let opened = $state<'schedule' | 'inPlace' | 'menu' | null>(null);
let anchor: HTMLButtonElement | undefined = $state();
const call = new Call();
// A backup continues after the user leaves the view.
const run = useKept('backup', () => new Call());
/** A field is null until the user edits it. */
const typed = useKeptState('schedule', {
  folder: null as string | null,
  keep: null as string | null,
});
const folder = $derived(typed.folder ?? status?.folder ?? '');
const keep = $derived(typed.keep ?? `${status?.last?.keep ?? DEFAULT_KEEP}`);
/** The app itself can replace the data of a local cluster. */
const isRestorable = $derived(can(cluster, 'processes') && can(cluster, 'raft'));
const restores: MenuItem[] = $derived([
  { id: 'restore-new', label: w('restoreNew'), icon: 'plus', run: onrestore },
  {
    id: 'restore-in-place',
    label: w(isRestorable ? 'restoreHere' : 'restoreInPlace'),
    icon: 'server',
    run: () => (opened = 'inPlace'),
  },
  {
    id: 'restore-keys',
    label: w('restoreKeys'),
    icon: 'key',
    run: () => app.openBackup(cluster, lastFile),
  },
]);

const age = (atMs: number): string =>
  formatDuration(Math.max(1_000, app.nowMs - atMs), app.i18n.language);

async function load(): Promise<void> {
  const result = await call.read(() => client.call('backups.status', { clusterId: cluster.id }));
  if (!result.ok) return;
  status = result.value;
  lastFile = (status.isMissing ? undefined : status.last?.file) ?? status.warning?.file ?? '';
}

async function backUp(): Promise<void> {
  // The dialog shows what is wrong with the folder.
  if (!isAbsoluteOn(app.info?.platform ?? '', folder)) return openSchedule();
  const input = { clusterId: cluster.id, folder };
  const write = { action: 'backups.run', clusterId: input.clusterId } as const;
  const result = await run.write(write, () => client.call('backups.run', input));
  if (result.ok) await load();
}

function startBackup(): void {
  opened = null;
  download(() => void backUp());
}

function openSchedule(): void {
  opened = 'schedule';
}

onMount(() => poll(load, POLL_MS));

usePalette(() => {
  const label = () => w('scheduleTitle');
  return refusal ? [] : [{ id: 'storage.backups', label, icon: 'clock', run: openSchedule }];
});
</script>

<section aria-labelledby="storage-backups" data-testid="storage-backups">
  <h2 id="storage-backups" class="strong">{w('title')}</h2>
  <div class="state sm">
    {#if call.errorText !== ''}<p class="t-danger">{w('loadFailed', { error: call.errorText })}</p>{/if}
    {#if status !== null}
      {@const { last, failure, warning, isMissing } = status}
      <div data-testid="backup-state">
        {#if last === null && warning === undefined}
          <p class="dim">{w('none')}</p>
        {:else if last !== null}
          <p class={isMissing ? 't-danger' : 'dim'}>
            {isMissing
              ? w('missing', { age: age(last.atMs) })
              : w('last', { age: age(last.atMs), size: formatBytes(last.bytes) })}
          </p>
          <p class="mono file faint">{last.file}</p>
        {/if}
        {#if warning !== undefined}
          <p class="t-warn">{w('warned', { age: age(warning.atMs), warning: warning.message })}</p>
          <p class="mono file faint">{warning.file}</p>
          {#if warning.acceptCommand !== undefined}
            <div class="dim">{w('accept')} <CommandButton size="sm" command={() => warning.acceptCommand ?? null} /></div>
          {/if}
        {/if}
        {#if failure !== null}
          <p class="t-danger">{w('failed', { age: age(failure.atMs), error: failure.message })}</p>
        {/if}
      </div>
    {/if}
    <CallError call={run} testid="backup-error" />
    <SnapshotStatus {snapshot} />
  </div>
  <div class="flex-row flex-wrap">
    <Button
      disabled={status === null || refusal !== ''}
      title={refusal || w('nowTitle', { folder })}
      busy={run.isRunning}
      busyLabel={w('running')}
      testid="backup-now"
      onclick={startBackup}
    >{w('now')}</Button>
    <Button bind:element={anchor} haspopup="menu" expanded={opened === 'menu'} testid="restore-open" onclick={() => (opened = 'menu')}>
      {w('restore')}
    </Button>
    <Button disabled={status === null || refusal !== ''} title={refusal} haspopup="dialog" testid="backup-open-schedule" onclick={openSchedule}>{w('schedule')}</Button>
    <CommandButton {command} testid="backup-code" />
  </div>
</section>
<Menu open={opened === 'menu'} {anchor} label={w('restore')} items={restores} align="end" onclose={() => (opened = null)} />

{#if opened === 'schedule' && status !== null}
  <ScheduleDialog
    {cluster}
    {status}
    bind:folder={() => folder, (text) => (typed.folder = text)}
    bind:keep={() => keep, (text) => (typed.keep = text)}
    isRunning={run.isRunning}
    onbackup={startBackup}
    onclose={() => (opened = null)}
  />
{:else if opened === 'inPlace'}
  {@const InPlaceDialog = isRestorable ? RestoreLocalDialog : RestoreInPlaceDialog}
  <InPlaceDialog {client} {cluster} proposed={lastFile} onclose={() => (opened = null)} />
{/if}

<style>
  section {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    align-items: baseline;
    gap: var(--s-1) var(--s-3);
    max-height: 45%;
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
    overflow: auto;
  }
  .state {
    flex: 1 1 280px;
    min-width: 0;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
  .file {
    font-size: var(--text-xs);
  }
</style>
