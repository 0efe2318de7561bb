<script lang="ts">
import { asSentence, localize } from '#api/errors.ts';
import CommandLine from '#components/commands/CommandLine.svelte';
import Icon from '#components/Icon.svelte';
import UnverifiedTls from '#components/UnverifiedTls.svelte';
import type { EndpointTest } from '#contract/clusters/profiles.ts';
import { PRODUCT_NAMES, productOf } from '#contract/clusters/store-address.ts';
import { inShell } from '#lib/code/command.ts';
import { useMessages } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import type { ConnectForm } from './connect-form.svelte.ts';
import { connectMessages } from './messages.ts';
import { failedStep, furthest, STEPS, type Step, stateOf } from './try-steps.ts';

const { form }: { form: ConnectForm } = $props();
const w = useMessages(connectMessages);

const ICONS = { done: 'check', failed: 'close', untried: null, waiting: 'key' } as const;
/** The common name of the CA that kubeadm creates. */
const KUBEADM_ISSUER = /(?<![\w-])etcd-ca(?![\w-])/;
const KUBEADM_CA = '/etc/kubernetes/pki/etcd/ca.crt';

const test = $derived(furthest(form.test.results));
const responding = $derived(form.test.results.filter(({ ok }) => ok).length);
const others = $derived(
  form.test.results.filter((other) => other !== test && other.problem !== test?.problem),
);
const steps = $derived(test === undefined ? [] : STEPS.filter((step) => isShown(step, test)));
/** The user whose password the cluster needs. Nothing is wrong yet, because none was entered. */
const askedUser = $derived(test?.problem === 'authFailed' ? form.test.userWithoutPassword : null);
const product = $derived(productOf(test?.endpoint ?? ''));
/** Typing the requested password does not outdate the request. */
const isOutdated = $derived(form.test.isStale && askedUser !== form.fields.login.user.trim());
const host = $derived(test?.endpoint.replace(/^https?:\/\//, '').replace(/:\d+$/, '') ?? '');

function isShown(step: Step, shown: EndpointTest): boolean {
  if (step === 'cluster')
    return form.test.results.length > 1 && (shown.ok || failedStep(shown) === step);
  if (step === 'certificates' || step === 'tunnel')
    return (
      failedStep(shown) === step || (step === 'tunnel' && form.fields.tunnel.kind !== 'direct')
    );
  return step !== 'login' || form.fields.login.hasUser || failedStep(shown) === 'login';
}

function stepText(step: Step, { endpoint }: EndpointTest): string {
  if (step === 'reach') return w('step_reach', { address: endpoint });
  if (step === 'handshake' && product) return w('step_detect', { name: PRODUCT_NAMES[product] });
  if (step === 'login' && product === 'consul') return w('step_token');
  if (step === 'handshake' && form.test.wasUnverified) return w('step_handshake_unverified');
  if (step === 'handshake') return w(`step_handshake_${form.fields.transport}`);
  if (step === 'tunnel') {
    if (form.fields.tunnel.kind === 'ssh')
      return w('step_tunnel_ssh', { host: form.fields.tunnel.sshHost });
    return w(
      form.fields.tunnel.kind === 'kubernetes' ? 'step_tunnel_kubernetes' : 'step_tunnel_proxy',
    );
  }
  return step === 'login'
    ? w('step_login', { user: form.fields.login.user.trim() })
    : w(`step_${step}`);
}

function headline({ ok, problem }: EndpointTest): string {
  if (askedUser !== null) return w('askPassword', { user: askedUser });
  if (problem === 'authFailed' && product === 'consul') return w('problem_token');
  if (!ok) return w(`problem_${problem ?? 'other'}`);
  const all = form.test.results.length;
  return responding === all ? w('works') : w('worksPartly', { n: responding, all });
}
</script>

<section aria-label={w('result')} aria-live="polite" aria-busy={form.test.isRunning}>
  {#if form.failure !== ''}
    <p class="t-danger" role="alert" {@attach form.call.shown}>{form.failure}</p>
  {:else if form.test.isRunning}
    <h2>{w('trying')}</h2>
  {:else if test === undefined}
    <h2>{w('untried')}</h2>
    <p>{w('untriedText')}</p>
  {:else}
    <div data-testid="try-result" data-ok={test.ok} data-problem={askedUser === null ? test.problem : 'passwordMissing'}>
      <h2 class={{ dim: isOutdated }}>
        {headline(test)}
        {#if form.test.wasUnverified}<UnverifiedTls />{/if}
      </h2>
      {#if isOutdated}<p class="faint">{w('stale')}</p>{/if}
      <ul>
        {#each steps as step (step)}
          {@const state = step === 'login' && askedUser !== null ? 'waiting' : stateOf(step, test)}
          {@const icon = ICONS[state]}
          <li class={state}>
            <span class="mark">{#if icon !== null}<Icon name={icon} size={14} />{/if}</span>
            <span class="text-break">{stepText(step, test)}</span>
            <span class="faint">
              {#if state === 'untried'}{w('notTried')}
              {:else if state === 'waiting'}{w('needsPassword')}
              {:else if state === 'failed'}{w('stepFailed')}
              {:else if step === 'reach' && test.latencyMs !== null}{formatLatency(test.latencyMs)}
              {:else if step === 'handshake' && test.ok}
                {#if product !== undefined}{test.version ?? ''}
                {:else if test.server !== undefined}{test.server}
                {:else}{test.version === null ? w('versionUntold') : w('version', { version: test.version })}{/if}
              {/if}
            </span>
          </li>
        {/each}
        {#each others as other}
          <li class="failed" data-problem={other.problem}>
            <span class="mark"><Icon name="close" size={14} /></span>
            <span class="med text-break">{other.endpoint}: {w(`problem_${other.problem ?? 'other'}`)}</span>
            <span></span>
          </li>
        {/each}
      </ul>
      {#if askedUser !== null}
        {#if form.fields.transport === 'tls' && form.fields.tls.cert.isGiven}<p>{w('orCertificate')}</p>{/if}
      {:else if test.problem !== null}
        {#if test.error !== null}<p class="text-break">{asSentence(test.error)}</p>{/if}
        <p><b>{w('whatToDo')}</b> {test.hint === null ? w(`todo_${test.problem}`) : localize(test.hint)}</p>
        {#if test.problem === 'untrusted' && KUBEADM_ISSUER.test(test.error ?? '')}
          <p>{w('kubeadm')}</p>
          <CommandLine command={inShell({ words: ['ssh', host, 'sudo', 'cat', KUBEADM_CA] })} />
        {/if}
      {/if}
    </div>
  {/if}
</section>

<style>
  h2 {
    font-size: var(--text-lg);
    line-height: var(--lh-lg);
    font-weight: var(--weight-strong);
  }
  ul {
    margin: var(--s-3) 0;
  }
  li {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) auto;
    column-gap: var(--s-2);
    padding: 4px 0;
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
    line-height: 20px;
  }
  .mark {
    padding-top: 3px;
    color: var(--ok);
  }
  .failed .mark {
    color: var(--danger);
  }
  .waiting .mark {
    color: var(--accent);
  }
  .untried {
    color: var(--fg-3);
  }
  p {
    max-width: 64ch;
    margin: var(--s-2) 0;
    color: var(--fg-2);
  }
  b {
    font-weight: var(--weight-medium);
    color: var(--fg-1);
  }
</style>
