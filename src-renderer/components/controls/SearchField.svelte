<script lang="ts" module>
/** An option of the search that is either on or off. */
export interface SearchSwitch {
  label: string;
  title: string;
  isOn: boolean;
  ontoggle: () => void;
  testid: string;
}
</script>

<script lang="ts">
import Icon from '../Icon.svelte';
import TextField from './TextField.svelte';

interface Props {
  value: string;
  /** The accessible name. */
  label: string;
  placeholder: string;
  /** A CSS length. By default, the field fills its toolbar. */
  width?: string | undefined;
  /** The shortcut that focuses the field. */
  kbd?: string | undefined;
  maxlength?: number | undefined;
  error?: string | null | undefined;
  /** The tooltip, which can explain the syntax. */
  title?: string | undefined;
  switches?: readonly SearchSwitch[] | undefined;
  testid?: string | undefined;
  oninput?: ((value: string) => void) | undefined;
  onkeydown?: ((event: KeyboardEvent) => void) | undefined;
  element?: HTMLInputElement | undefined;
}

/** The field that searches or filters a list. */
let { value = $bindable(), element = $bindable(), width, title, switches = [], ...field }: Props = $props();
</script>

<div class="search" style:flex={width === undefined ? undefined : `0 1 ${width}`} {title}>
  <TextField bind:value bind:element {...field} hideLabel icon="search" mono>
    {#each switches as { label, title, isOn, ontoggle, testid } (testid)}
      <button type="button" aria-pressed={isOn} {title} data-testid={testid} onclick={ontoggle}>
        {#if isOn}<Icon name="check" size={11} />{/if}{label}
      </button>
    {/each}
  </TextField>
</div>

<style>
  .search {
    flex: 1 1 160px;
    min-width: 0;
  }
  .search :global(input::placeholder) {
    font-family: var(--font-ui);
  }
  .search :global(input) {
    text-overflow: ellipsis;
  }
  button {
    display: inline-flex;
    align-items: center;
    gap: 2px;
    flex: none;
    height: 1.25rem;
    padding: 0 6px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-1);
    color: var(--fg-2);
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  button:last-child {
    margin-right: calc(-1 * var(--s-1));
  }
  button:hover {
    background: var(--bg-2);
  }
  button[aria-pressed='true'] {
    border-color: var(--accent);
    background: var(--accent-soft);
    color: var(--accent);
  }
  .search button :global(svg) {
    color: inherit;
  }
</style>
