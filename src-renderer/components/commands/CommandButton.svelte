<!-- The `>_` button, which shows a command on request. -->
<script lang="ts">
import type { ShellText } from '#lib/code/command.ts';
import { useT } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import IconButton from '../controls/IconButton.svelte';
import Popover from '../overlays/Popover.svelte';
import CommandLine from './CommandLine.svelte';

interface Props {
  command: ShellText;
  /** Shown beside the icon, where the button stands alone. */
  text?: string | undefined;
  testid?: string | undefined;
}

const { command, text, testid = 'command' }: Props = $props();
const t = useT();

let anchor: HTMLButtonElement | undefined = $state();
let open = $state(false);
const label = $derived(text ?? t('common.sameAsCode'));
const button = $derived({
  icon: 'terminal',
  haspopup: 'dialog',
  expanded: open,
  testid: `${testid}-show`,
  onclick: () => (open = !open),
} as const);
</script>

{#if text === undefined}
  <IconButton bind:element={anchor} {label} {...button} />
{:else}
  <Button bind:element={anchor} {...button}>{text}</Button>
{/if}
<Popover {open} {anchor} {label} width="min(560px, 94vw)" onclose={() => (open = false)}>
  <CommandLine {command} {testid} />
</Popover>
