<script lang="ts">
import { untrack } from 'svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextArea from '#components/controls/TextArea.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { freeName, nameProblem } from '#lib/cluster-names.ts';
import { inShell } from '#lib/code/command.ts';
import { useMessages, useT } from '#lib/context.ts';
import { quorumOf } from '#lib/health.ts';
import type { AppState } from '../app-state.svelte.ts';
import ConnectionsFile from '../connect/ConnectionsFile.svelte';
import { connectMessages } from '../connect/messages.ts';
import { openSnapshotMessages } from '../snapshots/messages.ts';
import { LocalForm } from './add-cluster.svelte.ts';
import LocalOptionFields from './LocalOptionFields.svelte';
import { localClusterMessages } from './local-messages.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const w = useMessages(connectMessages);
const ws = useMessages(openSnapshotMessages);
const wl = useMessages(localClusterMessages);

const local = untrack(() => new LocalForm(app.client, freeName('dev', app.clusters.list)));
let address = $state('');
let remoteName = $state('');

const isFirst = $derived(app.clusters.loaded && app.clusters.list.length === 0);
/** The primary button follows the form that the user has filled in. */
const isConnecting = $derived(address.trim() !== '');
const localName = $derived(nameProblem(local.name, app.clusters.list));
const count = $derived(Number(local.nodes));
const command = $derived.by(() => {
  const port = local.port.trim();
  const base = port === '' ? [] : ['--base-port', port];
  const flags = ['--nodes', local.nodes, ...base, ...local.options.flags()];
  return inShell({ words: ['raftdeck', 'up', ...flags] });
});

function added(cluster: ClusterSummary | null): void {
  if (cluster !== null) app.router.toView(cluster.id, 'overview');
}

async function submitLocal(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  added(await local.submit(app.clusters.list));
}

function connect(event: SubmitEvent): void {
  event.preventDefault();
  app.connectTo(address, remoteName);
}
</script>

<div class="add" data-testid="add-screen">
  <h1>{t(isFirst ? 'add.titleFirst' : 'add.title')}</h1>
  <p class="intro">{t('add.intro')}</p>

  <section aria-labelledby="add-local">
    <div>
      <h2 class="strong" id="add-local">{t('add.local')}</h2>
      <p class="about sm dim">{t('add.localText')}</p>
    </div>
    <form onsubmit={submitLocal} oninput={() => local.call.isRunning || local.call.reset()}>
      <div class="flex-row flex-wrap items-start">
        <TextField
          bind:value={local.name}
          label={t('add.name')}
          width="160px"
          error={localName === null ? null : t(`add.${localName}`)}
          testid="local-name"
        />
        <div>
          <span class="field-label" aria-hidden="true">{t('add.nodes')}</span>
          <Segments
            bind:value={local.nodes}
            label={t('add.nodes')}
            testid="local-nodes"
            options={[
              { value: '1', label: '1' },
              { value: '3', label: '3' },
              { value: '5', label: '5' },
              { value: '7', label: '7' },
            ]}
          />
        </div>
        <TextField
          bind:value={local.port}
          label={t('add.port')}
          placeholder={t('add.portAny')}
          width="104px"
          error={local.portProblem === null ? null : t('add.errPort')}
          testid="local-port"
        />
        <div class="go">
          <Button
            type="submit"
            variant={isConnecting ? undefined : 'primary'}
            busy={local.call.isRunning}
            busyLabel={t('add.starting')}
            kbd={isConnecting ? undefined : 'Enter'}
            testid="local-start">{t('add.startDo')}</Button>
          <CommandButton {command} />
        </div>
      </div>
      <p class="note sm faint mt-2">
        {#if local.options.engine === 'database'}
          {wl('databaseNodes', { n: count, spare: count - 1 })}
        {:else}
          {t('add.nodesText', { n: count, quorum: quorumOf(count), spare: count - quorumOf(count) })}
        {/if}
      </p>
      <LocalOptionFields options={local.options} />
      {#if local.call.error !== null}
        <p class="note sm t-danger mt-2" role="alert" {@attach local.call.shown}>{local.call.errorText}</p>
      {/if}
    </form>
  </section>

  <section aria-labelledby="add-remote">
    <div>
      <h2 class="strong" id="add-remote">{t('add.remote')}</h2>
      <p class="about sm dim">{t('add.remoteText')}</p>
    </div>
    <form onsubmit={connect}>
      <div class="line">
        <TextField bind:value={remoteName} label={t('add.name')} placeholder={t('add.nameExample')} width="160px" testid="remote-name" />
        <TextArea
          bind:value={address}
          label={w('paste')}
          hint={w('pasteHint')}
          placeholder="10.0.0.11:2379, 10.0.0.12:2379"
          onenter={() => app.connectTo(address, remoteName)}
          testid="remote-address"
        >
          <Button type="submit" variant={isConnecting ? 'primary' : undefined} testid="remote-connect">{t('add.connect')}</Button>
        </TextArea>
      </div>
      <ConnectionsFile {app} />
    </form>
  </section>

  <section aria-labelledby="add-snapshot">
    <div>
      <h2 class="strong" id="add-snapshot">{ws('title')}</h2>
      <p class="about sm dim">{ws('about')}</p>
    </div>
    <div class="snapshot hstack">
      <Button icon="file" haspopup="dialog" testid="add-snapshot" onclick={() => app.openSnapshot()}>
        {t('snapshot.open')}
      </Button>
      <span class="sm dim">{ws('drop')}</span>
    </div>
  </section>

  <p class="foot">
    <kbd class="kbd">{app.shortcuts.display('mod+k')}</kbd> {t('add.allActions')}
    <kbd class="kbd">{app.shortcuts.display('mod+/')}</kbd> {t('add.shortcuts')}
    <a href="#/store-comparison">{t('add.compareStores')}</a>
  </p>
</div>

<style>
  .add {
    height: 100%;
    overflow: auto;
    padding: 72px max(var(--gutter), (100% - 880px) / 2) var(--s-8);
  }
  h1 {
    font-size: var(--text-xl);
    line-height: var(--lh-xl);
    font-weight: var(--weight-strong);
  }
  .intro {
    margin: var(--s-1) 0 var(--s-8);
    color: var(--fg-2);
  }
  section {
    display: grid;
    grid-template-columns: 200px minmax(0, 1fr);
    column-gap: var(--s-6);
    padding: var(--s-5) 0;
    border-top: 1px solid var(--line-1);
  }
  .about,
  .note {
    line-height: 18px;
  }
  .go {
    display: flex;
    gap: var(--s-2);
    /* Aligns the button with the inputs rather than with their labels. */
    padding-top: 18px;
  }
  .snapshot {
    align-self: start;
    gap: var(--s-3);
  }
  .line {
    display: grid;
    gap: var(--s-2);
    max-width: 600px;
  }
  .foot {
    padding-top: var(--s-4);
    border-top: 1px solid var(--line-1);
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  .foot a,
  .foot kbd:not(:first-child) {
    margin-left: var(--s-3);
  }
</style>
