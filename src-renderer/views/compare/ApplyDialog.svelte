<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import BulkOutcome from '#components/operations/BulkOutcome.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { displayShort, displayText } from '#lib/bytes.ts';
import { useMessages, useT } from '#lib/context.ts';
import ApplyPreview from './ApplyPreview.svelte';
import { type ApplyChoice, ApplyRun } from './apply-run.svelte.ts';
import type { CompareModel } from './compare-model.svelte.ts';
import { compareMessages } from './messages.ts';
import type { Wording } from './wording.ts';

interface Props {
  client: ContractClient;
  model: CompareModel;
  wording: Wording;
  verb: Wording['verb'] | 'copy';
  choice: ApplyChoice;
  /** Precedes the preview: the destination of a copy, or what cannot be copied. */
  lead?: Snippet | undefined;
  /** False while the destination is being edited or the source is being checked. */
  isSettled?: boolean;
  onclose: (hasWritten: boolean) => void;
}

const { client, model, wording, verb, choice, lead, isSettled = true, onclose }: Props = $props();
const t = useT();
const w = useMessages(compareMessages);

const to = $derived(choice.to);
const from = $derived(to === 'left' ? 'right' : 'left');
const target = $derived(wording.clusters[to]);
const direction = $derived(wording.directions.find((one) => one.to === to));
const result = $derived(model.result?.progress?.isDone ? model.result : null);

let run = $state.raw<ApplyRun | null>(null);
$effect(() => {
  const compared = result;
  const started =
    compared &&
    untrack(
      () =>
        new ApplyRun(client, compared.id, compared.sides[to].clusterId, {
          ...choice,
          skipsTerminating: target?.kubernetes && true,
        }),
    );
  run = started;
  return () => started?.dispose();
});
$effect(() => run?.shown());
const preview = $derived(run?.preview ?? null);

/** One key that the user may not write would stop the operation. Only the keys that the preview names are checked. */
const refusal = $derived.by(() => {
  if (direction?.refusal) return direction.refusal;
  const isDenied = preview?.sample.some(({ key }) => direction?.canWrite?.(key) === false);
  return isDenied ? w('someNotAllowed', { name: displayText(target?.name ?? '') }) : null;
});
const intro = $derived.by(() => {
  if (result === null) return undefined;
  const { prefix } = result.sides[from];
  const key = wording.product === undefined ? 'source' : 'sourceNow';
  return w(prefix.length === 0 ? key : `${key}Below`, {
    name: displayText(wording.clusters[from]?.name ?? ''),
    place: displayShort(prefix, 60),
    revision: result.progress?.revisions[from] ?? 0,
  });
});
/** The keys that are written if the preview names them all, and otherwise their prefix. */
const places = $derived.by(() => {
  if (result === null || preview === null) return [];
  const { sample, writes, deletes } = preview;
  if (sample.length < writes + deletes) return [{ key: result.sides[to].prefix, isPrefix: true }];
  return sample.map(({ key }) => ({ key, isPrefix: false }));
});
const isPreview = $derived(run === null || !(run.isWriting || run.isOver));
const error = $derived(run?.error ?? model.error);
const scan = $derived(model.result?.progress);

function close(): void {
  onclose(run?.isOver === true);
}
</script>

<WriteDialog
  open
  title={w(`${verb}Title`)}
  {intro}
  cluster={target ?? null}
  places={isPreview ? places : []}
  width="680px"
  locked={run?.isWriting}
  testid="apply-dialog"
  onclose={close}
>
  {#if isPreview}
    {@render lead?.()}
    {#if wording.otherOrigin !== null}<Notice tone="warn" testid="apply-other-origin">{wording.otherOrigin}</Notice>{/if}
    {#if isUnreliable(wording.clusters[from]?.snapshot)}<Notice tone="warn">{w('damaged')}</Notice>{/if}
    {#if wording.product !== undefined}<p class="sm dim">{w('notConsistent', { product: wording.product })}</p>{/if}
    {#if refusal !== null}<Notice tone="warn">{refusal}</Notice>{/if}
    {#if run !== null && preview !== null && result !== null}
      <ApplyPreview {run} {preview} {result} {to} isTransient={wording.product !== undefined} />
    {:else if model.result !== null && error === null}
      <Meter value={scan?.total ? scan.read / scan.total : 0} label={w('comparing')} tone="plain" />
    {/if}
  {:else if run?.isWriting}
    <p role="status">{w('writing')}</p>
    <Meter value={run.share} label={w('writing')} tone="plain" />
  {:else if run?.progress}
    {@const omitted = (preview?.total ?? 0) - run.writes}
    <BulkOutcome
      progress={run.progress}
      verb={run.phase === 'undone' ? 'undo' : verb === 'apply' ? 'change' : verb}
      writesPerKey={1}
      {client}
      clusterId={run.clusterId}
    />
    {#if verb === 'revert' && run.phase === 'ended' && omitted > 0}<p data-testid="apply-omitted">{w('omitted', { n: omitted })}</p>{/if}
    {#if run.progress.ended !== 'done'}
      <Notice tone="warn">{w('unfinished', { name: displayText(target?.name ?? '') })}</Notice>
    {/if}
  {/if}
  {#if error !== null}<Notice tone="danger" testid="apply-error">{run?.writeErrorText || errorText(error)}</Notice>{/if}
  {#snippet footer()}
    {#if run?.isWriting}
      <Button disabled={run.progress === null} onclick={() => run?.cancel()}>{w('stop')}</Button>
    {:else if isPreview}
      <Button onclick={close}>{t('common.cancel')}</Button>
      <Button
        variant={preview?.deletes ? 'dangerFill' : 'primary'}
        disabled={!run?.canRun || refusal !== null || !isSettled}
        testid="apply-run"
        onclick={() => run?.run()}>{verb === 'copy' && run === null ? w('copy') : w(`${verb}Run`, { n: run?.writes ?? 0 })}</Button
      >
    {:else}
      {#if run?.undoAction}<Button testid="apply-undo" onclick={() => run?.undo()}>{w('undo')}</Button>{/if}
      <Button variant="primary" testid="apply-close" onclick={close}>{verb === 'copy' && wording.product ? w('copyCompare') : t('common.close')}</Button>
    {/if}
  {/snippet}
</WriteDialog>
