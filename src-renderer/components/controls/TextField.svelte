<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { typesCharacter } from '#lib/keyboard.ts';
import Icon from '../Icon.svelte';
import type { IconName } from '../icons.ts';

interface Props {
  value: string;
  /** The accessible name, shown above the field unless `hideLabel` is set. */
  label: string;
  hideLabel?: boolean | undefined;
  placeholder?: string | undefined;
  icon?: IconName | undefined;
  mono?: boolean | undefined;
  /** A validation message, shown below the field. */
  error?: string | null | undefined;
  hint?: string | undefined;
  /** A shortcut shown inside at the right while the field is empty. */
  kbd?: string | undefined;
  /** A CSS length. Defaults to the full width. */
  width?: string | undefined;
  size?: 'md' | 'sm' | undefined;
  type?: 'text' | 'number' | 'password' | undefined;
  maxlength?: number | undefined;
  /** For a key: where its name starts. A dialog opens with the name selected, so that typing keeps the folder. */
  selectFrom?: number | undefined;
  disabled?: boolean | undefined;
  readonly?: boolean | undefined;
  required?: boolean | undefined;
  testid?: string | undefined;
  /** Suggestions. The field also accepts other values. */
  options?: readonly string[] | undefined;
  oninput?: ((value: string) => void) | undefined;
  onkeydown?: ((event: KeyboardEvent) => void) | undefined;
  onblur?: (() => void) | undefined;
  element?: HTMLInputElement | undefined;
  /** Controls inside the field, at its right end. */
  children?: Snippet | undefined;
}

let {
  value = $bindable(),
  label,
  hideLabel = false,
  placeholder,
  icon,
  mono = false,
  error = null,
  hint,
  kbd,
  width,
  size = 'md',
  type = 'text',
  maxlength,
  selectFrom,
  disabled = false,
  readonly = false,
  required = false,
  testid,
  options = [],
  oninput,
  onkeydown,
  onblur,
  element = $bindable(),
  children,
}: Props = $props();

const id = $props.id();
const described = $derived(error ? `${id}-error` : hint ? `${id}-hint` : undefined);
const firstValue = untrack(() => value);

/** Lets a complete path replace the folder too, as in a file dialog, if it is the first input. */
function replaceFolder({
  currentTarget: field,
  data,
}: InputEvent & { currentTarget: HTMLInputElement }): void {
  if (!data || field.value !== firstValue || field.selectionStart !== selectFrom) return;
  const folder = firstValue.slice(0, selectFrom);
  const [, root] = /^([^\p{L}\p{N}])(?:.*\1)?$/su.exec(folder) ?? [];
  if (data.startsWith(root ?? folder)) field.select();
}
</script>

<div class="field" style:width>
  <label for={id} class={hideLabel ? 'sr-only' : 'field-label'}>{label}</label>
  <div class={['box', size]} class:error={Boolean(error)} class:disabled>
    {#if icon}<Icon name={icon} size={14} />{/if}
    <input
      bind:this={element}
      bind:value
      {id}
      {type}
      {placeholder}
      {maxlength}
      {disabled}
      {readonly}
      {required}
      autocomplete="off"
      list={options.length === 0 ? undefined : `${id}-options`}
      {onkeydown}
      {onblur}
      onbeforeinput={replaceFolder}
      spellcheck="false"
      autocapitalize="off"
      class:mono
      aria-invalid={error ? 'true' : undefined}
      aria-describedby={described}
      data-select-from={selectFrom}
      data-testid={testid}
      oninput={(event) => oninput?.(event.currentTarget.value)}
    />
    {#if options.length > 0}
      <datalist id="{id}-options">
        {#each options as option}<option value={option}></option>{/each}
      </datalist>
    {/if}
    {#if kbd && value === ''}<kbd class="kbd" class:character={typesCharacter(kbd)} aria-hidden="true">{kbd}</kbd>{/if}
    {@render children?.()}
  </div>
  {#if error}
    <p class="xs t-danger under" id="{id}-error" role="alert">{error}</p>
  {:else if hint}
    <p class="xs faint under" id="{id}-hint">{hint}</p>
  {/if}
</div>

<style>
  .field {
    min-width: 0;
    max-width: 100%;
  }
  .box {
    display: flex;
    align-items: center;
    gap: 6px;
    height: var(--h-control);
    padding: 0 var(--s-2);
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    background: var(--bg-0);
    font-size: var(--text-sm);
  }
  .box.sm {
    height: var(--h-control-sm);
  }
  .box :global(svg) {
    color: var(--fg-3);
  }
  .box:has(input:focus) {
    border-color: var(--accent);
    outline: var(--focus-width) solid var(--accent);
    outline-offset: -1px;
  }
  .box.error {
    border-color: var(--danger);
  }
  .box.disabled {
    border-color: var(--line-2);
    color: var(--fg-disabled);
    background: var(--bg-1);
  }
  input {
    flex: 1;
    min-width: 0;
    height: 100%;
    padding: 0;
    border: 0;
    background: none;
    outline: none;
    appearance: textfield;
  }
  .under {
    overflow-wrap: anywhere;
    margin-top: 2px;
  }
</style>
