<script lang="ts">
import type { TxnResult } from '../../../../src-main/contract/keys/txn.ts';
import { asCallError, errorText } from '../../../api/client.ts';
import Badge from '../../../components/Badge.svelte';
import ExactText from '../../../components/ExactText.svelte';
import Notice from '../../../components/Notice.svelte';
import { displayBytes, displayShort } from '../../../lib/bytes.ts';
import { useMessages } from '../../../lib/context.ts';
import { formatBytes } from '../../../lib/format.ts';
import { MAX_TXN_ROWS } from '../../../lib/limits.ts';
import { keysTxnMessages } from './messages.ts';
import type { TxnRun } from './txn-run.svelte.ts';

const { run }: { run: TxnRun } = $props();
const w = useMessages(keysTxnMessages);

const VALUE_CHARS = 400;
/** After these errors it is unknown whether the transaction was applied. */
const UNCERTAIN = ['Unavailable', 'Timeout', 'Internal'];

const isUncertain = $derived(run.error !== null && UNCERTAIN.includes(asCallError(run.error).code));

function summary(result: TxnResult): string {
  if (result.kind === 'put') return w('wrote');
  if (result.kind === 'delete') return w('deleted', { n: result.deleted });
  return w('found', { n: result.count });
}
</script>

<section aria-label={w('result')} aria-live="polite" data-testid="txn-result">
  <div class="section-head">
    <h2>{w('result')}</h2>
    {#if run.done !== null}
      {@const { outcome, tookMs } = run.done}
      <Badge tone={outcome.succeeded ? 'ok' : 'warn'}>{outcome.succeeded ? w('tookThen') : w('tookElse')}</Badge>
      <span class="note">{w('ran', { revision: outcome.revision, ms: Math.max(1, Math.round(tookMs)) })}</span>
    {/if}
  </div>
  {#if run.error !== null}
    <Notice tone={isUncertain ? 'warn' : 'danger'} testid="txn-error">
      {w(isUncertain ? 'uncertain' : 'failed', { error: errorText(run.error) })}
    </Notice>
  {:else if run.done === null}
    <p class="sm dim">{w('resultNone')}</p>
  {:else}
    <ol>
      {#each run.done.outcome.results as result, i (i)}
        {@const operation = run.done.operations[i]}
        <li data-testid="txn-outcome">
          <div class="head">
            <span class="kind">{w(result.kind)}</span>
            <span class="mono ell" title={operation && displayBytes(operation.key)}>{#if operation}<ExactText shown={displayBytes(operation.key)} />{/if}</span>
            <span class="did">{summary(result)}</span>
          </div>
          {#if result.kind === 'get' && result.rows.length > 0}
            <dl>
              {#each result.rows as row (displayBytes(row.key))}
                <div>
                  <dt class="mono ell" title={displayBytes(row.key)}><ExactText shown={displayBytes(row.key)} /></dt>
                  <dd class="rev">{row.modRevision}</dd>
                  <dd class="mono value"><ExactText shown={displayShort(row.value, VALUE_CHARS)} />{#if row.valueBytes > row.value.length} <span class="dim">{w('cut', { size: formatBytes(row.valueBytes) })}</span>{/if}</dd>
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
  section {
    padding: var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  ol {
    list-style: none;
  }
  li {
    padding: 5px 0;
    border-top: 1px solid var(--line-1);
  }
  .head {
    display: grid;
    grid-template-columns: 64px minmax(0, 1fr) auto;
    gap: var(--s-2);
  }
  .kind {
    color: var(--fg-2);
  }
  .did {
    color: var(--fg-2);
  }
  dl {
    margin: 4px 0 4px 72px;
    font-size: var(--text-sm);
  }
  dl > div {
    display: grid;
    grid-template-columns: minmax(80px, 38%) 56px minmax(0, 1fr);
    gap: var(--s-2);
  }
  .rev {
    text-align: right;
    color: var(--fg-3);
    font-variant-numeric: tabular-nums;
  }
  .value {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
