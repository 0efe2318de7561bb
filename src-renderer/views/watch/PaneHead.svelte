<script lang="ts">
import Badge from '#components/Badge.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import ExactText from '#components/ExactText.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import { useMessages } from '#lib/context.ts';
import type { ShownType } from './events/event-filter.ts';
import { watchMessages } from './messages.ts';
import { describe, statusOf } from './status.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { targetText } from './watch-target.ts';

interface Props {
  session: WatchSession;
  menu: readonly MenuItem[];
  ontoggle: () => void;
  /** Moves the focus from the search field back to the list. */
  onlist: () => void;
}

const { session, menu, ontoggle, onlist }: Props = $props();
const w = useMessages(watchMessages);
const events = $derived(session.events);

let field: HTMLInputElement | undefined = $state();
let more: HTMLButtonElement | undefined = $state();
let isMenuOpen = $state(false);

const now = $derived(statusOf(session, w));
const name = $derived(targetText(session.target, w('everyKey')));
const isPaused = $derived(session.hold.reason === 'paused');

export function focusSearch(): void {
  field?.focus();
  field?.select();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape' && events.searchText !== '') {
    event.preventDefault();
    events.narrow(events.shownType, '');
  } else if (event.key === 'ArrowDown' || event.key === 'Enter' || event.key === 'Escape') {
    event.preventDefault();
    onlist();
  }
}
</script>

<header class="head">
  <div class="who">
    <h2 class="name mono ell" title={name}><ExactText shown={name} /></h2>
    <Badge
      tone={now.tone}
      testid="watch-status"
      title={session.node === '' ? '' : w('servedBy', { node: session.node })}
    >{now.text}</Badge>
    <span class="meta faint sm ell">{describe(session, w)}</span>
  </div>
  <div class="tools">
    <div class="search">
      <TextField
        bind:element={field}
        value={events.searchText}
        label={w('searchLabel')}
        hideLabel
        size="sm"
        icon="filter"
        kbd="/"
        placeholder={w('searchPlaceholder')}
        testid="watch-search"
        {onkeydown}
        oninput={(text) => events.narrow(events.shownType, text)}
      />
    </div>
    <Segments
      value={events.shownType}
      label={w('typeLabel')}
      size="sm"
      options={[
        { value: 'all' as ShownType, label: w('typeAll') },
        { value: 'put' as ShownType, label: w('typePut') },
        { value: 'delete' as ShownType, label: w('typeDelete') },
      ]}
      testid="watch-type"
      onchange={(type) => events.narrow(type, events.searchText)}
    />
    <IconButton
      icon={isPaused ? 'play' : 'pause'}
      size="sm"
      outlined
      label="{isPaused ? w('resume') : w('pause')} ({w('keySpace')})"
      pressed={isPaused}
      disabled={!session.isOpen && session.hold.reason === null}
      testid="watch-pause"
      onclick={ontoggle}
    />
    <IconButton
      bind:element={more}
      icon="more"
      size="sm"
      label={w('more')}
      haspopup="menu"
      expanded={isMenuOpen}
      testid="watch-more"
      onclick={() => (isMenuOpen = true)}
    />
    <Menu
      open={isMenuOpen}
      anchor={more}
      label={w('more')}
      align="end"
      items={menu}
      testid="watch-menu"
      onclose={() => (isMenuOpen = false)}
    />
  </div>
</header>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    column-gap: var(--s-3);
    flex: none;
    min-height: var(--h-bar);
    padding: 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .who {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    flex: 1 1 180px;
    min-width: 0;
    height: var(--h-bar);
  }
  .name {
    flex: 0 1 auto;
    min-width: 24px;
    color: var(--fg-1);
    font-weight: var(--weight-strong);
  }
  .meta {
    flex: 0 1000 auto;
    min-width: 0;
  }
  .tools {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    flex: 0 1 auto;
    min-width: 0;
    height: 36px;
  }
  .search {
    flex: 0 1 170px;
    min-width: 60px;
  }
  @container stream-pane (max-width: 600px) {
    .tools {
      flex: 1 1 100%;
      flex-wrap: wrap;
      height: auto;
      min-height: 36px;
      padding-bottom: 6px;
    }
    .search {
      flex: 1 1 60px;
    }
    .who {
      height: 34px;
    }
  }
</style>
