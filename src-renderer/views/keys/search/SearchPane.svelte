<script lang="ts">
import { onMount, untrack } from 'svelte';
import { asCallError, errorText } from '../../../api/client.ts';
import Button from '../../../components/Button.svelte';
import Checkbox from '../../../components/Checkbox.svelte';
import ColumnHead from '../../../components/ColumnHead.svelte';
import EmptyState from '../../../components/EmptyState.svelte';
import ExactText from '../../../components/ExactText.svelte';
import IconButton from '../../../components/IconButton.svelte';
import Meter from '../../../components/Meter.svelte';
import Notice from '../../../components/Notice.svelte';
import Segments from '../../../components/Segments.svelte';
import TextField from '../../../components/TextField.svelte';
import VirtualList from '../../../components/VirtualList.svelte';
import { displayBytes, equalBytes } from '../../../lib/bytes.ts';
import { useMessages } from '../../../lib/context.ts';
import { formatInteger } from '../../../lib/format.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { isEveryKey, listedText } from '../list/listed.ts';
import { useMarkLimit } from '../list/mark-limit.ts';
import { onRowKey, type RowCommands, targetOf } from '../list/row-commands.ts';
import { sameEventFlag } from '../list/same-event-flag.ts';
import { keysMessages } from '../messages.ts';
import { type FindMode, type KeyFinder, splitAt } from './key-finder.svelte.ts';
import { keysSearchMessages } from './messages.ts';

interface Props {
  finder: KeyFinder;
  browser: KeyBrowser;
  commands: RowCommands;
  onfindanywhere: (text: string) => void;
  onclose: () => void;
}

const { finder, browser, commands, onfindanywhere, onclose }: Props = $props();
const notifyLimit = useMarkLimit();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysSearchMessages);

let field: HTMLInputElement | undefined = $state();
let list: VirtualList | undefined = $state();
/** A click fires both `onactive` and `onopen`, whereas Enter fires only `onopen`. */
const click = sameEventFlag();

const scope = $derived(browser.pages.listed);
const hits = $derived(finder.hits);
const looked = $derived(formatInteger(finder.progress?.looked ?? 0));
const total = $derived(formatInteger(finder.progress?.total ?? 0));
const selected = $derived.by(() => {
  const hit = hits[finder.cursor];
  const { key } = browser.opened;
  return hit !== undefined && key !== null && equalBytes(hit.row.key, key) ? finder.cursor : -1;
});
const problem = $derived(finder.error === null ? null : asCallError(finder.error));
const problemTitle = $derived(
  problem?.code === 'InvalidArgument'
    ? w('badPattern')
    : problem?.code === 'Timeout'
      ? w('tooSlow')
      : w('failed'),
);

$effect(() => finder.follow(scope, browser.past));
$effect(() => {
  const { detail } = browser.opened;
  if (detail !== null) untrack(() => finder.renew(detail));
});
onMount(focus);

export function focus(): void {
  field?.focus();
  field?.select();
}

/** Focuses the results, or the search field if there are none. */
export function focusFound(): void {
  if (list) list.focus();
  else focus();
}

/** Moves the focus from a field to the current match, or to the first match. */
export function enter(): void {
  focusFound();
  if (hits.length > 0) go(Math.max(0, finder.cursor));
}

function find(event?: SubmitEvent): void {
  event?.preventDefault();
  finder.run(scope, browser.past);
}

/** Shortens the text before a match, so that the match stays visible in a narrow column. */
function endOf(before: string): string {
  const chars = [...before];
  return chars.length > 10 ? `…${chars.slice(-9).join('')}` : before;
}

function findAnywhere(): void {
  onfindanywhere(finder.text);
  focus();
}

function onfieldkey(event: KeyboardEvent): void {
  if (event.key === 'Escape') {
    event.preventDefault();
    if (finder.state === 'running') finder.cancel();
    else onclose();
  } else if (event.key === 'ArrowDown' && hits.length > 0) {
    event.preventDefault();
    enter();
  }
}

