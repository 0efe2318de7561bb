<!-- A prefix in the import's form. It takes effect on Enter or when it loses the focus, because each preview reads the file. -->
<script lang="ts">
import FormRow from '#components/controls/FormRow.svelte';
import TextField from '#components/controls/TextField.svelte';

interface Props {
  value: string;
  label: string;
  placeholder: string;
  testid: string;
  onchange: (typed: string) => void;
}

const { value, label, placeholder, testid, onchange }: Props = $props();

let typed = $derived(value);
let committed = $derived(value);

function commit(): void {
  if (typed === committed) return;
  committed = typed;
  onchange(typed);
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Enter') return;
  event.preventDefault();
  commit();
}
</script>

<FormRow {label}>
  <TextField bind:value={typed} {label} hideLabel {placeholder} mono width="280px" {testid} onblur={commit} {onkeydown} />
</FormRow>
