<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ExactText from '#components/ExactText.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Notice from '#components/Notice.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { displayText } from '#lib/bytes.ts';
import { copyText } from '#lib/clipboard.ts';
import { closeWhenUnlisted } from '#lib/close-when-unlisted.svelte.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatClock, formatClockMs } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { keepFields, useRouteParams, useScroll } from '#lib/workspace/view-state.svelte.ts';
import LineDrawer from './LineDrawer.svelte';
import {
  fieldsText,
  LogBuffer,
  lineId,
  lineJson,
  type MinLevel,
  nameMembers,
} from './log-buffer.svelte.ts';
import { LogStream } from './log-stream.svelte.ts';
import { logsMessages } from './messages.ts';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(logsMessages);
const scroll = useScroll('lines');

const hasLogs = $derived(can(cluster, 'processes'));
const buffer = new LogBuffer();
let stream = $state.raw<LogStream | null>(null);
let list: VirtualList | undefined = $state();
let search: HTMLInputElement | undefined = $state();
let active = $state(-1);
let openId = $state<string | null>(null);

/** Pasting more lines than this would freeze most editors. */
const MAX_COPIED = 5_000;

const nodes = $derived(overview?.nodes.map((node) => node.name) ?? []);
const open = $derived(openId === null ? null : buffer.find(openId));
const selected = $derived(open === null ? -1 : buffer.shown.indexOf(open));
const sentence = $derived.by(() => {
  if (!buffer.loaded) return hasLogs ? w('reading') : '';
  const count = buffer.isFiltered
    ? w('statusShown', { shown: buffer.shown.length, n: buffer.total })
    : w('status', { n: buffer.total });
  const parts = [count];
  if (buffer.warnings > 0) parts.push(w('statusWarn', { n: buffer.warnings }));
  if (buffer.errors > 0) parts.push(w('statusError', { n: buffer.errors }));
  const text = parts.join(app.i18n.language === 'zh' ? '，' : ', ');
  return buffer.dropped > 0 ? `${text}. ${w('statusDropped', { n: buffer.dropped })}` : text;
});

onMount(() => {
  if (hasLogs) stream = new LogStream(client, cluster.id, buffer);
  return () => stream?.dispose();
});

// A name is kept after its member has left, and only a new name makes the buffer filter its lines again.
$effect.pre(() => {
  for (const { memberId, name } of overview?.nodes ?? []) {
    if (memberId !== null && buffer.memberNames.get(memberId) !== name)
      buffer.memberNames = new Map(buffer.memberNames).set(memberId, name);
  }
});

keepFields('buffer', buffer, ['paused']);
useRouteParams({
  read: () => ({
    search: buffer.query,
    node: buffer.node,
    level: buffer.minLevel === 'debug' ? null : buffer.minLevel,
    line: openId,
  }),
  apply: ({ search = '', node = '', level, line = null }) => {
    buffer.query = search;
    buffer.node = node;
    buffer.minLevel = level === 'info' || level === 'warn' || level === 'error' ? level : 'debug';
    openId = line;
    if (line !== null) buffer.pause(Date.now());
  },
  steps: ['node', 'line'],
});
if (buffer.paused) buffer.startPaused(Date.now());
closeWhenUnlisted(
  () => ({ id: openId, isListed: selected >= 0 }),
  () => (openId = null),
);

const group = () => w('title');
useShortcuts(group, () => [
  { keys: '/', label: () => w('search'), run: () => search?.focus() },
  {
    keys: 'space',
    label: () => `${w('pause')} / ${w('follow')}`,
    run: toggle,
  },
]);
usePalette(() => [
  {
    id: 'logs-follow',
    label: () => (buffer.paused ? w('follow') : w('pause')),
    icon: buffer.paused ? 'toEnd' : 'pause',
    run: toggle,
  },
  { id: 'logs-clear', label: () => w('clear'), icon: 'close', run: () => buffer.clear() },
]);