function go(index: number): void {
  finder.cursor = index;
  const hit = hits[index];
  if (hit !== undefined) browser.openSoon(hit.row.key);
}

function onactive(index: number): void {
  click.note();
  go(index);
}

function onopen(index: number): void {
  const isOpen = index === selected;
  const hit = hits[index];
  if (hit === undefined) return;
  finder.cursor = index;
  if (!isOpen) browser.openKey(hit.row.key);
  else if (!click.isNow()) commands.edit();
}

function mark(index: number): void {
  const hit = hits[index];
  if (hit !== undefined && !browser.toggleRow(hit.row)) {
    notifyLimit(browser.limitOf);
  }
}

function markRange(from: number, to: number, isNew: boolean): void {
  finder.cursor = to;
  const rows = hits.slice(Math.min(from, to), Math.max(from, to) + 1).map(({ row }) => row);
  if (!browser.markRange(rows, isNew)) notifyLimit('keys');
}

function onmenu(index: number, at: DOMRect): void {
  const target = targetOf(hits[index]?.row);
  if (target !== null) commands.menu(target, at);
}

function onkey(event: KeyboardEvent, index: number): void {
  if (onRowKey(event, targetOf(hits[index]?.row), browser, commands)) return;
  if (event.key !== 'Escape') return;
  event.preventDefault();
  focus();
}
</script>

