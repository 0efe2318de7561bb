<!-- The `>_` button, which shows the equivalent command of an action on request. -->
<script lang="ts">
import type { ShellText } from '#lib/code/command.ts';
import { useT } from '#lib/context.ts';
import IconButton from '../controls/IconButton.svelte';
import Popover from '../overlays/Popover.svelte';
import CommandPanel, { type CommandChoice } from './CommandPanel.svelte';

interface Props {
  command?: ShellText | null | undefined;
  typescript?: string | null | undefined;
  /** Several actions behind one button, instead of `command`. It is read only while the popover is open. */
  choices?: readonly CommandChoice[] | undefined;
  /** The tooltip and the heading. Defaults to "Equivalent command". */
  label?: string | undefined;
  size?: 'md' | 'sm' | undefined;
  testid?: string | undefined;
}

const { command, typescript, choices, label, size, testid = 'command' }: Props = $props();
const t = useT();

let anchor: HTMLButtonElement | undefined = $state();
let open = $state(false);
const title = $derived(label ?? t('common.sameAsCode'));
</script>

{#if command !== null || typescript}
  <IconButton
    bind:element={anchor}
    icon="terminal"
    label={title}
    {size}
    haspopup="dialog"
    expanded={open}
    testid="{testid}-show"
    onclick={() => (open = !open)}
  />
  <Popover {open} {anchor} label={title} width="min(560px, 94vw)" testid="{testid}-popover" onclose={() => (open = false)}>
    <CommandPanel {title} choices={choices ?? [{ label: title, command: command ?? null, typescript }]} {testid} />
  </Popover>
{/if}
