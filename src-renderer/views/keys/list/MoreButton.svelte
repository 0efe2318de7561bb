<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';

interface Props {
  label: string;
  size?: 'md' | 'sm';
  /** Called only while the menu is open. */
  items: () => MenuItem[];
  note?: string | null;
  testid: string;
  onopen?: () => void;
}

const { label, size = 'md', items, note = null, testid, onopen }: Props = $props();

let button: HTMLButtonElement | undefined = $state();
let isOpen = $state(false);
</script>

<IconButton
  icon="more"
  {size}
  outlined={size === 'md'}
  {label}
  haspopup="menu"
  expanded={isOpen}
  {testid}
  bind:element={button}
  onclick={() => {
    onopen?.();
    isOpen = !isOpen;
  }}
/>
<Menu
  open={isOpen}
  anchor={button}
  {label}
  items={isOpen ? items() : []}
  {note}
  align="end"
  testid="{testid}-menu"
  onclose={() => (isOpen = false)}
/>