function toggle(): void {
  if (buffer.paused) resumeTail();
  else buffer.pause(Date.now());
}

function resumeTail(): void {
  openId = null;
  active = -1;
  buffer.resume();
  void tick().then(() => list?.reveal(buffer.shown.length - 1));
}

async function loadOlder(): Promise<void> {
  // Pause first, or the list would scroll to its end.
  buffer.pause(Date.now());
  const [first] = buffer.shown;
  await stream?.older();
  await tick();
  if (first !== undefined) list?.reveal(buffer.shown.indexOf(first));
}

function openLine(index: number): void {
  const line = buffer.shown[index];
  if (line === undefined) return;
  // Pause, so that the list does not move while the user is reading.
  buffer.pause(Date.now());
  openId = lineId(line);
}

function close(): void {
  openId = null;
  list?.focus();
}

async function copyShown(): Promise<void> {
  const text = buffer.shown.slice(-MAX_COPIED).map(lineJson).join('\n');
  if (await copyText(text)) app.toasts.done(t('common.copied'));
  else app.toasts.failed(t('common.copyFailed'));
}

function listRareActions(): MenuItem[] {
  return [
    { id: 'logs-copy', label: w('copyShown'), icon: 'copy', run: () => void copyShown() },
    {
      id: 'logs-diagnostics',
      label: t('common.diagnostics'),
      icon: 'download',
      run: () => app.showDiagnostics(),
    },
    {
      id: 'logs-clear',
      label: w('clear'),
      icon: 'trash',
      separated: true,
      run: () => buffer.clear(),
    },
  ];
}

const levelOptions = $derived([
  { value: 'debug' as MinLevel, label: w('levelAll') },
  { value: 'info' as MinLevel, label: w('levelInfo') },
  { value: 'warn' as MinLevel, label: w('levelWarn') },
  { value: 'error' as MinLevel, label: w('levelError') },
]);
const nodeOptions = $derived([
  { value: '', label: w('nodeAll') },
  ...nodes.map((node) => ({ value: node, label: node })),
]);
</script>

