<script lang="ts">
// The ⋯ button, with the menu of the actions that are too rare for a button of their own.
import { useT } from '#lib/context.ts';
import Menu, { type MenuItem } from '../overlays/Menu.svelte';
import IconButton from './IconButton.svelte';

interface Props {
  label?: string;
  size?: 'md' | 'sm';
  /** Called only while the menu is open. */
  items: () => MenuItem[];
  note?: string | null;
  testid: string;
  onopen?: () => void;
  /** The button, to which an item can attach a popover. */
  element?: HTMLButtonElement | undefined;
}

const t = useT();
let {
  label = t('common.more'),
  size = 'md',
  items,
  note = null,
  testid,
  onopen,
  element = $bindable(),
}: Props = $props();

let isOpen = $state(false);
</script>

<IconButton
  icon="more"
  {size}
  {label}
  haspopup="menu"
  expanded={isOpen}
  {testid}
  bind:element
  onclick={() => {
    onopen?.();
    isOpen = !isOpen;
  }}
/>
<Menu
  open={isOpen}
  anchor={element}
  {label}
  items={isOpen ? items() : []}
  {note}
  align="end"
  testid="{testid}-menu"
  onclose={() => (isOpen = false)}
/>
