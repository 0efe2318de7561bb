<script lang="ts">
import { storePrefixOf } from '#common/kubernetes/store.ts';
import { planNoticeMessages } from '#common/plans/messages.ts';
import { isSensitive } from '#common/values/sensitive.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import { kubernetesMessages } from '#components/kubernetes/kubernetes-messages.ts';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import { readDeletionMark } from '#components/kubernetes/version-mark.ts';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayBytes } from '#lib/bytes.ts';
import { putIf } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages } from '#lib/context.ts';
import NewerVersion from '../NewerVersion.svelte';
import { keysPastMessages } from './messages.ts';
import type { RestorePlan } from './restore-plan.svelte.ts';

interface Props {
  plan: RestorePlan;
  clientSettings: ClientSettings;
  ondone: () => void;
  onclose: () => void;
}

const { plan, clientSettings, ondone, onclose }: Props = $props();
const app = useApp();
const kubernetesText = useMessages(kubernetesMessages);
const noticeText = useMessages(planNoticeMessages);
const w = useMessages(keysPastMessages);

const { version, old } = $derived(plan);
const { client, clusterId, first, newest } = $derived(version);
const isObject = $derived(storePrefixOf(app.cluster ?? {}, old.key) !== null);
const mark = new Latest(async () =>
  isObject ? readDeletionMark(client, clusterId, old) : undefined,
);
const isTerminating = $derived(mark.value === 'marked');
const canRun = $derived(plan.canRun && (!isObject || mark.value !== undefined) && !isTerminating);
const lease = $derived(plan.written?.lease ?? null);
const action = $derived.by(() => {
  const isKept = lease === (newest?.lease ?? null);
  const options = isKept || lease === null ? { ignoreLease: Boolean(newest) } : { lease };
  return putIf(old.key, old.value, newest?.modRevision ?? 0, options);
});

const side = ({ key, value }: KeyDetail) => ({ clusterId, key, value });
// Later writes have their own diff, so this one stays still while it is being read.
const before = $derived(first ? side(first) : null);
const after = $derived(side(old));

async function run(over: 'first' | 'newest'): Promise<void> {
  if (await plan.run(over)) ondone();
}
</script>

<WriteDialog
  places={isTerminating ? [] : [{ key: plan.old.key, isPrefix: false }]}
  open
  title={w('restoreTitle')}
  intro={isTerminating ? undefined : w('restoreIntro', { revision: plan.revision })}
  width="720px"
  locked={plan.call.isRunning}
  testid="past-restore-dialog"
  {onclose}
>
  <KeyName shown={displayBytes(plan.old.key)} wrap />
  {#if plan.call.error?.code === 'Conflict'}
    <CallError call={plan.call} tone="warn" testid="past-conflict" text={() => w('conflict')} />
  {:else}
    <CallError call={plan.call} testid="past-restore-error" text={(error) => w('failed', { error })} />
  {/if}
  {#if isTerminating}
    <p data-testid="past-terminating">{kubernetesText('terminating')}</p>
  {:else if newest === undefined}
    {#if version.error === null}<Skeleton rows={4} columns={['70%']} />{/if}
  {:else if plan.isSame}
    <p data-testid="past-same">{w('restoreSame')}</p>
  {:else}
    {#if newest === null}<p>{w('restoreNew')}</p>{/if}
    {#if mark.value === 'unknown'}<Notice tone="warn">{noticeText('maybeTerminating', { n: 1 })}</Notice>{/if}
    {#if plan.written?.needsConsent}
      <Checkbox checked={plan.rules.includesLeased === true} testid="past-leased" onchange={(includesLeased) => (plan.rules = { includesLeased })}>
        {w(lease === null ? 'withoutLease' : 'onOtherLease')}
      </Checkbox>
    {:else if lease !== null && lease !== newest?.lease}
      <p data-testid="past-lease-back">{w('leaseBack')}</p>
    {/if}
    <div class="diff framed" class:short={version.hasChanged}>
      <ValueDiff {client} {before} {after} label={w('restoreDiff')} isInline testid="past-diff" />
    </div>
  {/if}
  <NewerVersion {version} call={plan.call} label={canRun ? w('restoreNewest') : null} onreplace={() => void run('newest')} />
  {#snippet footer()}
    <!-- The command contains the stored bytes. -->
    {#if canRun && !isSensitive(plan.old.key, plan.old.value)}
      <div class="grow">
        <CommandButton command={toEtcdctl(action, clientSettings)} typescript={toTypeScript(action, clientSettings)} testid="past-code" />
      </div>
    {/if}
    <span data-autofocus><CancelButton running={plan.call.isRunning} {onclose} /></span>
    {#if isTerminating}
      <ManifestsButton {client} target={{ key: old.key, isPrefix: false }} revision={old.modRevision} isDeleted />
    {:else}
      <Button
        variant="primary"
        disabled={!canRun || version.hasChanged}
        busy={plan.call.isRunning}
        busyLabel={w('restoring')}
        testid="past-restore-do"
        onclick={() => void run('first')}
      >{w('restoreDo')}</Button>
    {/if}
  {/snippet}
</WriteDialog>

<style>
  .diff {
    max-height: 50vh;
    overflow: auto;
  }
  .short {
    max-height: 24vh;
  }
</style>
