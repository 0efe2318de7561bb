<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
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
const bytes = $derived(parseInteger(text) * MIB);
const isValid = $derived(Number.isSafeInteger(bytes) && bytes > beforeBytes);
const rule = $derived(w('quotaProblem', { quota: formatBytes(beforeBytes) }));
</script>

<FormDialog
  write={{ action: 'storage.raiseQuota', clusterId }}
  title={w('quotaTitle')}
  intro={nodes < 3 ? w('autoNodesFew') : w('autoNodes', { n: nodes })}
  testid="quota-dialog"
  error={{ testid: 'quota-error', text: (error) => w('autoFailed', { error }) }}
  submitLabel={w('autoSubmit', { n: nodes })}
  busyLabel={w('autoRunning')}
  submitTestid="quota-submit"
  invalid={!isValid && rule}
  {call}
  submit={() => raise(bytes)}
  {onclose}
>
  <TextField bind:value={text} label={w('quotaLabel')} width="160px" disabled={call.isRunning} testid="quota-mib" />
  {#if !isValid}<p class="sm t-danger" role="alert">{rule}</p>{/if}
</FormDialog>
