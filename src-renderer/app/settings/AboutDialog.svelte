<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { About } from '#contract/app/app.ts';
import { MANUAL_PATH } from '#contract/app/shared.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages, useT } from '#lib/context.ts';
import { reveal } from '#lib/reveal.ts';
import type { AppState } from '../app-state.svelte.ts';
import { aboutAppMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const w = useMessages(aboutAppMessages);

let about = $state.raw<About | null>(null);
const call = new Call();
let showsNotices = $state(false);
const open = $derived(app.dialog === 'about');

// Reloads each time the dialog opens, because etcd may have been installed in the meantime.
$effect(() => {
  if (!open) return;
  showsNotices = false;
  void call
    .read(() => app.client.call('app.about', {}))
    .then((result) => {
      if (result.ok) about = result.value;
    });
});

const rows = $derived.by((): [label: string, value: string][] => {
  if (about === null) return [];
  const { etcd, licence, versions } = about;
  const host = app.info === null ? [] : [app.info];
  const engines = new Set(app.overview.current?.nodes.flatMap((node) => node.version ?? []));
  const name = app.cluster === null ? '' : clusterLabel(app.cluster, app.i18n);
  return [
    ...versions.map(({ name, version }): [string, string] => [name, version]),
    ...host.flatMap((info): [string, string][] => [
      [w('host'), w(`host_${info.host}`)],
      [w('platform'), info.platform],
    ]),
    ...(engines.size === 0
      ? []
      : [[w('engine', { name }), [...engines].join(', ')] as [string, string]]),
    [w('etcd'), etcd === null ? w('etcdNone') : `${etcd.version}, ${etcd.path}`],
    [w('licence'), licence],
  ];
});

function close(): void {
  if (app.dialog === 'about') app.dialog = null;
}
</script>

<Dialog
  {open}
  title={w('about')}
  intro={w('aboutText')}
  width={showsNotices ? '720px' : '480px'}
  testid="about"
  onclose={close}
>
  <CallError {call} />
  <dl>
    {#each rows as [label, value]}
      <dt class="faint">{label}</dt>
      <dd class="text-break min-w-0">{value}</dd>
    {/each}
    <dt class="faint">{w('links')}</dt>
    <dd class="text-break min-w-0 flex-column items-start">
      <a href={MANUAL_PATH} target="_blank" rel="noreferrer" data-testid="about-manual">{t('common.manual')}</a>
      <a href="https://etcd.io/docs/" target="_blank" rel="noreferrer">{w('etcdDocs')}</a>
      <a href="https://raft.github.io/" target="_blank" rel="noreferrer">{w('raftSite')}</a>
    </dd>
  </dl>
  <details bind:open={showsNotices}>
    <summary>{w('notices')}</summary>
    {#if showsNotices}
      {#await app.client.call('app.notices', {}) then { text }}
        <textarea class="mono" readonly lang="en" aria-label={w('notices')} value={text} {@attach reveal}></textarea>
      {:catch error}
        <Notice tone="danger">{errorText(error)}</Notice>
      {/await}
    {/if}
  </details>
  {#snippet footer()}
    <CopyButton
      text={() => rows.map(([label, value]) => `${label}: ${value}`).join('\n')}
      label={w('copyVersions')}
      withLabel
      variant="default"
      size="md"
      testid="about-copy"
    />
    <span data-autofocus><Button onclick={close}>{t('common.close')}</Button></span>
  {/snippet}
</Dialog>

<style>
  dl {
    display: grid;
    grid-template-columns: 128px 1fr;
    gap: var(--s-1) var(--s-4);
    font-size: var(--text-sm);
  }
  summary {
    padding-block: var(--s-1);
    font-size: var(--text-sm);
  }
  textarea {
    width: 100%;
    height: 45vh;
    scroll-margin-bottom: var(--s-4);
    padding: var(--s-3);
    border: 1px solid var(--line-1);
    background: none;
    font-size: var(--text-xs);
    resize: none;
  }
</style>
