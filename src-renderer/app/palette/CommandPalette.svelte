<script lang="ts">
import { untrack } from 'svelte';
import { localize } from '#api/client.ts';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import { displayText } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import { typesCharacter } from '#lib/keyboard.ts';
import type { AppState } from '../app-state.svelte.ts';
import { enterView } from '../regions.ts';
import {
  KeySearch,
  type PaletteItem,
  type PaletteResult,
  scopeOf,
  search,
  withRecents,
} from './palette.svelte.ts';
import { paletteItems, recentKeyItems } from './palette-items.ts';
import { addRecent, loadRecents } from './recents.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const id = $props.id();
// `app` never changes, so it need not be tracked.
const keys = untrack(() => new KeySearch(app.client));

let dialog: HTMLDialogElement | undefined = $state();
let input: HTMLInputElement | undefined = $state();
let query = $state('');
let cursor = $state(0);
let recents = $state.raw<readonly string[]>([]);
let recentKeys = $state.raw<readonly PaletteItem[]>([]);

const open = $derived(app.dialog === 'palette');
const prefix = $derived(scopeOf(query).scope === 'all' || query.startsWith('/') ? query : '');
const results = $derived.by(() => {
  if (!open) return [];
  const items = paletteItems(app, keys, prefix);
  return search(query === '' ? withRecents([...recentKeys, ...items], recents) : items, query);
});
const at = $derived(Math.min(cursor, results.length - 1));

// showModal traps the focus and makes the background inert.
$effect(() => {
  if (dialog === undefined) return;
  if (open && !dialog.open) {
    query = untrack(() => app.paletteQuery);
    cursor = 0;
    recents = untrack(() => loadRecents(app.workspace.shared));
    recentKeys = untrack(() => recentKeyItems(app));
    untrack(() => app.cluster && void app.samples.checkForKeys(app.cluster));
    dialog.showModal();
    input?.focus();
  } else if (!open && dialog.open) {
    dialog.close();
  }
});
// A single letter matches too many keys to be useful.
$effect(() => {
  const wanted = open && (prefix.length > 1 || prefix === '/') ? prefix : '';
  const clusterId = app.cluster?.id ?? null;
  untrack(() => keys.request(clusterId, wanted));
  return () => keys.cancel();
});

function close(): void {
  if (app.dialog === 'palette') app.dialog = null;
}

function run(result: PaletteResult | undefined): void {
  if (result === undefined) return;
  close();
  // Closing restores the focus. That must happen before the action, which may move or save the focus.
  dialog?.close();
  addRecent(app.workspace.shared, result.item.id);
  const { route } = app.router;
  result.item.run();
  if (result.item.group === 'views' || app.router.route !== route) enterView(document);
}

/** The field keeps the focus, so Tab moves through the list like the arrow keys. */
function onkeydown(event: KeyboardEvent): void {
  const steps: Record<string, number> = {
    ArrowDown: 1,
    ArrowUp: -1,
    PageDown: 8,
    PageUp: -8,
    Tab: event.shiftKey ? -1 : 1,
  };
  const step = steps[event.key];
  if (step !== undefined) event.preventDefault();
  if (step !== undefined && results.length > 0) {
    const last = results.length - 1;
    if (Math.abs(step) === 1) cursor = (at + step + results.length) % results.length;
    else cursor = Math.max(0, Math.min(last, at + step));
    document.getElementById(`${id}-${cursor}`)?.scrollIntoView({ block: 'nearest' });
  } else if (event.key === 'Enter') {
    event.preventDefault();
    run(results[at]);
  }
}

function parts(result: PaletteResult): { from: number; to: number; marked: boolean }[] {
  const { length } = result.item.label;
  const list: { from: number; to: number; marked: boolean }[] = [];
  let from = 0;
  for (const [start, end] of result.marks) {
    if (start > from) list.push({ from, to: start, marked: false });
    list.push({ from: start, to: end, marked: true });
    from = end;
  }
  if (from < length) list.push({ from, to: length, marked: false });
  return list;
}

function keyAt(index: number): string | undefined {
  const item = results[index]?.item;
  return item?.mono ? item.label : undefined;
}

const groupNames = {
  recent: 'palette.groupRecent',
  recentKeys: 'palette.groupRecentKeys',
  actions: 'palette.groupActions',
  views: 'palette.groupViews',
  clusters: 'palette.groupClusters',
  app: 'palette.groupApp',
  keys: 'palette.groupKeys',
} as const;
</script>

<dialog
  bind:this={dialog}
  aria-label={t('palette.label')}
  data-testid="palette"
  oncancel={(event) => {
    event.preventDefault();
    close();
  }}
  onmousedown={(event) => {
    if (event.target === dialog) close();
    else if (event.target !== input) event.preventDefault();
  }}
