<script lang="ts">
import { localize } from '#api/client.ts';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import JoinNotice from '#components/operations/JoinNotice.svelte';
import KeepOrOverwrite from '#components/operations/KeepOrOverwrite.svelte';
import PlanNotices from '#components/operations/PlanNotices.svelte';
import ValueGate from '#components/values/ValueGate.svelte';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { displayBytes, displayShort, typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { importsMessage } from '#messages/imports.ts';
import ImportDifference from './ImportDifference.svelte';
import ImportExtraKeys from './ImportExtraKeys.svelte';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

interface Props {
  run: ImportRun;
  check: ImportCheck;
}

const { run, check }: Props = $props();
const w = useMessages(keysTransferMessages);
const MAX_NAMED_KEYS = 5;

const isEmpty = $derived(check.total === 0 && check.faultCount === 0);
const isDone = $derived(check.faultCount === 0 && check.same === check.total);
const present = $derived(check.sample.filter((one) => one.verdict !== 'add'));
const adds = $derived(check.sample.filter((one) => one.verdict === 'add'));
const names = $derived([...present, ...adds].map(({ key }) => displayBytes(key)));
const unlistedCount = $derived(check.replaces + check.kept - present.length);
</script>

{#snippet name(at: number)}
  <span title={names[at]}><KeyName shown={names[at] ?? ''} /></span>
{/snippet}

{#if check.faultCount > 0}
  <Notice tone="danger" testid="import-faults">{w('faults', { n: check.faultCount })}</Notice>
  <ValueGate subject={check.faults}>
    <ul class="list framed" data-testid="import-fault-list">
      {#each check.faults as fault, index (index)}
        <li class="sm">
          <span class="faint">{w('line', { line: fault.line })}</span>
          <span class="ell" title={localize(fault.message)}>{localize(fault.message)}</span>
        </li>
      {/each}
    </ul>
  </ValueGate>
  <Checkbox bind:checked={run.skipErrors} testid="import-skip">{w('skipErrors')}</Checkbox>
{/if}
{#if run.forbidden.count > 0}
  {@const { count, keys } = run.forbidden}
  {@const named = keys.slice(0, MAX_NAMED_KEYS).map((key) => displayShort(key, 80))}
  <Notice tone="danger" testid="import-forbidden">
    {w('forbidden', { n: count, keys: [...named, ...(count > named.length ? ['…'] : [])].join(', ') })}
  </Notice>
{/if}
{#if check.mismatch && run.plan.folder}
  {@const { text, ref } = importsMessage(check.mismatch, { prefix: displayBytes(run.plan.folder) })}
  <Notice tone="warn" testid="import-mismatch">{w('mismatch', { cause: localize(text, ref) })}</Notice>
{/if}
<PlanNotices {run} kind="import" />
<JoinNotice join={{ from: new Uint8Array(), to: typedBytes(run.prefix) }} results={check.sample.map(({ key }) => key)} />
{#if isEmpty}
  <p data-testid="import-empty">{w('empty')}</p>
{:else}
  <dl class="kv" data-testid="import-figures">
    <dt>{w('rowAdds')}</dt>
    <dd class="med" data-testid="import-adds">{w('keys', { n: run.adds })}</dd>
    <dt>{w('rowChanges')}</dt>
    <dd class="med" data-testid="import-changes">{w('keys', { n: run.changes })}</dd>
    <dt>{w('rowSkipped')}</dt>
    <dd data-testid="import-skipped">{w('keys', { n: run.skipped + check.withheld })}</dd>
    {#if check.conflicts > 0}
      <dt>{w('rowConflicts')}</dt>
      <dd class="t-warn" data-testid="import-conflicts">
        {w('conflicts', { n: check.conflicts })}
      </dd>
    {/if}
    {#if check.same > 0}
      <dt>{w('rowSame')}</dt>
      <dd>{w('keys', { n: check.same })}</dd>
    {/if}
  </dl>
  {#if isDone}<p>{w('nothing')}</p>{/if}
  {#if check.sample.length > 0}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (the list scrolls and may contain nothing focusable) -->
    <ul class="list framed" tabindex="0" data-testid="import-sample">
      {#each present as one, index (index)}
        {@const takes = run.overwrites.has(one.key)}
        <li class="sm one" data-testid="import-choice">
          <span class={one.isConflict ? 't-warn' : 'faint'}>{w(one.isConflict ? 'conflict' : 'change')}</span>
          {@render name(index)}
          <KeepOrOverwrite name={displayBytes(one.key)} overwrites={takes} onchange={(next) => run.overwrites.set(one.key, next)} />
          <div class="values">{#key one}<ImportDifference {run} sample={one} />{/key}</div>
        </li>
      {/each}
      {#if unlistedCount > 0}<li class="sm faint all">{w('moreExist', { n: unlistedCount })}</li>{/if}
      {#each adds as one, index (index)}
        <li class="sm new" data-testid="import-new">
          <span class="faint">{w('add')}</span>
          {@render name(present.length + index)}
          {#if one.summary}<ChangeSummary summary={one.summary} isChanged={false} />{/if}
        </li>
      {/each}
      {#if run.adds > adds.length}
        <li class="sm faint all">{w('moreAdds', { n: run.adds - adds.length })}</li>
      {/if}
    </ul>
  {/if}
  {#if check.extra?.count}<ImportExtraKeys {run} extra={check.extra} />{/if}
{/if}

<style>
  .list {
    display: grid;
    gap: 2px;
    max-height: 264px;
    padding: var(--s-2) var(--s-3);
    overflow: auto;
  }
  .list li {
    display: grid;
    grid-template-columns: 64px minmax(0, 1fr);
    align-items: center;
    column-gap: var(--s-2);
    line-height: 20px;
  }
  .list li.all {
    display: block;
  }
  .list li.new {
    grid-template-columns: 64px minmax(0, max-content) minmax(30%, 1fr);
  }
  .list li.one {
    grid-template-columns: 64px minmax(0, 1fr) auto;
    padding-bottom: var(--s-1);
  }
  .values {
    grid-column: 2 / -1;
    min-width: 0;
  }
</style>
