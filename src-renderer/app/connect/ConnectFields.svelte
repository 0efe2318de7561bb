<script lang="ts">
import { readSecretFile } from '../../../src-main/contract/clusters/secret-file.ts';
import Segments from '../../components/Segments.svelte';
import Select from '../../components/Select.svelte';
import TextField from '../../components/TextField.svelte';
import { useMessages, useT } from '../../lib/context.ts';
import ConnectCertificates from './ConnectCertificates.svelte';
import type { ConnectForm } from './connect-form.svelte.ts';
import KubernetesFields from './KubernetesFields.svelte';
import { connectMessages } from './messages.ts';

const { form, sshHosts }: { form: ConnectForm; sshHosts: readonly string[] } = $props();
const t = useT();
const w = useMessages(connectMessages);

const addressError = $derived.by(() => {
  const problem = form.addressProblem;
  if (!form.touched || problem === null) return null;
  return w(problem.key, { address: 'address' in problem ? problem.address : '' });
});
const reaches = ['direct', 'ssh', 'proxy', 'kubernetes'] as const;
const changes = ['free', 'guarded', 'readOnly'] as const;
</script>

<div>
  <span class="field-label" aria-hidden="true">{w('reach')}</span>
  <Segments
    bind:value={form.reach}
    label={w('reach')}
    options={reaches.map((value) => ({ value, label: w(`reach_${value}`) }))}
    testid="connect-reach"
  />
</div>
{#if form.reach === 'ssh'}
  <TextField
    bind:value={form.sshHost}
    label={w('sshHost')}
    mono
    hint={w('sshHint')}
    options={sshHosts}
    error={form.touched && form.viaProblem ? w('errSsh') : null}
    testid="connect-ssh"
  />
{:else if form.reach === 'proxy'}
  <TextField
    bind:value={form.proxy}
    label={w('proxy')}
    mono
    hint={w('proxyHint')}
    error={form.touched && form.viaProblem ? w('errProxy') : null}
    testid="connect-proxy"
  />
{:else if form.reach === 'kubernetes'}
  <KubernetesFields {form} />
{/if}
{#if form.reach !== 'kubernetes' || form.kube.chosen !== null}
  <TextField
    bind:value={form.addresses}
    label={w('addresses')}
    mono
    hint={w('addressesHint')}
    error={addressError}
    oninput={() => form.addressesTyped()}
    testid="connect-addresses"
  />
{/if}
<div class="two">
  <TextField
    bind:value={form.user}
    label={w('user')}
    hint={w('userHint')}
    testid="connect-user"
  />
  <TextField
    bind:value={form.password}
    label={w('password')}
    type={readSecretFile(form.password) === null ? 'password' : 'text'}
    placeholder={form.keepsPassword ? w('unchanged') : undefined}
    disabled={form.user.trim() === ''}
    testid="connect-password"
  />
</div>
{#if form.isPasswordOpen}
  <p class="xs t-warn" data-testid="connect-plain-password">{w('plainPassword')}</p>
{/if}
<div>
  <span class="field-label" aria-hidden="true">{w('security')}</span>
  <Segments
    bind:value={form.transport}
    label={w('security')}
    options={[
      { value: 'plain', label: w('plain') },
      { value: 'tls', label: w('tls') },
    ]}
    onchange={() => form.transportChosen()}
    testid="connect-transport"
  />
</div>
{#if form.transport === 'tls'}<ConnectCertificates {form} />{/if}
<div class="two">
  <TextField
    bind:value={form.name}
    label={t('add.name')}
    placeholder={form.suggestedName}
    error={form.touched && form.nameProblem !== null && form.addressProblem === null
      ? t(`add.${form.nameProblem}`)
      : null}
    testid="connect-name"
  />
  {#if form.clusterId === null}
    <Select
      bind:value={form.changes}
      label={w('changes')}
      options={changes.map((value) => ({ value, label: w(`changes_${value}`) }))}
      testid="connect-changes"
    />
  {/if}
</div>
<details open={form.timeout !== '' || form.keepAlive !== ''}>
  <summary>{w('more')}</summary>
  <div class="two">
    <TextField
      bind:value={form.timeout}
      label={w('timeout')}
      placeholder="5"
      error={form.touched && form.timeoutProblem ? w('errTimeout') : null}
      testid="connect-timeout"
    />
    <TextField
      bind:value={form.keepAlive}
      label={w('keepAlive')}
      placeholder="10"
      error={form.touched && form.keepAliveProblem ? w('errKeepAlive') : null}
      testid="connect-keep-alive"
    />
  </div>
</details>

<style>
  .two {
    display: grid;
    grid-template-columns: 1fr 1fr;
    align-items: start;
    gap: var(--s-3);
  }
  summary {
    width: fit-content;
    font-size: var(--text-sm);
    color: var(--fg-2);
    cursor: pointer;
  }
  details .two {
    margin-top: var(--s-2);
  }
</style>
