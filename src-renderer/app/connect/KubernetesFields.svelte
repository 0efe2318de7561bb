<script lang="ts">
import { onMount } from 'svelte';
import { asSentence } from '#api/errors.ts';
import CodeLine from '#components/commands/CodeLine.svelte';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import Select from '#components/controls/Select.svelte';
import TextArea from '#components/controls/TextArea.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { KubeEtcd } from '#contract/clusters/kubernetes.ts';
import { inShell } from '#lib/code/command.ts';
import { useMessages } from '#lib/context.ts';
import { pasteCertificates } from './apply-paste.ts';
import type { ConnectForm } from './connect-form.svelte.ts';
import { kubeMessages } from './kube-messages.ts';

const { form }: { form: ConnectForm } = $props();
const w = useMessages(kubeMessages);
const name = $props.id();
const kube = $derived(form.fields.tunnel.kube);
const refusal = $derived(kube.credentials?.refused ?? kube.found?.refused ?? null);
const onNode = $derived(kube.credentials?.onNode ?? null);
const isMissing = $derived(!form.fields.tls.ca.isGiven || !form.fields.tls.cert.isGiven);
/** Includes the saved context, even if the kubeconfig no longer has it. */
const names = $derived([...new Set([...(kube.contexts?.names ?? []), kube.context])]);
const searched = $derived(kube.found?.namespaces?.join(', ') ?? null);

onMount(() => void choose(kube.open()));

/** Selects the result automatically if the search found exactly one etcd. */
async function choose(search: Promise<KubeEtcd | null>): Promise<void> {
  const only = await search;
  if (only !== null) form.fields.selectEtcd(only);
}

/** Repeats the denied request, after the user has applied the role. */
function searchAgain(): void {
  const chosen = kube.found?.clusters.find((etcd) => kube.isChosen(etcd));
  if (chosen !== undefined && kube.credentials?.refused) form.fields.selectEtcd(chosen);
  else void choose(kube.find());
}

function describe({ namespace, pods, endpoints, isSecure }: KubeEtcd): string {
  const down = pods.filter(({ isReady }) => !isReady).length;
  const ports = new Set(endpoints.map((endpoint) => endpoint.replace(/.*:/, ':')));
  return [
    namespace,
    pods.length === 1 ? (pods[0]?.name ?? '') : w('pods', { n: pods.length }),
    `${isSecure ? 'TLS' : w('plain')} ${[...ports].join(' ')}`,
    ...(down === 0 ? [] : [w('notReady', { n: down })]),
  ].join(' · ');
}
</script>

<div class="two">
  <Select
    bind:value={kube.context}
    label={w('context')}
    options={names.map((value) => ({ value, label: value }))}
    disabled={kube.contexts === null}
    onchange={() => void choose(kube.contextChosen())}
    testid="connect-context"
  />
  <TextField
    bind:value={kube.namespace}
    label={w('namespace')}
    placeholder={w('allNamespaces')}
    onblur={() => void choose(kube.searchIfChanged())}
    testid="connect-namespace"
  />
</div>
<TextField
  bind:value={kube.kubeconfig}
  label={w('kubeconfig')}
  placeholder={kube.contexts?.files.join(', ') ?? '~/.kube/config'}
  mono
  error={kube.call.errorText || null}
  onblur={() => void choose(kube.searchIfChanged())}
  testid="connect-kubeconfig"
/>
<fieldset>
  <legend class="field-label">{w('found')}</legend>
  {#if kube.call.isRunning}
    <p class="sm faint">{w('looking')}</p>
  {/if}
  {#each kube.found?.clusters ?? [] as etcd (`${etcd.namespace} ${etcd.labels}`)}
    <label class="row" data-testid="connect-etcd">
      <input
        type="radio"
        {name}
        checked={kube.isChosen(etcd)}
        onchange={() => form.fields.selectEtcd(etcd)}
      />
      <span class="kind med">{w(`kind_${etcd.kind}`)}</span>
      <span class="faint ell" title={etcd.labels}>{describe(etcd)}</span>
    </label>
  {:else}
    {#if searched !== null && searched !== ''}
      <p class="sm">{w('noneIn', { namespaces: searched })}</p>
    {:else if kube.found !== null && searched === null}
      <p class="sm">{w('none')}</p>
    {:else if kube.chosen !== null && !kube.call.isRunning}
      <p class="sm">{w('saved', kube.chosen)}</p>
    {/if}
  {/each}
  {#if kube.found?.clusters.length && searched && kube.namespace.trim() === ''}
    <p class="sm faint">{w('onlyIn', { namespaces: searched })}</p>
  {/if}
  {#if refusal !== null}
    <p class="sm t-warn">{asSentence(refusal.message)}</p>
    {#if searched === '' && kube.namespace.trim() === ''}<p class="sm">{w('elsewhere')}</p>{/if}
    <p class="sm">{w('allow')}</p>
    <CodeLine code={refusal.manifest} testid="connect-roles" />
    <div class="mt-1">
      <Button onclick={searchAgain} busy={kube.call.isRunning} testid="connect-look-again">{w('again')}</Button>
    </div>
  {/if}
  {#if onNode !== null && isMissing}
    <div class="vstack mt-2">
      <p class="sm">{w('onNode', onNode)}</p>
      <CommandLine command={inShell({ words: onNode.command })} testid="connect-on-node" />
      <TextArea
        value=""
        label={w('pasteNode')}
        secret
        oninput={(text) => pasteCertificates(form.fields, text)}
        testid="connect-node-paste"
      />
    </div>
  {/if}
  {#if form.touched && kube.chosen === null}
    <p class="xs t-danger" role="alert">{w('choose')}</p>
  {/if}
</fieldset>

<style>
  .two {
    display: grid;
    grid-template-columns: 2fr 1fr;
    gap: var(--s-3);
  }
  fieldset {
    display: grid;
    gap: 2px;
  }
  legend {
    padding: 0;
  }
  .row {
    display: grid;
    grid-template-columns: auto auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s-2);
    min-height: 28px;
    font-size: var(--text-sm);
  }
</style>
