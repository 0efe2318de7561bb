<script lang="ts">
import { errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { GrantForm } from './grant-form.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  reach: ClientSettings;
  grant: (ttl: number, id: string) => Promise<{ id: string; ttl: number }>;
  ondone: (id: string, ttl: number) => void;
  onclose: () => void;
}

const { reach, grant, ondone, onclose }: Props = $props();
const w = useMessages(leasesMessages);
const form = new GrantForm();
let element: HTMLFormElement | undefined = $state();
let running = $state(false);
let problem = $state('');

const ttlError = $derived(
  form.ttlProblem === null
    ? null
    : { empty: w('ttlEmpty'), notWhole: w('ttlNotWhole'), range: w('ttlRange') }[form.ttlProblem],
);
const idError = $derived(
  form.idProblem === null
    ? null
    : { notHex: w('idNotHex'), zero: w('idZero'), tooLarge: w('idTooLarge') }[form.idProblem],
);

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  if (!form.isValid || running) return;
  running = true;
  problem = '';
  try {
    const granted = await grant(form.ttlSeconds, form.idHex);
    ondone(granted.id, granted.ttl);
  } catch (error) {
    problem = w('grantFailed', { error: errorText(error) });
  } finally {
    running = false;
  }
}
</script>

<WriteDialog
  open
  title={w('grantTitle')}
  intro={w('grantText')}
  locked={running}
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
    {#if problem !== ''}<Notice tone="danger" testid="grant-error">{problem}</Notice>{/if}
    <button type="submit" hidden aria-hidden="true" tabindex="-1"></button>
  </form>
  {#snippet footer()}
    {#if form.isValid && form.idHex === ''}
      <div class="grow"><CommandButton command={etcdctl(reach, 'lease', 'grant', String(form.ttlSeconds))} /></div>
    {/if}
    <CancelButton {running} {onclose} />
    <Button
      variant="primary"
      disabled={!form.isValid}
      busy={running}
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
