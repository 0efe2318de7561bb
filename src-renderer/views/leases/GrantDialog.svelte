<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import { GrantForm } from './grant-form.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  clusterId: string;
  clientSettings: ClientSettings;
  grant: (ttl: number, id: string) => Promise<{ id: string; ttl: number }>;
  ondone: (id: string, ttl: number) => void;
  onclose: () => void;
}

const { clusterId, clientSettings, grant, ondone, onclose }: Props = $props();
const w = useMessages(leasesMessages);
const form = new GrantForm();
let element: HTMLFormElement | undefined = $state();
const call = new Call();
const close = whileMounted(() => onclose());

const ttlError = $derived(
  form.ttlProblem === null
    ? null
    : { empty: w('ttlEmpty'), notWhole: w('ttlNotWhole'), range: w('ttlRange') }[form.ttlProblem],
);
const idError = $derived(
  form.idProblem === null ? null : { notHex: w('idNotHex'), zero: w('idZero') }[form.idProblem],
);

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  if (!form.isValid) return;
  const subject = form.idHex === '' ? undefined : formatLeaseId(form.idHex);
  const write = { action: 'leases.grant', clusterId, subject } as const;
  const result = await call.write(write, () => grant(form.ttlSeconds, form.idHex));
  if (!result.ok) return;
  close();
  ondone(result.value.id, result.value.ttl);
}
</script>

<WriteDialog
  open
  title={w('grantTitle')}
  intro={w('grantText')}
  locked={call.isRunning}
  testid="grant-dialog"
  {onclose}
>
  <form bind:this={element} onsubmit={submit}>
    <TextField
      bind:value={form.ttl}
      label={w('grantTtl')}
      error={ttlError}
      width="200px"
      testid="grant-ttl"
    />
    <TextField
      bind:value={form.id}
      label={w('grantId')}
      hint={w('grantIdHint')}
      error={idError}
      mono
      width="280px"
      testid="grant-id"
    />
    <CallError {call} testid="grant-error" text={(error) => w('grantFailed', { error })} />
    <button type="submit" hidden aria-hidden="true" tabindex="-1"></button>
  </form>
  {#snippet footer()}
    {#if form.isValid && form.idHex === ''}
      <div class="grow"><CommandButton command={etcdctl(clientSettings, 'lease', 'grant', String(form.ttlSeconds))} /></div>
    {/if}
    <CancelButton running={call.isRunning} {onclose} />
    <Button
      variant="primary"
      disabled={!form.isValid}
      busy={call.isRunning}
      busyLabel={w('granting')}
      testid="grant-submit"
      onclick={() => element?.requestSubmit()}
    >{w('grant')}</Button>
  {/snippet}
</WriteDialog>

<style>
  form {
    display: flex;
    flex-direction: column;
    gap: var(--s-3);
  }
</style>
