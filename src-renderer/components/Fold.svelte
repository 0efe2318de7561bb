<script lang="ts">
// A section that opens on request and remembers that. Its content is not mounted while it is folded.
import { type Snippet, untrack } from 'svelte';
import { useApp } from '#lib/context.ts';
import Icon from './Icon.svelte';

interface Props {
  /** Identifies the section in the workspace, e.g. "overview.checks". */
  name: string;
  title: string;
  /** A summary of the content, which is visible while it is folded too. */
  note?: string | undefined;
  isOpen?: boolean | undefined;
  /** Shown to the right of the title while the section is open. */
  actions?: Snippet | undefined;
  children: Snippet;
  testid?: string | undefined;
}

let { name, title, note, isOpen = $bindable(), actions, children, testid }: Props = $props();
const storage = useApp().workspace.shared;
const id = $props.id();

const entry = untrack(() => `raftdeck.fold.${name}`);
const isSavedOpen = $derived(storage.getItem(entry) !== null);
// The parent can open the section too, so only a change of the saved state overrides it.
let wasSavedOpen = false;
$effect.pre(() => {
  if (isSavedOpen !== wasSavedOpen) isOpen = isSavedOpen;
  wasSavedOpen = isSavedOpen;
});

function toggle(): void {
  isOpen = !isOpen;
  if (isOpen) storage.setItem(entry, 'open');
  else storage.removeItem(entry);
}
</script>

<section class="flex-none min-w-0 border-bottom" aria-labelledby={id} data-testid={testid}>
  <div class="hstack flex-wrap">
    <h2>
      <button class="hstack" type="button" aria-expanded={isOpen === true} data-testid={testid && `${testid}-toggle`} onclick={toggle}>
        <Icon name={isOpen ? 'down' : 'right'} size={14} />
        <span class="title strong nowrap" {id}>{title}</span>
        {#if note}<span class="note sm faint text-break">{note}</span>{/if}
      </button>
    </h2>
    {#if isOpen && actions}<div class="hstack flex-wrap inset-1">{@render actions()}</div>{/if}
  </div>
  {#if isOpen}{@render children()}{/if}
</section>

<style>
  h2 {
    flex: 1 1 auto;
    min-width: 0;
  }
  button {
    width: 100%;
    min-height: var(--h-view);
    padding: var(--s-1) var(--gutter);
    color: var(--fg-2);
    text-align: left;
    cursor: pointer;
    outline-offset: calc(-1 * var(--focus-width));
  }
  button:hover,
  button[aria-expanded='true'] {
    color: var(--fg-1);
  }
</style>
