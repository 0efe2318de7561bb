<script lang="ts">
import ValueGate from '#components/values/ValueGate.svelte';

interface Props {
  value: string;
  label: string;
  /** Shows the label above the field. Otherwise the label is for screen readers only. */
  withLabel?: boolean;
  invalid?: boolean;
  /** The height in lines. Without it the field fills its container. */
  rows?: number;
  testid?: string;
  onkeydown?: (event: KeyboardEvent) => void;
  element?: HTMLTextAreaElement | undefined;
}

let {
  value = $bindable(),
  label,
  withLabel = false,
  invalid = false,
  rows,
  testid,
  onkeydown,
  element = $bindable(),
}: Props = $props();

const id = $props.id();
</script>

<label for={id} class={withLabel ? 'field-label' : 'sr-only'}>{label}</label>
<ValueGate hasValue={value !== ''}>
  <textarea
    bind:this={element}
    bind:value
    {id}
    {rows}
    {onkeydown}
    class="mono"
    class:boxed={rows !== undefined}
    class:fill={rows === undefined}
    aria-invalid={invalid ? 'true' : undefined}
    spellcheck="false"
    autocapitalize="off"
    autocomplete="off"
    data-testid={testid}
  ></textarea>
</ValueGate>

<style>
  textarea {
    display: block;
    width: 100%;
    border: 0;
    background: var(--bg-0);
    line-height: 20px;
    tab-size: 2;
    resize: none;
  }
  .fill {
    flex: 1;
    min-height: 0;
    padding: var(--s-2) var(--gutter);
  }
  .fill:focus-visible {
    outline-offset: -2px;
  }
  .boxed {
    padding: var(--s-1) var(--s-2);
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    resize: vertical;
  }
  .boxed:focus-visible {
    border-color: var(--accent);
    outline-offset: -1px;
  }
  .boxed[aria-invalid='true'] {
    border-color: var(--danger);
  }
</style>
