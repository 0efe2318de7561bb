<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  quotaBytes: number;
  nodes: number;
  raise: (quotaBytes: number) => Promise<void>;
  onclose: () => void;
}

const { quotaBytes, nodes, raise, onclose }: Props = $props();
const w = useMessages(storageToolMessages);

const MIB = 1024 * 1024;
const beforeBytes = untrack(() => quotaBytes);
let text = $state(String(Math.ceil((2 * beforeBytes) / MIB)));
let running = $state(false);
let error = $state.raw<unknown>(null);
const bytes = $derived(parseInteger(text) * MIB);
const isValid = $derived(Number.isSafeInteger(bytes) && bytes > beforeBytes);
const rule = $derived(w('quotaProblem', { quota: formatBytes(beforeBytes) }));

async function submit(): Promise<void> {
  running = true;
  error = null;
  try {
    await raise(bytes);
    onclose();
  } catch (thrown) {
    error = thrown;
  } finally {
    running = false;
  }
}
</script>

<WriteDialog
  open
  title={w('quotaTitle')}
  intro={nodes < 3 ? w('autoNodesFew') : w('autoNodes', { n: nodes })}
  locked={running}
  testid="quota-dialog"
  {onclose}
>
  <span data-autofocus>
    <TextField bind:value={text} label={w('quotaLabel')} width="160px" disabled={running} testid="quota-mib" />
  </span>
  {#if !isValid}<p class="sm t-danger" role="alert">{rule}</p>{/if}
  {#if error !== null}<Notice tone="danger">{w('autoFailed', { error: errorText(error) })}</Notice>{/if}
  {#snippet footer()}
    <CancelButton {running} {onclose} />
    <Button
      variant="primary"
      disabled={!isValid}
      title={isValid ? undefined : rule}
      busy={running}
      busyLabel={w('autoRunning')}
      testid="quota-submit"
      onclick={() => void submit()}
    >{w('autoSubmit', { n: nodes })}</Button>
  {/snippet}
</WriteDialog>