<form class="find" onsubmit={find} data-testid="find-bar">
  <div class="line">
    <div class="grow">
      <TextField
        bind:value={finder.text}
        bind:element={field}
        label={w('label')}
        hideLabel
        placeholder={finder.mode === 'regex' ? w('placeholderRegex') : w('placeholder')}
        icon="search"
        mono
        testid="find-text"
        onkeydown={onfieldkey}
      />
    </div>
    {#if finder.state === 'running'}
      <Button testid="find-cancel" onclick={() => finder.cancel()}>{w('cancel')}</Button>
    {:else}
      <Button type="submit" variant="primary" disabled={finder.text === ''} testid="find-run">
        {w('find')}
      </Button>
    {/if}
    <IconButton icon="close" label={w('close')} testid="find-close" onclick={onclose} />
  </div>
  <div class="line options">
    <Segments
      bind:value={finder.mode}
      label={w('mode')}
      size="sm"
      options={[
        { value: 'contains' as FindMode, label: w('contains') },
        { value: 'regex' as FindMode, label: w('regex') },
      ]}
      testid="find-mode"
    />
    <Checkbox bind:checked={finder.foldCase} testid="find-fold">{w('foldCase')}</Checkbox>
    <span class="check" title={w('inValuesHint')}>
      <Checkbox bind:checked={finder.inValues} testid="find-values">{w('inValues')}</Checkbox>
    </span>
  </div>
  {#if finder.ran !== null}
    <p class="status sm dim" role="status" data-testid="find-status" data-state={finder.state}>
      {#if finder.progress !== null}<span class="med">{w('found', { n: hits.length })}</span>{/if}
      {#if finder.state === 'running'}
        <span>{finder.progress === null ? w('begun') : w('running', { looked, total })}</span>
        <span class="grow"><Meter value={finder.share} label={w('open')} tone="plain" /></span>
      {:else if finder.state === 'cancelled'}
        <span>{finder.progress === null ? w('cancelledAtOnce') : w('cancelled', { looked, total })}</span>
      {:else if finder.progress?.isCapped}
        <span>{w('capped', { n: hits.length })}</span>
      {/if}
    </p>
  {/if}
</form>
{#if finder.progress?.isMixed}<Notice tone="warn">{w('mixed')}</Notice>{/if}
{#if problem !== null && hits.length > 0}
  <Notice tone="warn" testid="find-broken">
    {w('interrupted', { looked, total })}
    {errorText(problem)}
    {#snippet action()}<Button size="sm" onclick={() => find()}>{w('again')}</Button>{/snippet}
  </Notice>
{/if}
{#if problem !== null && hits.length === 0}
  <EmptyState title={problemTitle} text={errorText(problem)} testid="find-failed">
    <Button onclick={() => find()}>{w('again')}</Button>
  </EmptyState>
{:else if finder.ran === null}
  <EmptyState
    title={isEveryKey(scope) ? w('introAll') : w('intro', { prefix: listedText(scope, 40) })}
    text={w('introText')}
    testid="find-intro"
  />
{:else if hits.length === 0 && finder.state === 'done'}
  <EmptyState
    title={w('none')}
    text={w('noneText', { looked, revision: finder.progress?.revision ?? 0 })}
    testid="find-none"
  >
    {#if !isEveryKey(scope)}
      <Button testid="find-anywhere" onclick={findAnywhere}>{w('anywhere')}</Button>
    {/if}
  </EmptyState>
{:else}
  <VirtualList
    bind:this={list}
    active={finder.cursor}
    count={hits.length}
    label={w('open')}
    {selected}
    isMarked={(index) => {
      const hit = hits[index];
      return hit !== undefined && browser.isMarked(hit.row);
    }}
    testid="find-list"
    {onactive}
    {onopen}
    onmark={mark}
    onmarkrange={markRange}
    {onmenu}
    {onkey}
  >
    {#snippet heads()}
      <div class="hit heads" class:two={finder.ran?.inValues} role="row">
        <span></span>
        <ColumnHead label={viewMessages('colKey')} />
        {#if finder.ran?.inValues}<ColumnHead label={w('value')} />{/if}
        <ColumnHead label={viewMessages('colMod')} numeric />
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const hit = hits[index]}
      {#if hit}
        {@const text = displayBytes(hit.row.key)}
        {@const [head, match, tail] = splitAt(text, hit.inKey)}
        <div class="hit" class:two={hit.inValue !== null} data-testid="find-hit">
          <span role="gridcell" class="check">
            <Checkbox
              checked={browser.isMarked(hit.row)}
              tabindex={-1}
              label={viewMessages('markKey', { key: text })}
              onchange={() => mark(index)}
            />
          </span>
          <span role="gridcell" class="mono ell" title={text}
            ><ExactText shown={text} to={head.length} />{#if match !== ''}<mark
                ><ExactText
                  shown={text}
                  from={head.length}
                  to={text.length - tail.length}
                /></mark
              ><ExactText shown={text} from={text.length - tail.length} />{/if}</span
          >
          {#if hit.inValue !== null}
            <span role="gridcell" class="mono ell faint value" title={w('value')}
              >{endOf(hit.inValue.before)}<mark>{hit.inValue.match}</mark>{hit.inValue.after}</span
            >
          {/if}
          <span role="gridcell" class="num faint">{formatInteger(hit.row.modRevision)}</span>
        </div>
      {/if}
    {/snippet}
  </VirtualList>
{/if}

<style>
  .find {
    display: grid;
    gap: 6px;
    flex: none;
    padding: 6px var(--s-3) 6px var(--gutter);
    border-bottom: 1px solid var(--line-1);
    background: var(--bg-1);
  }
  .line {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
  }
  .options {
    gap: var(--s-4);
    font-size: var(--text-sm);
    white-space: nowrap;
  }
  .status {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-height: 18px;
    font-variant-numeric: tabular-nums;
  }
  .hit {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) 72px;
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-4) 0 var(--gutter);
  }
  .heads {
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .hit.two {
    grid-template-columns: 14px repeat(2, minmax(0, 1fr)) 72px;
  }
  .check {
    display: flex;
  }
  .value {
    white-space: pre;
  }
  mark {
    border-radius: 2px;
    background: var(--warn-soft);
    color: var(--fg-1);
    font-weight: 600;
  }
</style>
