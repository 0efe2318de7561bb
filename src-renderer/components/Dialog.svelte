<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { isFocusLost } from '../lib/lost-focus.ts';

interface Props {
  open: boolean;
  title: string;
  /** One sentence under the title. */
  intro?: string | undefined;
  width?: string | undefined;
  /** While true Esc and a click outside do nothing: something runs that cannot be taken back. */
  locked?: boolean | undefined;
  /** The page has left what this is about: it closes then, unless something runs. */
  isLeft?: boolean | undefined;
  testid?: string | undefined;
  onclose: () => void;
  children: Snippet;
  /** Buttons; put `autofocus` (data-autofocus) on Cancel when it destroys. */
  footer?: Snippet | undefined;
}

const {
  open,
  title,
  intro,
  width = '560px',
  locked = false,
  isLeft = false,
  testid,
  onclose,
  children,
  footer,
}: Props = $props();

const id = $props.id();
let element: HTMLDialogElement | undefined = $state();
/** Had the focus before; gets it back also if the dialog is taken down while it is open. */
let opener: Element | null = null;

// The element's own showModal gives the focus trap, the top layer and the inert page behind it.
$effect(() => {
  if (element === undefined) return;
  if (open && !element.open) {
    opener = document.activeElement;
    element.showModal();
    focusFirst(element);
  } else if (!open && element.open) {
    element.close();
    giveBack();
  }
});

$effect(() => {
  if (open && isLeft) untrack(() => !locked && onclose());
});

// One that is taken out of the page while it is open does not give the focus back by itself.
$effect(() => giveBack);

function giveBack(): void {
  void tick().then(() => {
    if (!isFocusLost() || !(opener instanceof HTMLElement)) return;
    // It may have stood in a row that is gone by now.
    (opener.isConnected ? opener : document.querySelector('main'))?.focus();
  });
}

// A button that goes as its work begins takes the focus along.
$effect(() => {
  const box = element;
  if (box === undefined || !open) return;
  const keeper = new MutationObserver(() => {
    if (document.activeElement !== document.body) return;
    focusFirst(box);
    if (document.activeElement === document.body) {
      box.querySelector<HTMLElement>('footer > button:last-of-type')?.focus();
    }
  });
  keeper.observe(box, { childList: true, subtree: true });
  return () => keeper.disconnect();
});

const FIELD = ':is(button, input, select, textarea):enabled:not([hidden], [tabindex="-1"])';

/** Of what is marked the control inside: a selector with both finds the wrapper before it. */
function focusFirst(box: HTMLElement): void {
  const control = ':is(button, input, select, textarea, a[href])';
  const first =
    box.querySelector<HTMLElement>(`[data-autofocus]${control}, [data-autofocus] ${control}`) ??
    box.querySelector<HTMLElement>('[data-autofocus]');
  // Chromium begins on a body that scrolls, before the fields in it.
  const isOnBody = document.activeElement?.classList.contains('body') === true;
  (first ?? (isOnBody ? box.querySelector<HTMLElement>(`.body ${FIELD}`) : null))?.focus();
  // What is filled in is typed over: 600 after 60 would be 60600. A folder is a beginning, and typed on.
  const field = document.activeElement;
  if (!(field instanceof HTMLInputElement) || field.type === 'checkbox') return;
  if (!field.value.endsWith('/')) field.select();
}

function oncancel(event: Event): void {
  event.preventDefault();
  if (!locked) onclose();
}

function onmousedown(event: MouseEvent): void {
  // Only the backdrop has the dialog itself as its target outside of the box.
  if (event.target !== element || locked) return;
  const box = element.getBoundingClientRect();
  const inside =
    event.clientX >= box.left &&
    event.clientX <= box.right &&
    event.clientY >= box.top &&
    event.clientY <= box.bottom;
  if (!inside) onclose();
}
</script>

<dialog
  bind:this={element}
  aria-labelledby="{id}-title"
  aria-describedby={intro ? `${id}-intro` : undefined}
  data-testid={testid}
  style:width
  {oncancel}
  {onmousedown}
>
  {#if open}
    <header>
      <h2 id="{id}-title">{title}</h2>
      {#if intro}<p id="{id}-intro">{intro}</p>{/if}
    </header>
    <div class="body">{@render children()}</div>
    {#if footer}<footer>{@render footer()}</footer>{/if}
  {/if}
</dialog>

<style>
  dialog {
    max-width: calc(100vw - 2 * var(--s-6));
    max-height: 84vh;
    margin: 9vh auto auto;
    padding: 0;
    border: 1px solid var(--line-2);
    border-radius: var(--r-3);
    background: var(--bg-0);
    color: var(--fg-1);
    box-shadow: var(--shadow-pop);
  }
  dialog[open] {
    display: flex;
    flex-direction: column;
    animation: arrive var(--t-base) var(--ease);
  }
  dialog::backdrop {
    background: var(--scrim);
  }
  header {
    padding: var(--s-4) var(--s-5) var(--s-3);
    flex: none;
  }
  h2 {
    font-size: var(--text-lg);
    line-height: var(--lh-lg);
    font-weight: var(--weight-strong);
    overflow-wrap: anywhere;
  }
  header p {
    margin-top: 2px;
    color: var(--fg-2);
  }
  /* Words for screen readers alone are placed absolutely: within what scrolls. */
  .body {
    position: relative;
    display: flex;
    flex-direction: column;
    gap: var(--s-4);
    min-height: 0;
    overflow: auto;
    padding: 2px var(--s-5) var(--s-4);
  }
  /* Elsewhere it is a band from edge to edge. */
  .body > :global(.notice) {
    padding-inline: var(--s-3);
    border-bottom: 0;
    border-radius: var(--r-1);
  }
  footer {
    display: flex;
    align-items: center;
    justify-content: flex-end;
    gap: var(--s-2);
    flex: none;
    padding: var(--s-3) var(--s-5);
    border-top: 1px solid var(--line-1);
  }
  @keyframes arrive {
    from {
      opacity: 0;
    }
  }
</style>
