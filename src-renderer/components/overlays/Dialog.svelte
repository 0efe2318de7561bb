<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { isFocusLost } from '#lib/lost-focus.ts';

interface Props {
  open: boolean;
  title: string;
  /** One sentence under the title. */
  intro?: string | undefined;
  /** Shown beside the title: what the dialog acts on. */
  subject?: Snippet | undefined;
  width?: string | undefined;
  /** Ignores Esc and clicks outside, while an operation runs that cannot be cancelled. */
  locked?: boolean | undefined;
  /** True if the user has navigated away from the dialog's subject. The dialog then closes unless it is locked. */
  isLeft?: boolean | undefined;
  testid?: string | undefined;
  onclose: () => void;
  children: Snippet;
  /** The buttons. In a destructive dialog, put `data-autofocus` on Cancel. */
  footer?: Snippet | undefined;
}

const {
  open,
  title,
  intro,
  subject,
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
/** The element to return the focus to, even if the dialog is unmounted while it is open. */
let opener: Element | null = null;

// showModal provides the focus trap, the top layer and the inert background.
$effect(() => {
  if (element === undefined) return;
  if (open && !element.open) {
    opener = document.activeElement;
    element.showModal();
    focusFirst(element);
  } else if (!open && element.open) {
    element.close();
    restoreFocus();
  }
});

$effect(() => {
  if (open && isLeft) untrack(() => !locked && onclose());
});

// The browser does not restore the focus when an open dialog is removed.
$effect(() => restoreFocus);

function restoreFocus(): void {
  void tick().then(() => {
    if (!isFocusLost() || !(opener instanceof HTMLElement)) return;
    opener.focus();
    // The opener may be removed or disabled by now. It is the body if this dialog has replaced another one.
    if (document.activeElement === document.body) document.querySelector('main')?.focus();
  });
}

// Keeps the focus in the dialog when the focused button is removed.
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

/** Focuses the control in `[data-autofocus]`. A single combined selector would match the wrapper first. */
function focusFirst(box: HTMLElement): void {
  const control = ':is(button, input, select, textarea, a[href])';
  const first =
    box.querySelector<HTMLElement>(`[data-autofocus]${control}, [data-autofocus] ${control}`) ??
    box.querySelector<HTMLElement>('[data-autofocus]');
  // Chromium focuses a scrollable body instead of the fields in it.
  const isOnBody = document.activeElement?.classList.contains('body') === true;
  (first ?? (isOnBody ? box.querySelector<HTMLElement>(`.body ${FIELD}`) : null))?.focus();
  // Selects a default value so that typing replaces it. A prefix that ends in a slash is meant to be extended.
  const field = document.activeElement;
  if (!(field instanceof HTMLInputElement) || field.type === 'checkbox') return;
  const { selectFrom } = field.dataset;
  if (selectFrom !== undefined) field.setSelectionRange(Number(selectFrom), field.value.length);
  else if (!field.value.endsWith('/')) field.select();
}

function oncancel(event: Event): void {
  event.preventDefault();
  if (!locked) onclose();
}

function onmousedown(event: MouseEvent): void {
  // The target is the dialog for both the backdrop and the box, so the position decides.
  if (event.target !== element || locked) return;
  const box = element.getBoundingClientRect();
  const inside =
    event.clientX >= box.left &&
    event.clientX <= box.right &&
    event.clientY >= box.top &&
    event.clientY <= box.bottom;
  if (inside) return;
  // Otherwise the browser moves the focus to the closed dialog, after it has been returned to the opener.
  event.preventDefault();
  onclose();
}
</script>

<dialog
  bind:this={element}
  aria-labelledby="{id}-title"
  aria-describedby={[subject && `${id}-subject`, intro && `${id}-intro`].filter(Boolean).join(' ') || undefined}
  data-testid={testid}
  style:width
  {oncancel}
  {onmousedown}
>
  {#if open}
    <header>
      <div class="top">
        <h2 class="strong lg text-break" id="{id}-title">{title}</h2>
        {#if subject}<div class="hstack min-w-0 gap-1" id="{id}-subject">{@render subject()}</div>{/if}
      </div>
      {#if intro}<p id="{id}-intro">{intro}</p>{/if}
    </header>
    <div class="body flex-column">{@render children()}</div>
    {#if footer}<footer class="hstack">{@render footer()}</footer>{/if}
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
  /* The title and the subject share the width equally only if both are long. */
  .top {
    display: grid;
    grid-auto-flow: column;
    align-items: flex-start;
    justify-content: space-between;
    gap: var(--s-4);
  }
  header p {
    margin-top: 2px;
    color: var(--fg-2);
  }
  /* Contains the absolutely positioned screen-reader text within the scrolling area. */
  .body {
    position: relative;
    gap: var(--s-4);
    min-height: 0;
    overflow: auto;
    padding: 2px var(--s-5) var(--s-4);
  }
  /* Outside dialogs, a notice spans the full width. */
  .body > :global(.notice),
  .body > :global(form > .notice) {
    padding-inline: var(--s-3);
    border-bottom: 0;
    border-radius: var(--r-1);
  }
  footer {
    justify-content: flex-end;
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
