<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import { connectMessages } from './messages.ts';
import PemInput from './PemInput.svelte';
import type { TlsFields } from './tls-fields.svelte.ts';

const { tls, touched }: { tls: TlsFields; touched: boolean } = $props();
const w = useMessages(connectMessages);
</script>

<PemInput field={tls.ca} label={w('ca')} hint={w('caHint')} testid="connect-ca" />
<PemInput field={tls.cert} label={w('cert')} hint={w('certHint')} testid="connect-cert" />
{#if tls.cert.isGiven || tls.key.isGiven}
  <PemInput field={tls.key} label={w('key')} hint={w('keyHint')} testid="connect-key" />
  <TextField
    bind:value={tls.passphrase}
    label={w('passphrase')}
    type="password"
    placeholder={tls.keepsPassphrase ? w('unchanged') : undefined}
    testid="connect-passphrase"
  />
{/if}
<TextField
  bind:value={tls.serverName}
  label={w('serverName')}
  hint={w('serverNameHint')}
  error={touched && tls.serverNameProblem ? w('errServerName') : null}
  mono
  testid="connect-server-name"
/>
<div>
  <Checkbox bind:checked={tls.skipVerify} testid="connect-skip-verify">{w('skipVerify')}</Checkbox>
  {#if tls.skipVerify}
    <p class="xs t-danger" role="alert" data-testid="connect-skip-warning">
      {w('skipVerifyWarning')}
    </p>
  {/if}
</div>
