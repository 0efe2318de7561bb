<script lang="ts">
import SearchField from '#components/controls/SearchField.svelte';

interface Props {
  value: string;
  label: string;
  testid: string;
  element?: HTMLInputElement | undefined;
  /** Moves the focus to the list. */
  onenter: () => void;
}

/** The search field above the list of leases or of locks. */
let { value = $bindable(), element = $bindable(), label, testid, onenter }: Props = $props();

function onkeydown({ key }: KeyboardEvent): void {
  if (key === 'Escape') value = '';
  else if (key === 'ArrowDown' || key === 'Enter') onenter();
}
</script>

<SearchField bind:value bind:element {label} placeholder={label} kbd="/" width="320px" {testid} {onkeydown} />
