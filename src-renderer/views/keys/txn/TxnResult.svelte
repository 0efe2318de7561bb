<script lang="ts">
import { type ClusterAccess, errorText } from '#api/client.ts';
import { plainPreview } from '#common/values/preview.ts';
import Badge from '#components/Badge.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import PreviewText from '#components/values/PreviewText.svelte';
import ValuePreview from '#components/values/ValuePreview.svelte';
import type { TxnResult } from '#contract/keys/txn.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { MAX_TXN_ROWS } from '#lib/limits.ts';
import { keysTxnMessages } from './messages.ts';
import type { TxnRun } from './txn-run.svelte.ts';

interface Props extends ClusterAccess {
  run: TxnRun;
}

const { run, client, clusterId }: Props = $props();
const w = useMessages(keysTxnMessages);

const OUTCOME_TEXTS = { notApplied: 'failed', applied: 'applied', unknown: 'uncertain' } as const;

const { error } = $derived(run.call);

function summary(result: TxnResult): string {
  if (result.kind === 'put') return w('wrote');
  if (result.kind === 'delete') return w('deleted', { n: result.deleted });
  return w('found', { n: result.count });
}
</script>

<section class="border-bottom inset-3" aria-label={w('result')} aria-live="polite" data-testid="txn-result" {@attach run.call.shown}>
  <div class="section-head">
    <h2>{w('result')}</h2>
    {#if run.done !== null}
      {@const { outcome, tookMs } = run.done}
      <Badge tone={outcome.succeeded ? 'ok' : 'warn'}>{outcome.succeeded ? w('tookThen') : w('tookElse')}</Badge>
      <span class="note">{w('ran', { revision: outcome.revision, ms: Math.max(1, Math.round(tookMs)) })}</span>
    {/if}
  </div>
  {#if error !== null}
    <Notice tone={error.outcome === 'notApplied' ? 'danger' : 'warn'} testid="txn-error">
      {w(OUTCOME_TEXTS[error.outcome ?? 'unknown'], { error: errorText(error) })}
    </Notice>
  {:else if run.done === null}
    <p class="sm dim">{w('resultNone')}</p>
  {:else}
    <ol>
      {#each run.done.outcome.results as result, i (i)}
        {@const operation = run.done.operations[i]}
        <li data-testid="txn-outcome">
          <div class="head">
            <span class="kind dim">{w(result.kind)}</span>
            <span>{#if operation}<KeyName shown={displayBytes(operation.key)} wrap />{/if}</span>
            <span class="dim">{summary(result)}</span>
          </div>
          {#if result.kind === 'get' && result.rows.length > 0}
            {@const names = result.rows.map(({ key }) => displayBytes(key))}
            <dl>
              {#each result.rows as row, at}
                <div class="contents">
                  <dt title={names[at]}><KeyName shown={names[at] ?? ''} /></dt>
                  <dd class="faint num">{row.modRevision}</dd>
                  <dd class="mono value nowrap flex-row min-w-0">
                    {#if row.valueBytes > row.value.length}
                      <PreviewText preview={plainPreview(row.key, row.value)} />
                      <span class="dim">{w('cut', { size: formatBytes(row.valueBytes) })}</span>
                    {:else}
                      <ValuePreview {client} {clusterId} key={row.key} value={row.value} />
                    {/if}
                  </dd>
                </div>
              {/each}
            </dl>
            {#if result.count > result.rows.length}<p class="xs dim">{w('more', { n: MAX_TXN_ROWS })}</p>{/if}
          {/if}
        </li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  li {
    padding: 5px 0;
    border-top: 1px solid var(--line-1);
  }
  .head {
    display: grid;
    grid-template-columns: 64px minmax(0, 1fr) auto;
    gap: var(--s-2);
  }
  dl {
    margin: 4px 0 4px 72px;
    display: grid;
    grid-template-columns: minmax(0, max-content) auto minmax(30%, 1fr);
    column-gap: var(--s-3);
    font-size: var(--text-sm);
  }
  .value > :global(*) {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