<div class="view" data-testid="view-logs">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say">{sentence}</p>
    {#if hasLogs}
      <div class="acts">
        <Button
          icon={buffer.paused ? 'toEnd' : 'pause'}
          variant={buffer.paused ? 'primary' : 'default'}
          testid="logs-follow"
          onclick={toggle}>{buffer.paused ? w('follow') : w('pause')}</Button>
        <MoreButton items={listRareActions} testid="logs-more" />
      </div>
    {/if}
  </header>
  {#if !hasLogs}
    <EmptyState title={w('remoteTitle')} text={w('remoteText')} />
  {:else}
    <div class="bar">
      <div class="search">
        <TextField
          bind:value={buffer.query}
          bind:element={search}
          label={w('search')}
          hideLabel
          icon="search"
          placeholder={w('searchPlaceholder')}
          kbd="/"
          testid="logs-search"
          onkeydown={(event) => {
            if (event.key === 'Escape') buffer.query = '';
            else if (event.key === 'ArrowDown' || event.key === 'Enter') list?.focus();
          }}
        />
      </div>
      <div class="node">
        <Select
          bind:value={buffer.node}
          label={w('node')}
          hideLabel
          options={nodeOptions}
          testid="logs-node"
        />
      </div>
      <Segments bind:value={buffer.minLevel} label={w('level')} options={levelOptions} testid="logs-level" />
    </div>
    {#if stream !== null && stream.error !== null}
      <Notice tone="warn">{w('ended', { error: stream.error })}</Notice>
    {/if}
    {#if buffer.paused}
      <Notice isSpoken={false} testid="logs-paused">
        {w('paused', { at: formatClock(buffer.pausedAtMs) })}
        {buffer.heldCount === 0 ? w('heldNone') : w('held', { n: buffer.heldCount })}
        {#if buffer.heldDropped > 0}<span class="dim">{w('heldDropped', { n: buffer.heldDropped })}</span>{/if}
        {#snippet action()}
          <Button size="sm" kbd="Space" onclick={resumeTail}>
            {buffer.heldCount === 0 ? w('follow') : w('resume')}
          </Button>
        {/snippet}
      </Notice>
    {/if}
    {#if stream !== null}<CallError call={stream.readingOlder} testid="logs-older-failed" />{/if}
    <div class="split beside fill-height flex">
      <div class="grow flex-column">
        {#if buffer.older > 0}
          <div class="older sm dim hstack" data-testid="logs-older">
            {w('older', { n: buffer.older })}
            {#if buffer.mayGrow && buffer.begin?.isEnd === false}
              <Button size="sm" disabled={stream?.readingOlder.isRunning} onclick={loadOlder}>
                {w('olderLoad')}
              </Button>
            {:else}
              {w('olderFull')}
            {/if}
          </div>
        {/if}
        {#if !buffer.loaded}
          <Skeleton columns={['84px', '40px', '40px', '60%']} />
        {:else if buffer.shown.length === 0}
          {#if buffer.total === 0}
            <EmptyState title={w('emptyTitle')} text={w('emptyText')} />
          {:else}
            <EmptyState title={w('noMatchTitle')} text={w('noMatchText', { n: buffer.total })}>
              <Button onclick={() => buffer.showAll()}>{w('showAll')}</Button>
            </EmptyState>
          {/if}
        {:else}
          <VirtualList
            {scroll}
            bind:this={list}
            bind:active
            count={buffer.shown.length}
            label={w('listLabel')}
            {selected}
            follow={!buffer.paused}
            keyOf={(index) => `${buffer.shown[index]?.node}-${buffer.shown[index]?.seq}`}
            onactive={() => buffer.pause(Date.now())}
            onatend={(atEnd) => {
              if (!atEnd) untrack(() => buffer.pause(Date.now()));
            }}
            onopen={openLine}
            onmark={toggle}
            testid="log-lines"
          >
            {#snippet heads()}
        <div class="cells list-cells list-heads flex-none" role="row">
          <ColumnHead label={w('colTime')} />
          <ColumnHead label={w('node')} />
          <ColumnHead label={w('level')} />
          <ColumnHead label={w('colMessage')} />
        </div>
            {/snippet}
            {#snippet row(index)}
              {@const line = buffer.shown[index]}
              {#if line}
                <div class="cells line list-cells">
                  <span role="gridcell" class="faint">
                    {line.atMs === null ? '' : formatClockMs(line.atMs)}
                  </span>
                  <span role="gridcell" class="ell">{line.node}</span>
                  <span role="gridcell" class={['level faint', line.level]}>{line.level}</span>
                  <span role="gridcell" class="ell" translate="no">
                    <ExactText shown={displayText(line.message)} />
                    <span class="fields"
                      ><ExactText shown={displayText(nameMembers(fieldsText(line), buffer.memberNames))} /></span
                    >
                  </span>
                </div>
              {/if}
            {/snippet}
          </VirtualList>
        {/if}
      </div>
      {#if open !== null}<LineDrawer line={open} names={buffer.memberNames} onclose={close} />{/if}
    </div>
  {/if}
</div>

<style>
  /* In a narrow window the node selector shrinks. */
  .search {
    flex: 1 1 150px;
    min-width: 0;
  }
  .node {
    flex: 0 100 168px;
    min-width: 84px;
  }
  .older {
    flex: none;
    min-height: 32px;
    padding: 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .cells {
    grid-template-columns: 92px minmax(48px, 72px) 44px minmax(0, 1fr);
  }
  .level.warn {
    color: var(--warn);
    font-weight: var(--weight-medium);
  }
  .level.error {
    color: var(--danger);
    font-weight: var(--weight-medium);
  }
  .fields {
    margin-left: var(--s-3);
    font-family: var(--font-mono);
    font-size: var(--text-xs);
    font-variant-ligatures: none;
    color: var(--fg-3);
  }
</style>
