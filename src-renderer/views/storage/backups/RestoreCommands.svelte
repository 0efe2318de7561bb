<script lang="ts">
import type { Backup } from '../../../../src-main/contract/backups/backups.ts';
import { can } from '../../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterSummary } from '../../../../src-main/contract/clusters/summary.ts';
import type { MemberTable } from '../../../../src-main/contract/members/members.ts';
import type { ContractClient } from '../../../api/client.ts';
import Checkbox from '../../../components/Checkbox.svelte';
import CommandLine from '../../../components/CommandLine.svelte';
import { inShell } from '../../../lib/code/command.ts';
import { useApp, useMessages } from '../../../lib/context.ts';
import { needsEtcdctl, restoreCommands } from './commands.ts';
import { backupMessages } from './messages.ts';

interface Props {
  cluster: ClusterSummary;
  client: ContractClient;
  last: Backup | null;
}

const { cluster, client, last }: Props = $props();
const app = useApp();
const w = useMessages(backupMessages);

let bumpsRevision = $state(true);

const clusterId = $derived(cluster.id);
const hasMembers = $derived(can(cluster, 'members'));
const file = $derived(last?.file ?? 'snapshot.db');
/** A new token gives the restored cluster a new ID, so that a surviving old member cannot join it. */
const token = $derived(`restored-${last?.atMs ?? 1}`);
const table = $derived<Promise<MemberTable | null>>(
  hasMembers ? client.call('members.list', { clusterId }).catch(() => null) : Promise.resolve(null),
);
const localWords = $derived([
  ...['raftdeck', 'clusters', 'restore', file, 'restored'],
  ...(app.info === null || app.info.isDefaultDataDir ? [] : ['--data-dir', app.info.dataDir]),
]);
</script>

{#await table then found}
  {#if found !== null && !found.isPartial}
    <p class="sm dim">
      {w('restoreSteps')}
      {#if found.members.some(({ isLearner }) => isLearner)}{w('restoreLearners')}{/if}
    </p>
    {#if !needsEtcdctl(found.members)}
      <Checkbox bind:checked={bumpsRevision}>{w('bump')}</Checkbox>
    {/if}
    {#each restoreCommands(found.members, file, { token, bumpsRevision }) as { name, command } (name)}
      <p class="sm mono ell">{name}</p>
      <CommandLine {command} testid="backup-restore" />
    {/each}
  {:else if hasMembers}
    <p class="sm dim">{w('restoreUnknown')}</p>
  {/if}
  <p class="sm dim">{w('restoreLocal')}</p>
  <CommandLine command={inShell({ words: localWords })} />
{/await}
