<script lang="ts">
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { linesOf, type ShellText } from '#lib/code/command.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from '../messages.ts';
import DefragImpact from './DefragImpact.svelte';
import DefragRiskNotice from './DefragRiskNotice.svelte';
import type { DefragItem, DefragRun } from './defrag-run.svelte.ts';

interface Props {
  run: DefragRun;
  view: StorageView;
  /** The reclaimable space of all members combined. */
  freeBytes: number;
  commands: readonly ShellText[];
  start: () => Promise<void>;
  onclose: () => void;
}

const { run, view, freeBytes, commands, start, onclose }: Props = $props();
const t = useT();
const w = useMessages(storageMessages);

const count = $derived(run.items.length);
const rest = $derived(run.items.filter((item) => item.state !== 'done').length);
/** Members that the app is taking a snapshot of. Defragmenting one would block it until the snapshot completes. */
const copied = $derived(view.members.filter(({ isCopied }) => isCopied).map(({ name }) => name));
const refusal = $derived(
  copied.length === 0 ? '' : w('defragCopied', { names: copied.join(', ') }),
);
const { check } = $derived(run);
const disabledReason = $derived(refusal || (check.lacksConsent ? w('defragNeedsConsent') : ''));
const title = $derived(w('defragTitle', { n: count, name: run.items[0]?.name ?? '' }));

// The table displays a failure in the row of its member.
$effect(() => run.call.shown());

function stateText(item: DefragItem): string {
  switch (item.state) {
    case 'waiting':
      return w('stateWaiting');
    case 'running':
      return w('stateRunning');
    case 'done':
      return w('stateDone');
    case 'skipped':
      return w('stateSkipped');
    case 'failed':
      return w('stateFailed', { error: item.error ?? '' });
  }
}

const columns: Columns<DefragItem> = $derived([
  { label: w('defragMember'), kind: 'inline', width: grow(0), cell: member },
  numeric(w('defragBefore'), (item) => item.beforeBytes, { width: '72px', format: formatBytes }),
  numeric(w('defragAfter'), (item) => item.afterBytes, { width: '72px', format: formatBytes }),
  {
    label: w('defragState'),
    width: grow(120, 1.2),
    value: stateText,
    class: ({ state }) => (state === 'failed' ? 't-danger' : state === 'running' ? 'med' : 'dim'),
  },
]);
</script>

{#snippet member({ name, isLeader }: DefragItem)}
  <span class="ell">{name}</span>{#if isLeader}<span class="faint">{w('leader')}</span>{/if}
{/snippet}

<WriteDialog open {title} intro={w('defragText')} locked={run.running} testid="defrag-dialog" {onclose}>
  <DefragRiskNotice {run} />
  <dl class="kv">
    <DefragImpact {view} losesQuorum={(check.risk?.needed.length ?? 0) > 0} />
    {#if count > 1}
      <dt>{w('defragRowOrder')}</dt>
      <dd>{w('defragOrder')}</dd>
    {/if}
    {#if run.done.length === 0}
      <dt>{w('defragRowGives')}</dt>
      <dd data-testid="defrag-gives">
        {view.isInUseStale ? w('defragGivesUnknown') : w('defragGives', { free: formatBytes(freeBytes) })}
      </dd>
    {/if}
  </dl>
  <Table
    label={title}
    {columns}
    rows={run.items}
    rowAttributes={({ state }) => ({ 'data-testid': 'defrag-row', 'data-state': state })}
    flush
  />
  {#if refusal !== '' && !run.running}<Notice testid="defrag-copied">{refusal}</Notice>{/if}
  <p class="sm dim" role="status">
    {#if run.finished && run.done.length > 0}
      {run.freedBytes > 0
        ? w('defragFreed', { count: formatBytes(run.freedBytes) })
        : w('defragFreedNone')}
    {/if}
  </p>
  {#snippet footer()}
    <div class="grow"><CommandButton command={linesOf(commands)} /></div>
    {#if run.running}
      <Button disabled={run.isStopRequested} onclick={() => run.stop()}>
        {run.isStopRequested ? w('defragStopping') : w('defragStop')}
      </Button>
      <Button variant="primary" busy busyLabel={w('defragging')}>
        {w('defragStart', { n: count })}
      </Button>
    {:else if run.finished && rest === 0}
      <Button variant="primary" onclick={onclose}>{t('common.close')}</Button>
    {:else}
      <span data-autofocus><Button onclick={onclose} kbd="Esc">{t('common.cancel')}</Button></span>
      <Button
        variant={check.risk?.needsConsent ? 'dangerFill' : 'primary'}
        testid="defrag-start"
        busy={check.call.isRunning}
        busyLabel={w('defragChecking')}
        disabled={disabledReason !== ''}
        title={disabledReason}
        onclick={() => void start()}>
        {run.finished ? w('defragAgain') : w('defragStart', { n: count })}
      </Button>
    {/if}
  {/snippet}
</WriteDialog>
