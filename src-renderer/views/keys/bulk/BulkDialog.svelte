<script lang="ts">
import type { Snippet } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import TextField from '#components/controls/TextField.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import ChangeDialog from '#components/operations/ChangeDialog.svelte';
import ExpiredKeysNotice from '#components/operations/ExpiredKeysNotice.svelte';
import JoinNotice from '#components/operations/JoinNotice.svelte';
import PlanKeys from '#components/operations/PlanKeys.svelte';
import PlanNotices from '#components/operations/PlanNotices.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { type CommandTarget, changeCommand, fitsCommand } from '#lib/code/raftdeck.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger, formatTtl } from '#lib/format.ts';
import ExpiryFields from '../ExpiryFields.svelte';
import { isEveryKey, listedText } from '../list/listed.ts';
import type { BulkModel } from './bulk-model.svelte.ts';

interface Props {
  model: BulkModel;
  commandTarget: CommandTarget;
  onclose: () => void;
  /** Shown above the form, until the change starts. */
  warning?: Snippet;
}

const { model, commandTarget, onclose, warning }: Props = $props();
const app = useApp();
const w = useMessages(keysBulkMessages);

const { phase, check, preview, isOver, isWriting } = $derived(model);
/** A single key is deleted here only if its row is not loaded. */
const only = $derived(
  model.scope.kind === 'keys' && model.scope.keys.length === 1 ? model.scope.keys[0] : undefined,
);
const what = $derived.by(() => {
  const { scope } = model;
  if (only !== undefined) return w('whatOne');
  if (scope.kind === 'keys') return w('whatKeys', { n: scope.keys.length });
  if (scope.kind === 'several') return w('whatSeveral');
  if (isEveryKey(scope)) return w('whatAll');
  return w(scope.rangeEnd === undefined ? 'whatPrefix' : 'whatRange');
});
/** The key, prefix or range that the title refers to. */
const subject = $derived.by(() => {
  const { scope } = model;
  if (only !== undefined) return displayBytes(only);
  return scope.kind === 'prefix' && !isEveryKey(scope) ? listedText(scope) : null;
});
/** The form of a copy or move starts with the same prefix in a field. */
const isSubjectInForm = $derived(
  (model.kind === 'copy' || model.kind === 'move') &&
    subject === model.from &&
    !isOver &&
    !isWriting,
);
const title = $derived(w(`title_${model.kind}`, { what }));
const intro = $derived.by(() => {
  if (isOver || isWriting) return '';
  return check !== null && phase === 'checked'
    ? w('checked', { revision: check.revision })
    : w('checkText');
});
const progressText = $derived(
  phase === 'running'
    ? w('running', { n: formatInteger((model.progress?.changed ?? 0) / model.writesPerKey) })
    : w('checking', {
        scanned: formatInteger(check?.scanned ?? 0),
        total: formatInteger(check?.total ?? 0),
      }),
);
const time = $derived(model.ttlSeconds ? formatTtl(model.ttlSeconds, app.i18n.language) : null);
const outcome = $derived.by(() => {
  if (model.kind !== 'lease')
    return ({ delete: 'Delete', copy: 'Copy', move: 'Move' } as const)[model.kind];
  if (time !== null) return 'Expire';
  return model.isExpiry ? 'Attach' : 'Lease';
});
const changed = $derived({ n: model.writes / model.writesPerKey, time: time ?? '' });
/** Whether the user has edited the target name. Validation errors are hidden until then. */
let isNamed = $state(false);
/** The TTL field shows its own error. */
const problem = $derived(
  model.problem === null || model.problem === 'ttlInvalid' ? null : w(model.problem),
);
/** `raftdeck keys lease` grants no lease. */
const hasCommand = $derived(fitsCommand(model.scope) && model.ttlSeconds === undefined);

/** This button replaces Preview, so the second click of a double click must not run the change. */
function confirm(event: MouseEvent): void {
  if (event.detail < 2) model.run();
}

