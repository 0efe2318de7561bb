<script lang="ts">
import IconButton from '../../../components/IconButton.svelte';
import type { IconName } from '../../../components/icons.ts';
import Menu, { type MenuItem } from '../../../components/Menu.svelte';
import { useMessages } from '../../../lib/context.ts';
import { keysTransferMessages } from '../transfer/messages.ts';
import type { BulkKind } from './bulk-model.svelte.ts';
import { keysBulkMessages } from './messages.ts';

interface Props {
  label: string;
  size?: 'md' | 'sm';
  disabled?: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  testid: string;
  onbulk: (kind: BulkKind) => void;
  /** The export and import items appear only if their handlers are given. */
  onexport?: () => void;
  onimport?: () => void;
}

const {
  label,
  size = 'md',
  disabled = false,
  refusal,
  testid,
  onbulk,
  onexport,
  onimport,
}: Props = $props();
const w = useMessages(keysBulkMessages);
const transferMessages = useMessages(keysTransferMessages);

let button: HTMLButtonElement | undefined = $state();
let isOpen = $state(false);

const items = $derived.by(() => {
  const item = (kind: BulkKind, text: string, icon: IconName) => ({
    id: `bulk-${kind}`,
    label: text,
    icon,
    refusal,
    run: () => onbulk(kind),
  });
  const files: MenuItem[] = [];
  if (onexport !== undefined) {
    const text = transferMessages('exportMenu');
    files.push({ id: 'export', label: text, icon: 'download', separated: true, run: onexport });
  }
  if (onimport !== undefined) {
    files.push({
      id: 'import',
      label: transferMessages('importMenu'),
      icon: 'upload',
      refusal,
      run: onimport,
    });
  }
  return [
    item('copy', w('copyMenu'), 'copy'),
    item('move', w('moveMenu'), 'right'),
    item('lease', w('leaseMenu'), 'clock'),
    ...files,
    { ...item('delete', w('deleteMenu'), 'trash'), danger: true, separated: true },
  ];
});
</script>

<IconButton
  icon="more"
  {size}
  outlined={size === 'md'}
  {label}
  {disabled}
  haspopup="menu"
  expanded={isOpen}
  {testid}
  bind:element={button}
  onclick={() => (isOpen = !isOpen)}
/>
<Menu
  open={isOpen}
  anchor={button}
  {label}
  {items}
  align="end"
  testid="{testid}-menu"
  onclose={() => (isOpen = false)}
/>
