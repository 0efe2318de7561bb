<script lang="ts">
import type { Snippet } from 'svelte';
import { useT } from '#lib/context.ts';

interface Props {
  value: string;
  label: string;
  hint?: string | undefined;
  placeholder?: string | undefined;
  /** The minimum number of rows. The field grows with its text. */
  rows?: number | undefined;
  /** Shown as dots. */
  secret?: boolean | undefined;
  testid?: string | undefined;
  oninput?: ((value: string) => void) | undefined;
  /** Called for Enter without Shift. If absent, Enter inserts a line break. */
  onenter?: (() => void) | undefined;
  element?: HTMLTextAreaElement | undefined;
  /** Buttons to the right of the field. */
  children?: Snippet | undefined;
}

/** A multi-line monospace text field. */
let {
  value = $bindable(),
  label,
  hint,
  placeholder,
  rows = 1,
  secret = false,
  testid,
  oninput,
  onenter,
  element = $bindable(),
  children,
}: Props = $props();

/** Laying out and parsing a longer text freezes the window for many seconds. */
const MAX_INSERTED_CHARS = 2 ** 20;

const id = $props.id();
const t = useT();
let isRejected = $state(false);

function onbeforeinput(event: InputEvent): void {
  isRejected = (event.data?.length ?? 0) > MAX_INSERTED_CHARS;
  if (isRejected) event.preventDefault();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || event.shiftKey || onenter === undefined) return;
  event.preventDefault();
  onenter();
}
</script>

<div>
  <label class="field-label" for={id}>{label}</label>
  <div class="line">
    <textarea
      bind:this={element}
      bind:value
      {id}
      {rows}
      {placeholder}
      class:secret
      spellcheck="false"
      autocapitalize="off"
      aria-describedby={hint ? `${id}-hint` : undefined}
      data-testid={testid}
      oninput={() => oninput?.(value)}
      {onbeforeinput}
      {onkeydown}
    ></textarea>
    {@render children?.()}
  </div>
  {#if isRejected}<p class="xs t-danger" role="alert">{t('common.pasteTooLarge')}</p>{/if}
  {#if hint}<p class="xs faint" id="{id}-hint">{hint}</p>{/if}
</div>

<style>
  .line {
    display: flex;
    align-items: flex-start;
    gap: var(--s-2);
  }
  textarea {
    flex: 1;
    min-width: 0;
    min-height: var(--h-control);
    max-height: 82px;
    padding: 4px var(--s-2);
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    background: var(--bg-0);
    font-family: var(--font-mono);
    font-size: var(--text-sm);
    line-height: 18px;
    field-sizing: content;
    resize: none;
    overflow-wrap: anywhere;
  }
  .secret {
    -webkit-text-security: disc;
  }
  textarea:focus-visible {
    border-color: var(--accent);
    outline-offset: -1px;
  }
  p {
    margin-top: 2px;
  }
</style>
