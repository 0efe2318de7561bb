<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import TextArea from '#components/controls/TextArea.svelte';
import Notice from '#components/Notice.svelte';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages, useT } from '#lib/context.ts';
import { reveal } from '#lib/reveal.ts';
import type { AppState } from '../app-state.svelte.ts';
import ConnectFields from './ConnectFields.svelte';
import { ConnectForm } from './connect-form.svelte.ts';
import { connectMessages } from './messages.ts';
import { offerMessages } from './offer-messages.ts';
import type { Pasted } from './paste.ts';
import { markOffered } from './read-only-offer.svelte.ts';
import TryResult from './TryResult.svelte';

interface Props {
  app: AppState;
  /** The cluster to edit, or null for a new connection. */
  clusterId: string | null;
  /** The connection that the new one duplicates. */
  copyOf?: string | undefined;
}

const { app, clusterId, copyOf }: Props = $props();
const t = useT();
const w = useMessages(connectMessages);
const offer = useMessages(offerMessages);
const form = untrack(() => new ConnectForm(app.client, () => app.clusters.list, clusterId, copyOf));

let pasted = $state('');
let sshHosts = $state.raw<readonly string[]>([]);
let field = $state<'metrics' | null>(null);
let found = $state.raw<Pasted | null>(null);
let first: HTMLTextAreaElement | undefined = $state();
let result: HTMLElement | undefined = $state();
let fields: ReturnType<typeof ConnectFields> | undefined = $state();
/** The saved connection that is edited or duplicated. */
const savedId = $derived(copyOf ?? clusterId);
const title = $derived.by((): string => {
  const saved = savedId === null ? null : app.clusters.byId(savedId);
  if (saved === null) return w('title');
  const name = clusterLabel(saved, app.i18n);
  return w(copyOf === undefined ? 'titleEdit' : 'titleDuplicate', { name });
});
const keepsSecrets = $derived(form.fields.login.password !== '' || form.fields.tls.hasSecrets);
const foundText = $derived.by((): string => {
  if (found === null || pasted.trim() === '') return w('pasteHint');
  const parts = [
    ...(found.addresses.length === 0 ? [] : [w('foundAddresses', { n: found.addresses.length })]),
    ...(found.domain === undefined ? [] : [w('foundDomain')]),
    ...(found.user === undefined ? [] : [w('foundUser')]),
    ...(found.ca === undefined && found.cert === undefined ? [] : [w('foundFiles')]),
  ];
  return parts.length > 0 ? w('found', { what: parts.join(', ') }) : w('pasteNothing');
});

const warnings = $derived.by((): string[] => {
  // An invalid port has its own message.
  const fields = (found?.unreadable ?? []).filter(
    (field) => field !== 'skipVerify' && (field !== 'addresses' || found?.wrongPort === undefined),
  );
  const labels = new Set(
    fields.map((field) => w(field === 'domain' || field === 'domainName' ? 'addresses' : field)),
  );
  return [
    ...(labels.size === 0
      ? []
      : [
          w('pasteUnreadable', {
            fields: new Intl.ListFormat(app.i18n.language).format(
              [...labels].map((label) => `“${label}”`),
            ),
          }),
        ]),
    ...(found?.wrongPort === undefined ? [] : [w('errPort', { address: found.wrongPort })]),
    ...(found?.unreadable?.includes('skipVerify') ? [w('pasteUnclearSkip')] : []),
    ...(found?.isAmbiguous ? [w('pasteAmbiguous')] : []),
    ...(found?.isDamaged ? [w('pasteDamaged')] : []),
  ];
});

// In a narrow window the result is below the fields, so it must be scrolled into view.
$effect(() => {
  const hasResult = form.failure !== '' || form.test.results.length > 0;
  if (hasResult && !form.test.isRunning && result !== undefined) reveal(result);
});

onMount(() => {
  const setHosts = (hosts: readonly string[]) => {
    sshHosts = hosts;
  };
  // The hosts are only suggestions, so an error is ignored.
  app.client.call('ssh.hosts', {}).then(setHosts, () => {});
  if (savedId !== null) {
    void load(savedId);
    return;
  }
  first?.focus();
  const { text, name } = app.takeAddress();
  pasted = text;
  form.name = name;
  if (pasted === '') return;
  found = form.paste(pasted);
  // A text that was not read completely needs the user's review.
  if (warnings.length === 0) void save();
});

async function load(id: string): Promise<void> {
  const requested = app.takeField();
  const result = await form.call.read(() => app.client.call('profiles.get', { clusterId: id }));
  if (!result.ok) return;
  form.load(result.value);
  // The saved settings add fields, so the position of this one is known only now.
  field = requested;
  await tick();
  if (copyOf !== undefined) fields?.selectLogin();
}

