<script lang="ts">
import CommandButton from '#components/commands/CommandButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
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

const ttlError = $derived(
  form.ttlProblem === null
    ? null
    : { empty: w('ttlEmpty'), notWhole: w('ttlNotWhole'), range: w('ttlRange') }[form.ttlProblem],
);
const idError = $derived(
  form.idProblem === null ? null : { notHex: w('idNotHex'), zero: w('idZero') }[form.idProblem],
);

async function submit(): Promise<void> {
  const { id, ttl } = await grant(form.ttlSeconds, form.idHex);
  ondone(id, ttl);
}
</script>

<FormDialog
  write={{ action: 'leases.grant', clusterId, subject: form.isValid && form.idHex !== '' ? formatLeaseId(form.idHex) : undefined }}
  title={w('grant')}
  intro={w('grantText')}
  testid="grant-dialog"
  error={{ testid: 'grant-error', text: (error) => w('grantFailed', { error }) }}
  submitLabel={w('grant')}
  busyLabel={w('granting')}
  submitTestid="grant-submit"
  invalid={!form.isValid}
  {submit}
  {onclose}
>
  <TextField bind:value={form.ttl} label={w('grantTtl')} error={ttlError} width="200px" testid="grant-ttl" />
  <TextField bind:value={form.id} label={w('grantId')} hint={w('grantIdHint')} error={idError} mono width="280px" testid="grant-id" />
  {#snippet aside()}
    {#if form.isValid && form.idHex === ''}
      <CommandButton command={etcdctl(clientSettings, 'lease', 'grant', String(form.ttlSeconds))} />
    {/if}
  {/snippet}
</FormDialog>
