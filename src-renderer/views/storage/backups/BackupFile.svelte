<!-- The path of a backup that is to replace a cluster's data, and the result of its verification. -->
<script lang="ts" module>
import type { BackupContents } from '#contract/backups/backups.ts';

export type VerifiedBackup = BackupContents & { path: string };
</script>

<script lang="ts">
import type { ClusterProps } from '#lib/view.ts';
import { onMount, untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { otherOrigin } from '#lib/snapshot-origin.ts';
import { backupMessages } from './messages.ts';

interface Props extends ClusterProps {
  /** The path that the field starts with. A backup that is made meanwhile must not replace it. */
  proposed: string;
  /** Null unless the file in the field has been verified. */
  backup: VerifiedBackup | null;
}

let { client, cluster, proposed, backup = $bindable() }: Props = $props();
const app = useApp();
const w = useMessages(backupMessages);
const call = new Call();

let typed = $state(untrack(() => proposed));
const origin = $derived(backup && otherOrigin(backup, cluster, app.clusters.list));

function type(text: string): void {
  typed = text;
  backup = null;
  call.reset();
}

async function read(): Promise<void> {
  const path = typed.trim();
  if (path === '') return;
  backup = null;
  const result = await call.read((signal) => client.call('backups.inspect', { path }, { signal }));
  if (result.ok) backup = { ...result.value, path };
}

onMount(() => {
  void read();
  return () => call.reset();
});
</script>

<div class="file with-end">
  <TextField
    bind:value={() => typed, type}
    label={w('file')}
    mono
    maxlength={4_096}
    testid="backup-file"
    onkeydown={(event) => event.key === 'Enter' && !event.isComposing && void read()}
  />
  <Button testid="backup-read" onclick={read}>{w('read')}</Button>
</div>
<CallError {call} />
{#if backup !== null}
  <p data-testid="backup-verdict">{w('verified', { keys: backup.keys, revision: backup.revision })}</p>
{:else if call.error === null}
  <p class="sm dim" role="status">{w(call.isRunning ? 'reading' : 'chooseFile')}</p>
{/if}
{#if origin !== null}
  <Notice tone="warn" testid="backup-origin">{w('otherOrigin', { origin, name: displayText(cluster.name) })}</Notice>
{/if}

<style>
  .file {
    align-items: end;
    gap: var(--s-2);
  }
</style>
