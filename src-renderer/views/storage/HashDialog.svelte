<script lang="ts">
import { localize } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { NodeRole } from '#contract/overview/overview.ts';
import type { MemberHash } from '#contract/storage/storage.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { HashCheck } from './hash-check.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  hashes: HashCheck;
  clientSettings: ClientSettings;
  revision: number;
  onclose: () => void;
}

const { hashes, clientSettings, revision, onclose }: Props = $props();
const t = useT();
const w = useMessages(storageToolMessages);

const VERDICTS = {
  equal: 'hashesEqual',
  differ: 'hashesDiffer',
  unknown: 'hashesUnknown',
} as const;
const MISSING = {
  notStarted: 'hashesNotStarted',
  notReached: 'hashesNotReached',
  learner: 'hashesLearner',
  empty: 'hashesEmpty',
} as const;

const { result, call } = $derived(hashes);

/** Only a member that failed to respond is marked as down. */
function markOf({ error, missing, role }: MemberHash): NodeRole {
  if (error === null || missing === 'learner') return role;
  return missing === undefined ? 'down' : 'unknown';
}

function hashText({ hash, missing, error }: MemberHash): string {
  if (hash !== null) return hash.toString(16).padStart(8, '0');
  return missing === undefined ? localize(error ?? '') : w(MISSING[missing]);
}

const columns: Columns<MemberHash> = $derived([
  { label: w('hashesMember'), kind: 'inline', width: grow(0), cell: memberCell },
  {
    label: w('hashesHash'),
    width: '140px',
    value: hashText,
    class: ({ hash, missing }) => (hash !== null ? 'mono' : missing ? 'dim' : 't-down'),
    span: ({ hash }) => (hash === null ? 2 : 1),
  },
  numeric(w('hashesCompacted'), (member) => member.compactRevision ?? 0, {
    width: '120px',
    span: ({ hash }) => (hash === null ? 0 : 1),
  }),
]);
</script>

{#snippet memberCell(member: MemberHash)}
  <RoleMark role={markOf(member)} />{member.name}
{/snippet}

<Dialog open title={w('hashes')} intro={w('hashesCost')} testid="hashes-dialog" {onclose}>
  <CallError {call} text={(error) => w('hashesFailed', { error })} />
  {#if result !== null}
    <p class:t-danger={result.verdict === 'differ'} role="status" data-testid="hashes-verdict" data-verdict={result.verdict}>
      {w(VERDICTS[result.verdict], { revision: result.revision })}
    </p>
    <Table label={w('hashes')} {columns} rows={result.members} rowAttributes={() => ({ 'data-testid': 'hashes-row' })} flush />
  {/if}
  {#snippet footer()}
    <div class="grow">
      <CommandButton command={etcdctl(clientSettings, 'endpoint', 'hashkv', `--rev=${result?.revision ?? revision}`)} />
    </div>
    <span data-autofocus><Button kbd="Esc" onclick={onclose}>{t('common.close')}</Button></span>
    <Button variant="primary" testid="hashes-start" busy={call.isRunning} busyLabel={w('hashesRunning')} onclick={() => void hashes.run()}>
      {w('hashesStart')}
    </Button>
  {/snippet}
</Dialog>