// A deletion has no form fields, so its preview starts immediately.
$effect(() => {
  if (model.kind === 'delete' && model.phase === 'form' && model.error === null) model.startCheck();
});
</script>

<ChangeDialog
  command={phase === 'checked' && hasCommand ? changeCommand(commandTarget, model.scope, model.action, model.rules) : null}
  run={model}
  name="bulk"
  {title}
  {intro}
  {progressText}
  checkFailed={(error) => w('checkFailed', { error })}
  {commandTarget}
  places={model.places}
  verb={model.kind === 'lease' ? 'change' : model.kind}
  {onclose}
>
  {#if subject !== null && !isSubjectInForm}<div data-testid="bulk-subject"><KeyName shown={subject} wrap /></div>{/if}
  {#if model.hasMore}<Notice tone="warn" testid="bulk-more">{w('moreMatches')}</Notice>{/if}
  {#if !isOver && !isWriting}
    {@render warning?.()}
    {#if model.kind === 'copy' || model.kind === 'move'}
      <TextField
        bind:value={model.from}
        label={w('from')}
        mono
        testid="bulk-from"
        oninput={() => model.edited()}
      />
      <div data-autofocus>
        <TextField
          bind:value={model.to}
          label={w('to')}
          mono
          error={isNamed ? problem : null}
          testid="bulk-to"
          oninput={() => {
            isNamed = true;
            model.edited();
          }}
        />
      </div>
      <Checkbox
        checked={model.rules.overwrite === true}
        testid="bulk-replace"
        onchange={(overwrite) => model.editRules({ overwrite })}
      >{w('replace')}</Checkbox>
    {:else if model.kind === 'lease'}
      <div data-autofocus>
        <ExpiryFields
          bind:ttl={model.ttl}
          bind:lease={model.lease}
          name="bulk"
          hasSeveralKeys
          label={w('leaseId')}
          none={w('leaseNone')}
          error={problem}
          read={() => model.readLeases()}
          oninput={() => model.edited()}
        />
      </div>
    {/if}
  {/if}
  {#if preview !== null && !isOver && !isWriting}
    {#if 'to' in model.action}<JoinNotice join={model.action} results={preview.sample.map(({ key }) => key)} />{/if}
    <p class="med" data-testid="bulk-does">{changed.n + preview.kept + preview.skipped + preview.leased === 0 ? w('nothing') : w(`will${outcome}`, changed)}</p>
    <PlanNotices run={model} kind={model.kind} />
    <PlanKeys sample={preview.sample} total={changed.n + preview.kept} hasVerdicts={'to' in model.action} />
    {#if changed.n > 0}<p class="sm dim">{w(model.isExpiry ? 'undoUntilExpiry' : 'undoText')}</p>{/if}
  {/if}
  {#if model.isExpiry && phase === 'ended' && model.progress?.changed}
    <Notice tone="warn" testid="bulk-expiring">{time === null ? w('expiringWithLease') : w('expiring', { time })}</Notice>
  {:else if model.isExpiry && phase === 'undone' && (model.progress?.conflicts || model.progress?.leaseEnded)}
    <ExpiredKeysNotice clusterId={model.clusterId} places={model.places} revision={check?.revision ?? 0} onleave={onclose} />
  {/if}
  {#snippet actions()}
    {#if phase === 'checked'}
      <Button
        variant={model.kind === 'delete' || model.isExpiry ? 'dangerFill' : 'primary'}
        disabled={!model.canRun}
        testid="bulk-run"
        onclick={confirm}
      >{w(`run${outcome}`, changed)}</Button>
    {:else}
      <Button
        variant="primary"
        disabled={model.problem !== null}
        busy={phase === 'checking'}
        busyLabel={w('check')}
        testid="bulk-check"
        onclick={() => model.startCheck()}
      >{w('check')}</Button>
    {/if}
  {/snippet}
</ChangeDialog>
