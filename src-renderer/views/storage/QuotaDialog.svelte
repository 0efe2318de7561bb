<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import { suggestedQuotaBytes } from './quota.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  clusterId: string;
  quotaBytes: number;
  /** The size of the largest member, which may exceed the quota. */
  sizeBytes: number;
  nodes: number;
  raise: (quotaBytes: number) => Promise<void>;
  onclose: () => void;
}

const { clusterId, quotaBytes, sizeBytes, nodes, raise, onclose }: Props = $props();
const w = useMessages(storageToolMessages);

const MIB = 1024 * 1024;
const beforeBytes = untrack(() => Math.max(quotaBytes, sizeBytes));
let text = $state(untrack(() => String(suggestedQuotaBytes(quotaBytes, sizeBytes) / MIB)));
const call = new Call();
const close = whileMounted(() => onclose());
const bytes = $derived(parseInteger(text) * MIB);
const isValid = $derived(Number.isSafeInteger(bytes) && bytes > beforeBytes);
const rule = $derived(w('quotaProblem', { quota: formatBytes(beforeBytes) }));

async function submit(): Promise<void> {
  const result = await call.write({ action: 'storage.raiseQuota', clusterId }, () => raise(bytes));
  if (result.ok) close();
}
</script>

<WriteDialog
  open
  title={w('quotaTitle')}
  intro={nodes < 3 ? w('autoNodesFew') : w('autoNodes', { n: nodes })}
  locked={call.isRunning}
  testid="quota-dialog"
  {onclose}
>
  <span data-autofocus>
    <TextField bind:value={text} label={w('quotaLabel')} width="160px" disabled={call.isRunning} testid="quota-mib" />
  </span>
  {#if !isValid}<p class="sm t-danger" role="alert">{rule}</p>{/if}
  <CallError {call} testid="quota-error" text={(error) => w('autoFailed', { error })} />
  {#snippet footer()}
    <CancelButton running={call.isRunning} {onclose} />
    <Button
      variant="primary"
      disabled={!isValid}
      title={isValid ? undefined : rule}
      busy={call.isRunning}
      busyLabel={w('autoRunning')}
      testid="quota-submit"
      onclick={() => void submit()}
    >{w('autoSubmit', { n: nodes })}</Button>
  {/snippet}
</WriteDialog>
