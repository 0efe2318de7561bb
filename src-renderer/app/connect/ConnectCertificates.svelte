<script lang="ts">
import Checkbox from '../../components/Checkbox.svelte';
import TextField from '../../components/TextField.svelte';
import { useMessages } from '../../lib/context.ts';
import type { ConnectForm } from './connect-form.svelte.ts';
import { connectMessages } from './messages.ts';
import PemInput from './PemInput.svelte';

const { form }: { form: ConnectForm } = $props();
const w = useMessages(connectMessages);
</script>

<PemInput field={form.ca} label={w('ca')} hint={w('caHint')} testid="connect-ca" />
<PemInput field={form.cert} label={w('cert')} hint={w('certHint')} testid="connect-cert" />
{#if form.cert.isGiven || form.key.isGiven}
  <PemInput field={form.key} label={w('key')} hint={w('keyHint')} testid="connect-key" />
  <TextField
    bind:value={form.passphrase}
    label={w('passphrase')}
    type="password"
    placeholder={form.keepsPassphrase ? w('unchanged') : undefined}
    testid="connect-passphrase"
  />
{/if}
<TextField
  bind:value={form.serverName}
  label={w('serverName')}
  hint={w('serverNameHint')}
  error={form.touched && form.serverNameProblem ? w('errServerName') : null}
  mono
  testid="connect-server-name"
/>
<div>
  <Checkbox bind:checked={form.skipVerify} testid="connect-skip-verify">{w('skipVerify')}</Checkbox>
  {#if form.skipVerify}
    <p class="xs t-danger" role="alert" data-testid="connect-skip-warning">
      {w('skipVerifyWarning')}
    </p>
  {/if}
</div>
