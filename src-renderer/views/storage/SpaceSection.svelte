<script lang="ts">
import { errorText } from '../../api/client.ts';
import Button from '../../components/Button.svelte';
import ExactText from '../../components/ExactText.svelte';
import Meter from '../../components/Meter.svelte';
import Segments from '../../components/Segments.svelte';
import { displayBytes } from '../../lib/bytes.ts';
import { useMessages } from '../../lib/context.ts';
import { formatBytes, formatInteger, formatPercent } from '../../lib/format.ts';
import { reveal } from '../../lib/reveal.ts';
import type { SpaceModel } from './space-model.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';

const { model, disabledReason }: { model: SpaceModel; disabledReason: string } = $props();
const w = useMessages(storageToolMessages);
const report = $derived(model.report);
const counts = $derived({ keys: report?.keys ?? 0, total: report?.totalKeys ?? 0 });
</script>

<section aria-labelledby="storage-space" data-testid="storage-space" data-state={model.state}>
  <div class="section-head">
    <h2 id="storage-space">{w('space')}</h2>
    {#if report !== null}
      <span class="note ell">
        {report.isMixed ? w('spaceMixed') : w('spaceNote', { revision: report.revision })}
      </span>
    {/if}
    <span class="acts">
      {#if report !== null}
        <Segments
          bind:value={model.sortBy}
          label={w('spaceSort')}
          options={[
            { value: 'bytes', label: w('spaceBytes') },
            { value: 'keys', label: w('spaceKeys') },
            { value: 'writes', label: w('spaceWrites') },
          ]}
        />
      {/if}
      {#if model.state === 'running'}
        <Button size="sm" testid="space-cancel" onclick={() => model.cancel()}>
          {w('spaceCancel')}
        </Button>
      {:else}
        <Button
          size="sm"
          testid="space-start"
          disabled={disabledReason !== ''}
          title={disabledReason}
          onclick={() => model.scan(model.prefix)}
        >
          {model.state === 'idle' ? w('spaceStart') : w('spaceAgain')}
        </Button>
      {/if}
    </span>
  </div>
  {#if model.folders.length > 0}
    <nav class="trail sm" aria-label={w('spacePrefix')} data-testid="space-trail">
      <Button size="sm" variant="quiet" onclick={() => model.scan(new Uint8Array())}>
        {w('spaceAll')}
      </Button>
      {#each model.trail as part (part.prefix)}
        <Button size="sm" variant="quiet" onclick={() => model.scan(part.prefix)}>
          <span class="mono">{part.label}</span>
        </Button>
      {/each}
    </nav>
  {/if}
  {#if model.state === 'idle'}
    <p class="sm dim">{w('spaceIdle')}</p>
  {:else if model.state === 'running'}
    <div class="going" {@attach reveal}>
      <Meter value={model.progress} label={w('space')} tone="plot" />
      <span class="num sm dim" data-testid="space-progress">{w('spaceRunning', counts)}</span>
    </div>
  {:else if model.state === 'cancelled'}
    <p class="sm t-warn" role="status">{w('spaceStopped', counts)}</p>
  {:else if model.state === 'failed'}
    <p class="sm t-danger" role="alert">{w('spaceFailed', { error: errorText(model.error) })}</p>
  {:else if counts.keys === 0}
    <p class="sm dim">{w('spaceNothing')}</p>
  {/if}
  {#if report !== null && report.keys > 0}
    <div class="tbl" role="table" aria-label={w('space')} {@attach reveal}>
      <div class="tr th" role="row">
        <span role="columnheader">{w('spacePrefix')}</span>
        <span role="columnheader" class="num">{w('spaceKeys')}</span>
        <span role="columnheader" class="num">{w('spaceBytes')}</span>
        <span role="columnheader" class="num" title={w('spaceWritesTitle')}>
          {w('spaceWrites')}
        </span>
        <span role="columnheader">{w('spaceShare')}</span>
      </div>
      {#each model.rows as group (group.key)}
        {@const name = displayBytes(group.key)}
        {@const share = model.shareOf(group)}
        <div class="tr" role="row" data-testid="space-row" data-key={name}>
          <span role="cell" class="mono" title={name}>
            {#if group.isFolder}
              <button
                type="button"
                class="enter"
                aria-label={w('spaceEnter', { prefix: name })}
                onclick={() => model.enter(group)}
              ><ExactText shown={name} /></button>
            {:else}<ExactText shown={name} />{/if}
          </span>
          <span role="cell" class="num">{formatInteger(group.keys)}</span>
          <span role="cell" class="num">{formatBytes(group.bytes)}</span>
          <span role="cell" class="num">{formatInteger(group.writes)}</span>
          <span role="cell" class="share" title={formatPercent(share)}>
            <Meter value={share} label={w('spaceShare')} valueText={formatPercent(share)} tone="plot" />
          </span>
        </div>
      {/each}
      {#if report.others.groups > 0}
        <div class="tr dim" role="row" data-testid="space-others">
          <span role="cell">{w('spaceOthers', { n: report.others.groups })}</span>
          <span role="cell" class="num">{formatInteger(report.others.keys)}</span>
          <span role="cell" class="num">{formatBytes(report.others.bytes)}</span>
          <span role="cell" class="num">{formatInteger(report.others.writes)}</span>
          <span role="cell" class="share">
            <Meter value={model.shareOf(report.others)} label={w('spaceShare')} tone="plot" />
          </span>
        </div>
      {/if}
    </div>
  {/if}
</section>

<style>
  .section-head {
    align-items: center;
  }
  .trail {
    display: flex;
    flex-wrap: wrap;
    margin: 0 0 var(--s-1) calc(-1 * var(--s-2));
  }
  .going {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s-3);
    align-items: center;
    min-height: 20px;
  }
  .tbl {
    grid-template-columns: minmax(0, 1fr) 84px 84px 96px minmax(80px, 22%);
    column-gap: var(--s-3);
    margin-top: var(--s-1);
  }
  .tr {
    padding: 0;
  }
  .share {
    overflow: visible;
  }
  .enter {
    max-width: 100%;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .enter:hover {
    text-decoration: underline;
  }
</style>
