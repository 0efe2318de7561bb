<script lang="ts">
import { onDestroy, onMount } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import KeyName from '#components/KeyName.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import Dialog from '#components/overlays/Dialog.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { type ExportFormat, extensionOf } from '#contract/keys/file-formats.ts';
import { type CommandTarget, exportCommand, fitsCommand } from '#lib/code/raftdeck.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { isEveryKey, listedText } from '../list/listed.ts';
import { keysStoreMessages } from '../store-messages.ts';
import type { ExportRun } from './export-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

interface Props {
  run: ExportRun;
  scope: BulkScope;
  /** The search has more matches than the scope. */
  hasMore?: boolean;
  /** The scope stands for all keys, of which the user can read only these. */
  isAllReadable?: boolean;
  /** The revision to export, or null for the latest. */
  past: number | null;
  commandTarget: CommandTarget;
  onclose: () => void;
}

const {
  run,
  scope,
  hasMore = false,
  isAllReadable = false,
  past,
  commandTarget,
  onclose,
}: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(keysTransferMessages);
const bulkMessages = useMessages(keysBulkMessages);
const storeMessages = useMessages(keysStoreMessages);

const hasRevisions = $derived(app.cluster === null || can(app.cluster, 'history'));
const intro = $derived(hasRevisions ? w('exportIntro') : storeMessages('exportIntro'));
const title = $derived.by(() => {
  if (isAllReadable) return w('exportTitleReadable');
  if (scope.kind === 'keys') return w('exportTitleKeys', { n: scope.keys.length });
  if (scope.kind === 'several') return w('exportTitleSeveral');
  if (isEveryKey(scope)) return w('exportTitleAll');
  return w(scope.rangeEnd === undefined ? 'exportTitle' : 'exportTitleRange');
});
/** Part of the suggested file name. */
const folder = $derived(
  scope.kind === 'prefix' ? listedText(scope, 40) : isAllReadable ? 'readable' : 'marked',
);
const file = $derived(`keys.${extensionOf(run.format)}`);
const command = $derived(
  fitsCommand(scope) ? exportCommand(commandTarget, scope, file, past) : null,
);

/** Null until the keys are counted. If that fails, the export reports the cause. */
let count = $state<number | null>(null);
const counting = new Call();
onMount(async () => {
  const result = await counting.read((signal) => run.count(scope, past, signal));
  if (result.ok) count = result.value;
});
onDestroy(() => {
  counting.reset();
  run.cancel();
});

function start(): void {
  run.start(scope, past, [commandTarget.cluster.name, folder], app.nowMs);
}
</script>

<Dialog
  open
  {title}
  intro={past === null ? intro : w('exportPast', { revision: past })}
  testid="export-dialog"
  {onclose}
>
  <div class="stack vstack tabular gap-3" data-state={run.state} data-testid="export-state">
    {#if scope.kind === 'prefix' && !isEveryKey(scope)}<KeyName shown={listedText(scope)} wrap />{/if}
    {#if isAllReadable && scope.kind === 'several'}
      <p class="sm" data-testid="export-readable">
        {app.i18n.t('common.readable')}
        <span class="mono text-break">{scope.ranges.map((range) => listedText(range, 80)).join(', ')}</span>
      </p>
    {/if}
    {#if hasMore}<Notice tone="warn" testid="export-more">{bulkMessages('moreMatches')}</Notice>{/if}
    {#if run.state !== 'running'}
      <Segments
        bind:value={run.format}
        label={w('format')}
        options={[
          { value: 'jsonl' as ExportFormat, label: w('jsonlName') },
          { value: 'yaml' as ExportFormat, label: w('yamlName') },
          { value: 'csv' as ExportFormat, label: w('csvName') },
          { value: 'env' as ExportFormat, label: w('envName') },
          { value: 'decoded' as ExportFormat, label: w('decodedName') },
        ]}
        testid="export-format"
      />
      <p class="sm dim">{w(`${run.format === 'json' ? 'jsonl' : run.format}Hint`)}</p>
    {:else}
      <Meter
        value={run.total === 0 ? 0 : run.keys / run.total}
        label={w('save')}
        tone="plain"
      />
      <p class="sm dim" role="status">
        {w('exporting', {
          keys: formatInteger(run.keys),
          total: formatInteger(run.total),
          size: formatBytes(run.bytes),
        })}
      </p>
    {/if}
    {#if run.state === 'done'}
      {@const saved = { n: run.keys, size: formatBytes(run.bytes), file: run.fileName }}
      <Notice testid="export-done">
        {hasRevisions ? w('exported', { ...saved, revision: run.revision }) : storeMessages('exported', saved)}
      </Notice>
    {:else if run.state === 'failed'}
      <Notice tone="danger" testid="export-failed">
        {w('exportFailed', { error: errorText(run.error) })}
      </Notice>
    {/if}
  </div>
  {#snippet footer()}
    <div class="grow">
      <CommandButton {command} testid="export-code" />
    </div>
    <Button onclick={onclose} kbd="Esc">{run.state === 'done' ? t('common.close') : t('common.cancel')}</Button>
    <span data-autofocus>
      <Button
        variant="primary"
        busy={run.state === 'running'}
        busyLabel={w('save')}
        testid="export-start"
        onclick={start}
      >{count === null ? w('save') : w('exportTitleKeys', { n: count })}</Button>
    </span>
  {/snippet}
</Dialog>

<style>
  .stack > :global([role='radiogroup']) {
    justify-self: start;
  }
</style>
