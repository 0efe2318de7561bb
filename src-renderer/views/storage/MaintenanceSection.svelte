<script lang="ts">
import { errorText, localize } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Meter from '#components/Meter.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { NodeRole } from '#contract/overview/overview.ts';
import type { MemberHash } from '#contract/storage/storage.ts';
import { etcdctl, operands } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { reveal } from '#lib/reveal.ts';
import type { HashCheck } from './hash-check.svelte.ts';
import { type SnapshotRun, snapshotName } from './snapshot-run.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  snapshot: SnapshotRun;
  /** Null if all nodes share one database, which leaves nothing to compare. */
  hashes: HashCheck | null;
  clusterName: string;
  reach: ClientSettings;
  /** The member that a snapshot would be taken from. */
  nodeUrl: string | undefined;
  revision: number;
  disabledReason: string;
  onrestore: () => void;
}

const {
  snapshot,
  hashes,
  clusterName,
  reach,
  nodeUrl,
  revision,
  disabledReason,
  onrestore,
}: Props = $props();
const app = useApp();
const w = useMessages(storageToolMessages);

const snapshotFile = $derived(
  snapshot.fileName || `${snapshotName(clusterName, 0).slice(0, -23)}.db`,
);
// `etcdctl snapshot save` accepts only one endpoint.
const saveCommand = $derived(
  etcdctl(
    { ...reach, endpoints: [nodeUrl ?? reach.endpoints[0] ?? ''] },
    ...['snapshot', 'save', ...operands(snapshotFile)],
  ),
);
const isSaving = $derived(snapshot.isRunning);
const result = $derived(hashes?.result ?? null);
const hashCommand = $derived(
  etcdctl(reach, 'endpoint', 'hashkv', `--rev=${result?.revision ?? revision}`),
);
const MISSING = {
  notStarted: 'hashesNotStarted',
  notReached: 'hashesNotReached',
  learner: 'hashesLearner',
  empty: 'hashesEmpty',
} as const;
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
    width: '96px',
    value: hashText,
    class: ({ hash, missing }) => (hash !== null ? 'mono' : missing ? 'dim' : 't-down'),
    span: ({ hash }) => (hash === null ? 2 : 1),
  },
  numeric(w('hashesCompacted'), (member) => member.compactRevision ?? 0, {
    width: '96px',
    span: ({ hash }) => (hash === null ? 0 : 1),
  }),
]);
</script>

{#snippet memberCell(member: MemberHash)}
  <RoleMark role={markOf(member)} />{member.name}
{/snippet}

<div class="pair">
  <section aria-labelledby="storage-snapshot" data-testid="storage-snapshot" data-state={snapshot.outcome}>
    <div class="section-head">
      <h2 id="storage-snapshot">{w('copies')}</h2>
      <span class="note ell wide">{w('copiesNote')}</span>
      <span class="acts">
        <Button size="sm" testid="storage-open-snapshot" haspopup="dialog" onclick={() => app.openSnapshot()}>
          {app.i18n.t('snapshot.open')}
        </Button>
        <Button size="sm" testid="restore-open" haspopup="dialog" onclick={onrestore}>
          {w('restore')}
        </Button>
        <!-- Start and Cancel are one button, so that it keeps the focus. -->
        <Button
          size="sm"
          testid="snapshot-start"
          disabled={!isSaving && disabledReason !== ''}
          title={isSaving ? '' : disabledReason}
          onclick={() => (isSaving ? snapshot.cancel() : snapshot.start(clusterName, Date.now()))}
        >
          {isSaving ? w('snapshotCancel') : w('snapshotStart')}
        </Button>
        <CommandButton command={saveCommand} />
      </span>
    </div>
    {#if isSaving}
      <!-- Outside the live region below, which would announce every progress update. -->
      <div class="result sm" {@attach reveal}>
        <Meter
          value={snapshot.totalBytes === 0 ? 0 : snapshot.bytes / snapshot.totalBytes}
          label={w('copies')}
          tone="plot"
        />
        <span class="dim">
          {snapshot.totalBytes === 0
            ? w('snapshotAsking')
            : w('snapshotRunning', {
                got: formatBytes(snapshot.bytes),
                total: formatBytes(snapshot.totalBytes),
                node: snapshot.node,
              })}
        </span>
      </div>
    {/if}
    <div class="result sm" role="status">
      {#if isSaving}
        <span class="sr-only">{w('snapshotAsking')}</span>
      {:else if snapshot.outcome === 'done'}
        <p data-testid="snapshot-done" {@attach reveal}>
          {w('snapshotDone', {
            file: snapshot.fileName,
            size: formatBytes(snapshot.bytes),
            node: snapshot.node,
          })}
        </p>
        <dl class="kv" {@attach reveal}>
          <dt>{w('snapshotSum')}</dt>
          <dd class="mono sum" data-testid="snapshot-sum">{snapshot.sha256}</dd>
        </dl>
        {#if snapshot.warning !== null}
          <p class="t-danger" {@attach reveal}>{w(snapshot.warning, { node: snapshot.node })}</p>
        {/if}
      {:else if snapshot.outcome === 'damaged'}
        <p class="t-danger" {@attach reveal}>{w('snapshotDamaged')}</p>
      {:else if snapshot.outcome === 'failed'}
        <p class="t-danger" {@attach reveal}>{w('snapshotFailed', { error: errorText(snapshot.error) })}</p>
      {/if}
    </div>
  </section>
  {#if hashes !== null}
  <section aria-labelledby="storage-hashes" data-testid="storage-hashes">
    <div class="section-head">
      <h2 id="storage-hashes">{w('hashes')}</h2>
      <span class="note ell">{w('hashesNote')}</span>
      <span class="acts">
        <Button
          size="sm"
          testid="hashes-start"
          busy={hashes.call.isRunning}
          busyLabel={w('hashesRunning')}
          disabled={disabledReason !== ''}
          title={disabledReason}
          onclick={() => void hashes.run()}
        >
          {w('hashesStart')}
        </Button>
        <CommandButton command={hashCommand} />
      </span>
    </div>
    <p class="result sm dim">{w('hashesCost')}</p>
    {#if hashes.call.error !== null}
      <p class="result sm t-danger" role="alert" {@attach reveal}>
        {w('hashesFailed', { error: hashes.call.errorText })}
      </p>
    {:else if result !== null}
      <p
        class={['result sm', result.verdict === 'differ' ? 't-danger' : 'dim']}
        role="status"
        data-testid="hashes-verdict"
        data-verdict={result.verdict}
      >
        {result.verdict === 'equal'
          ? w('hashesEqual', { revision: result.revision })
          : result.verdict === 'differ'
            ? w('hashesDiffer', { revision: result.revision })
            : w('hashesUnknown', { revision: result.revision })}
      </p>
      <div {@attach reveal}>
        <Table label={w('hashes')} {columns} rows={result.members} rowAttributes={() => ({ 'data-testid': 'hashes-row' })} flush />
      </div>
    {/if}
  </section>
  {/if}
</div>

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 400px), 1fr));
    gap: var(--s-6) var(--s-8);
  }
  .section-head {
    align-items: center;
  }
  .result {
    display: grid;
    gap: var(--s-1);
    margin-top: var(--s-2);
  }
  .sum {
    overflow-wrap: anywhere;
  }
</style>