/**
 * Focuses the password if a user has none. The test still runs, because a cluster without authentication, or a user
 * with an empty password, needs none.
 */
async function askForMissingPassword(): Promise<void> {
  // A user that was pasted just now has not enabled the field yet.
  await tick();
  if (form.fields.login.lacksPassword && !form.fields.isInvalid) fields?.focusPassword();
}

function runTest(): void {
  void askForMissingPassword();
  void form.runTest();
}

function closeForm(): void {
  if (savedId === null) app.router.navigate({ kind: 'add' });
  else app.router.toView(savedId, 'overview');
}

async function save(force = false): Promise<void> {
  if (!force) void askForMissingPassword();
  const saved = await form.save(force);
  if (saved === null) return;
  if (clusterId !== null) app.toasts.done(w('saved', { name: clusterLabel(saved, app.i18n) }));
  if (form.isKubernetesStore) markOffered(app, saved);
  if (form.isKubernetesStore && saved.readOnly) app.toasts.done(offer('connected'));
  app.router.toView(saved.id, 'overview');
}
</script>

<form
  class="view"
  data-testid="connect-page"
  onsubmit={(event) => {
    event.preventDefault();
    void save();
  }}
>
  <header class="view-head">
    <h1>{title}</h1>
    <p class="say ell">{w('say')}</p>
    <div class="acts">
      <IconButton icon="close" label={t('common.close')} onclick={closeForm} testid="connect-close" />
    </div>
  </header>
  <div class="panes">
    <div class="fields">
      {#if copyOf !== undefined}
        <p class="sm dim" data-testid="connect-duplicate">{w('duplicateText')}</p>
      {:else if clusterId === null}
        <TextArea
          bind:value={pasted}
          bind:element={first}
          label={w('paste')}
          hint={foundText}
          rows={3}
          oninput={(text) => {
            found = form.paste(text);
          }}
          onenter={() => void save()}
          testid="connect-paste"
        />
        {#if warnings.length > 0}
          <Notice tone="warn" testid="connect-paste-warning">
            {#each warnings as warning}<p>{warning}</p>{/each}
          </Notice>
        {/if}
      {/if}
      <ConnectFields bind:this={fields} {form} {sshHosts} {field} />
    </div>
    <div class="result" bind:this={result}>
      <TryResult {form} />
      {#if form.isKubernetesStore}
        <p class="sm mt-3" data-testid="connect-kubernetes-store"><b class="med">{offer('store')}</b> {offer('preselected')}</p>
      {:else if form.isKine}
        <p class="sm mt-3" data-testid="connect-kine">{w('kine')}</p>
      {/if}
    </div>
  </div>
  <div class="foot-bar">
    <span class="faint ell">{keepsSecrets && app.secrets !== null ? w(`stored_${app.secrets.keeping}`) : ''}</span>
    <span class="grow"></span>
    {#if form.test.results.length > 0 && !form.test.passed && !form.test.isRunning && !form.test.results.some(({ problem }) => problem === 'mixedClusters')}
      <Button variant="quiet" onclick={() => void save(true)} testid="connect-anyway">
        {w('saveAnyway')}
      </Button>
    {/if}
    <Button
      busy={form.test.isRunning && !form.call.isRunning}
      busyLabel={w('trying')}
      onclick={runTest}
      testid="connect-try">{w('try')}</Button>
    <Button
      type="submit"
      variant="primary"
      busy={form.call.isRunning}
      disabled={form.isUnchanged}
      title={form.isUnchanged ? t('common.unchanged') : undefined}
      busyLabel={clusterId === null ? t('cluster.connecting') : w('saving')}
      testid="connect-save">{clusterId === null ? w('connect') : w('save')}</Button>
  </div>
</form>

<style>
  .panes {
    display: grid;
    /* The minimum fits the choice of a tunnel. */
    grid-template-columns: minmax(420px, 1fr) minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .panes > * {
    overflow: auto;
    padding: var(--s-4) var(--gutter) var(--s-6);
  }
  .fields {
    display: grid;
    align-content: start;
    gap: var(--s-3);
    border-right: 1px solid var(--line-1);
  }
  .fields > :global(*) {
    max-width: 640px;
  }
  .fields > :global(.notice) {
    min-height: auto;
    padding: var(--s-2) var(--s-3);
    border-bottom: 0;
    border-radius: var(--r-1);
  }
  .fields p + p {
    margin-top: var(--s-2);
  }
  @container pane (max-width: 720px) {
    .panes {
      display: block;
      overflow: auto;
    }
    .fields {
      border: 0;
    }
  }
</style>