>
  {#if open}
    <div class="box flex-column">
      <div class="query hstack">
        <Icon name="search" size={16} />
        <input
          class="grow"
          bind:this={input}
          bind:value={query}
          role="combobox"
          spellcheck="false"
          autocomplete="off"
          aria-label={t('palette.label')}
          aria-expanded="true"
          aria-controls="{id}-results"
          aria-activedescendant={results.length > 0 ? `${id}-${at}` : undefined}
          placeholder={t('palette.placeholder')}
          data-testid="palette-input"
          oninput={() => {
            cursor = 0;
          }}
          {onkeydown}
        />
        <kbd class="kbd">Esc</kbd>
      </div>
      <div class="results fill-scroll" id="{id}-results" role="listbox" aria-label={t('palette.results')}>
        {#each results as result, index (result.item.id)}
          {#if result.item.group !== results[index - 1]?.item.group}
            <div class="group xs" role="presentation">{t(groupNames[result.item.group])}</div>
          {/if}
          <!-- svelte-ignore a11y_click_events_have_key_events (the field above takes the keys) -->
          <div
            id="{id}-{index}"
            class="item hstack"
            class:on={index === at}
            role="option"
            tabindex="-1"
            aria-selected={index === at}
            data-testid="palette-{result.item.id}"
            onclick={() => run(result)}
            onmousemove={() => {
              cursor = index;
            }}
          >
            {#if result.item.color}<span class="color" style:background="var(--mark-{result.item.color})"></span>{/if}
            <Icon name={result.item.icon} size={16} />
            {#if result.item.mono}
              <span class="key grow"><KeyName shown={result.item.label} above={keyAt(index - 1)} below={keyAt(index + 1)} /></span>
            {:else}
              <span class="ell min-w-0">
                {#each parts(result) as { from, to, marked }, i (i)}{#if marked}<mark
                      >{result.item.label.slice(from, to)}</mark
                    >{:else}{result.item.label.slice(from, to)}{/if}{/each}
              </span>
            {/if}
            {#if result.item.groupName}<span class="group-name ell">{displayText(result.item.groupName)}</span>{/if}
            <span class="detail ell">
              {result.item.detail}
            </span>
            {#if result.item.kbd}<kbd class="kbd" class:character={typesCharacter(result.item.kbd)}>{result.item.kbd}</kbd>{/if}
          </div>
        {:else}
          <p class="nothing" role="status">{t('palette.none', { query })}</p>
        {/each}
        {#if keys.call.error !== null && query.startsWith('/')}
          <p class="nothing t-danger" role="alert">{t('palette.keysFailed', { error: localize(keys.call.error.message) })}</p>
        {/if}
      </div>
      <footer class="hstack">
        <span><kbd class="kbd">↑</kbd> <kbd class="kbd">↓</kbd> {t('palette.choose')}</span>
        <span><kbd class="kbd">Enter</kbd> {t('palette.run')}</span>
        <span class="ml-auto"><kbd class="kbd">/</kbd> {t('palette.keys')}</span>
        <span><kbd class="kbd">@</kbd> {t('palette.clusters')}</span>
        <span><kbd class="kbd">&gt;</kbd> {t('palette.actions')}</span>
      </footer>
    </div>
  {/if}
</dialog>

<style>
  dialog {
    width: 640px;
    max-width: calc(100vw - 2 * var(--s-6));
    margin: 88px auto auto;
    padding: 0;
    border: 1px solid var(--line-2);
    border-radius: var(--r-3);
    background: var(--bg-0);
    color: var(--fg-1);
    box-shadow: var(--shadow-pop);
    overflow: hidden;
  }
  dialog::backdrop {
    background: var(--scrim);
  }
  .box {
    max-height: min(560px, 70vh);
  }
  .query {
    flex: none;
    height: 44px;
    padding: 0 var(--s-4);
    border-bottom: 1px solid var(--line-1);
    color: var(--fg-3);
  }
  input {
    height: 100%;
    border: 0;
    outline: none;
    background: none;
    color: var(--fg-1);
    font-size: var(--text-md);
  }
  .results {
    padding-bottom: var(--s-2);
  }
  .group {
    padding: var(--s-2) var(--s-4) 2px;
    color: var(--fg-3);
  }
  .item {
    position: relative;
    gap: 10px;
    height: 32px;
    padding: 0 var(--s-4);
  }
  .item :global(svg) {
    color: var(--fg-3);
  }
  .item.on {
    background: var(--accent-soft);
  }
  .item.on :global(svg) {
    color: var(--accent);
  }
  .color {
    position: absolute;
    inset: 8px auto 8px 6px;
    width: 3px;
    border-radius: 2px;
  }
  .group-name {
    flex: 0 3 auto;
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  .key + .detail {
    display: none;
  }
  .detail {
    margin-left: auto;
    padding-left: var(--s-4);
    flex: 0 9 auto;
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  mark {
    background: none;
    color: inherit;
    font-weight: var(--weight-strong);
    text-decoration: underline;
    text-decoration-color: var(--accent);
    text-underline-offset: 3px;
  }
  .nothing {
    padding: var(--s-3) var(--s-4);
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  footer {
    gap: var(--s-4);
    flex: none;
    height: 34px;
    padding: 0 var(--s-4);
    border-top: 1px solid var(--line-1);
    background: var(--bg-1);
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
</style>
