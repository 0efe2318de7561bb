<!-- The overview of an opened snapshot. -->
<script lang="ts">
import { ContractCallError, errorText } from '#api/client.ts';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import Notice from '#components/Notice.svelte';
import { displayText } from '#lib/bytes.ts';
import { inShell } from '#lib/code/command.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatDateTime, formatInteger } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { snapshotMessages } from './messages.ts';

const { cluster }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(snapshotMessages);
const scroll = useScroll('page');

const info = $derived(cluster.snapshot);
</script>

{#if info !== undefined}
  <div class="view" data-testid="snapshot-view">
    <header class="view-head">
      <h1>{w('title')}</h1>
      <p class="say ell">{w('say', { n: info.keys, revision: info.revision })}</p>
      <div class="acts">
        <Button icon="close" testid="snapshot-close" onclick={() => app.closeSnapshot(cluster.id)}>
          {t('common.close')}
        </Button>
      </div>
    </header>
    {#if cluster.startFailure !== undefined}
      <Notice tone="danger">
        {errorText(ContractCallError.from(cluster.startFailure))}
        {#snippet action()}
          <Button size="sm" onclick={() => app.openSnapshot()}>{w('reopen')}</Button>
        {/snippet}
      </Notice>
    {/if}
    <div class="body fill-scroll" {@attach scroll.attach}>
      {#if info.keptRequests !== undefined}
        <section aria-labelledby="snapshot-test">
          <h2 id="snapshot-test">{w('test')}</h2>
          <p class="dim">{w('testText')}</p>
          <div class="flex-row flex-wrap mt-3">
            <Button variant="primary" testid="snapshot-requests" onclick={() => app.navigate('clients')}>
              {w('requests')}
            </Button>
            <Button onclick={() => app.navigate('keys')}>{w('browse')}</Button>
          </div>
        </section>
      {:else}
        <section aria-labelledby="snapshot-recover">
          <h2 id="snapshot-recover">{w('recover')}</h2>
          <p class="dim">{w('recoverText')}</p>
          <div class="flex-row flex-wrap mt-3">
            <Button variant="primary" testid="snapshot-gone" onclick={() => app.navigate('compare', {})}>
              {w('gone')}
            </Button>
            <Button testid="snapshot-copy" onclick={() => app.navigate('compare', { copy: '1', prefix: '' })}>{w('copy')}</Button>
            <Button onclick={() => app.navigate('keys')}>{w('browse')}</Button>
            <Button onclick={() => app.navigate('storage')}>{w('usage')}</Button>
          </div>
        </section>
      {/if}
      <section aria-labelledby="snapshot-contents">
        <h2 id="snapshot-contents">{w('contents')}</h2>
        <dl class="kv" data-testid="snapshot-contents">
          <dt>{w('revision')}</dt>
          <dd>{formatInteger(info.revision)}</dd>
          <dt>{w('keys')}</dt>
          <dd>{info.damage === null ? formatInteger(info.keys) : w('readable', { n: info.keys })}</dd>
          <dt>{w('history')}</dt>
          <dd>
            {#if info.damage !== null}
              {w('readable', { n: info.versions })}
            {:else if info.compactRevision === 0}
              {w('historyAll', { n: info.versions })}
            {:else}
              {w('historyFrom', { n: info.versions, revision: info.compactRevision })}
            {/if}
          </dd>
          <dt>{w('leases')}</dt>
          <dd>{info.damage === null ? formatInteger(info.leases) : w('readable', { n: info.leases })}</dd>
          <dt>{w('version')}</dt>
          <dd>{info.etcdVersion ?? w('unknown')}</dd>
          <dt>{w('members')}</dt>
          <dd><ExactText shown={displayText(info.members.join(', ') || w('unknown'))} /></dd>
        </dl>
      </section>
      <section aria-labelledby="snapshot-details">
        <h2 id="snapshot-details">{w('details')}</h2>
        <dl class="kv">
          <dt>{w(/[\\/]/.test(info.path) ? 'path' : 'name')}</dt>
          <dd class="mono"><ExactText shown={displayText(info.path)} /></dd>
          {#if info.archiveEntry}
            <dt>{w('entry')}</dt>
            <dd class="mono"><ExactText shown={displayText(info.archiveEntry)} /></dd>
          {/if}
          <dt>{w('modified')}</dt>
          <dd>{formatDateTime(info.modifiedMs)}</dd>
          <dt>{w('size')}</dt>
          <dd>
            {#if info.archive === null}
              {formatBytes(info.fileBytes)}
            {:else}
              {w('packed', {
                size: formatBytes(info.fileBytes),
                format: info.archive,
                unpacked: formatBytes(info.databaseBytes),
              })}
            {/if}
          </dd>
          <dt>{w('checksum')}</dt>
          <dd class:t-danger={info.checksum === 'mismatch'} data-testid="snapshot-checksum">
            {w(info.damage?.missingBytes ? 'checksum_lost' : `checksum_${info.checksum}`)}
          </dd>
        </dl>
      </section>
      <div>
        <p class="field-label">{w('command')}</p>
        <CommandLine command={inShell({ words: ['raftdeck', 'keys', 'list', '--snapshot', info.path] })} />
      </div>
    </div>
  </div>
{/if}

<style>
  .body {
    padding: 0 var(--gutter) var(--s-6);
  }
  section {
    max-width: 760px;
    padding: var(--s-5) 0;
  }
  section + section {
    border-top: 1px solid var(--line-1);
  }
  h2 {
    margin-bottom: var(--s-2);
    font-weight: var(--weight-strong);
  }
  .kv {
    grid-template-columns: 112px minmax(0, 1fr);
  }
  dd {
    overflow-wrap: anywhere;
  }
</style>
