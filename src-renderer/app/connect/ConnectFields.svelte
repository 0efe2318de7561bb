<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import { useMessages, useT } from '#lib/context.ts';
import ConnectCertificates from './ConnectCertificates.svelte';
import type { ConnectForm } from './connect-form.svelte.ts';
import KubernetesFields from './KubernetesFields.svelte';
import MetricsField from './MetricsField.svelte';
import { connectMessages } from './messages.ts';

interface Props {
  form: ConnectForm;
  sshHosts: readonly string[];
  /** The field to reveal and focus. */
  field: 'metrics' | null;
}

const { form, sshHosts, field }: Props = $props();
const t = useT();
const w = useMessages(connectMessages);

const { fields } = $derived(form);
const { tunnel, login } = $derived(fields);
const isToken = $derived(fields.product === 'consul');
const addressError = $derived.by(() => {
  const problem = fields.addressProblem;
  if (!form.touched || problem === null) return null;
  return w(problem.key, { address: 'address' in problem ? problem.address : '' });
});
let userInput: HTMLInputElement | undefined = $state();
let passwordInput: HTMLInputElement | undefined = $state();

/** Selects the user, so that typing replaces it. Consul has only a token. */
export function selectLogin(): void {
  const input = isToken ? passwordInput : userInput;
  input?.focus();
  input?.select();
}

export function focusPassword(): void {
  passwordInput?.focus();
}

const tunnelKinds = ['direct', 'ssh', 'proxy', 'kubernetes'] as const;
const changes = ['free', 'guarded', 'readOnly'] as const;

let isMoreOpen = $state(false);
// The section never closes automatically, because the user may have emptied a field to type another value.
$effect.pre(() => {
  const hasValue = [fields.timeout, fields.keepAlive, fields.metrics].some((text) => text !== '');
  if (hasValue || field !== null) isMoreOpen = true;
});
</script>

<div>
  <span class="field-label" aria-hidden="true">{w('reach')}</span>
  <Segments
    bind:value={tunnel.kind}
    label={w('reach')}
    options={tunnelKinds.map((value) => ({ value, label: w(`reach_${value}`) }))}
    testid="connect-reach"
  />
</div>
{#if tunnel.kind === 'ssh'}
  <TextField
    bind:value={tunnel.sshHost}
    label={w('sshHost')}
    mono
    hint={w('sshHint')}
    options={sshHosts}
    error={form.touched && tunnel.isInvalid ? w('errSsh') : null}
    testid="connect-ssh"
  />
{:else if tunnel.kind === 'proxy'}
  <TextField
    bind:value={tunnel.proxy}
    label={w('proxy')}
    mono
    hint={w('proxyHint')}
    error={form.touched && tunnel.isInvalid ? w('errProxy') : null}
    testid="connect-proxy"
  />
{:else if tunnel.kind === 'kubernetes'}
  <KubernetesFields {form} />
{/if}
{#if tunnel.kind !== 'kubernetes' || tunnel.kube.chosen !== null}
  <TextField
    bind:value={fields.addresses}
    label={w('addresses')}
    mono
    hint={w(fields.product === undefined ? 'addressesHint' : `addressesHint_${fields.product}`)}
    error={addressError}
    oninput={(text) => fields.setAddresses(text)}
    testid="connect-addresses"
  />
{/if}
<div class="two">
  {#if !isToken}
    <TextField
      bind:value={login.user}
      bind:element={userInput}
      label={w('user')}
      hint={w(fields.product === undefined ? 'userHint' : 'digestHint')}
      testid="connect-user"
    />
  {/if}
  <TextField
    bind:value={login.password}
    bind:element={passwordInput}
    label={w(isToken ? 'token' : 'password')}
    type={readSecretFile(login.password) === null ? 'password' : 'text'}
    placeholder={login.keepsPassword ? w('unchanged') : undefined}
    hint={form.hasAskedForPassword && login.lacksPassword ? w('askPassword', { user: login.user.trim() }) : undefined}
    disabled={!login.hasUser && !isToken}
    testid="connect-password"
  />
  {#if isToken && login.keepsPassword}
    <div class="remove">
      <Button testid="connect-remove-token" onclick={() => login.removeSaved()}>{w('removeToken')}</Button>
    </div>
  {/if}
</div>
{#if fields.exposesPassword}
  <p class="xs t-warn" data-testid="connect-plain-password">{w('plainPassword')}</p>
{/if}
<div>
  <span class="field-label" aria-hidden="true">{w('security')}</span>
  <Segments
    bind:value={fields.transport}
    label={w('security')}
    options={[
      { value: 'plain', label: w('plain') },
      { value: 'tls', label: w('tls') },
    ]}
    onchange={(transport) => fields.setTransport(transport)}
    testid="connect-transport"
  />
</div>
{#if fields.transport === 'tls'}<ConnectCertificates tls={fields.tls} touched={form.touched} />{/if}
<div class="two">
  <TextField
    bind:value={form.name}
    label={t('add.name')}
    placeholder={form.suggestedName}
    error={form.touched && form.nameProblem !== null && fields.addressProblem === null
      ? t(`add.${form.nameProblem}`)
      : null}
    testid="connect-name"
  />
  {#if form.isFromScratch && fields.product === undefined && !form.isKine}
    <Select
      bind:value={form.changes}
      label={w('changes')}
      options={changes.map((value) => ({ value, label: w(`changes_${value}`) }))}
      testid="connect-changes"
    />
  {/if}
</div>
<details bind:open={isMoreOpen}>
  <summary>{w('more')}</summary>
  <div class="two mt-2">
    <TextField
      bind:value={fields.timeout}
      label={w('timeout')}
      placeholder="5"
      error={form.touched && fields.timeoutProblem ? w('errTimeout') : null}
      testid="connect-timeout"
    />
    {#if fields.product === undefined || fields.keepAliveProblem}
      <TextField
        bind:value={fields.keepAlive}
        label={w('keepAlive')}
        placeholder="10"
        error={form.touched && fields.keepAliveProblem ? w('errKeepAlive') : null}
        testid="connect-keep-alive"
      />
    {/if}
  </div>
  {#if fields.product === undefined}<MetricsField {form} isRequested={field === 'metrics'} />{/if}
</details>

<style>
  .two {
    display: grid;
    grid-template-columns: 1fr 1fr;
    align-items: start;
    gap: var(--s-3);
  }
  .remove {
    align-self: end;
  }
  summary {
    width: fit-content;
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
</style>
