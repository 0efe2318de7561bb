<script lang="ts">
import { SHELLS } from '#contract/app/shells.ts';
import { choiceOf, SHELL_NAMES, type ShellText } from '#lib/code/command.ts';
import { useApp, useT } from '#lib/context.ts';
import Icon from '../Icon.svelte';
import Menu, { type MenuItem } from '../overlays/Menu.svelte';

/** Selects the shell for commands. Shells that cannot express this command are disabled. */
const { command }: { command: ShellText } = $props();
const app = useApp();
const t = useT();

let anchor: HTMLButtonElement | undefined = $state();
let isOpen = $state(false);

const items = $derived.by((): MenuItem[] => {
  if (!isOpen) return [];
  return SHELLS.map((shell) => ({
    id: `shell-${shell}`,
    label: SHELL_NAMES[shell],
    ...(shell === choiceOf(app.shell) ? { icon: 'check' as const } : {}),
    refusal: command(shell) === null ? t('common.notInShell', { shell: SHELL_NAMES[shell] }) : null,
    run: () => {
      app.shell = shell;
    },
  }));
});
</script>

<button
  bind:this={anchor}
  type="button"
  aria-haspopup="menu"
  aria-expanded={isOpen}
  title={t('common.chooseShell')}
  data-testid="shell"
  onclick={() => (isOpen = !isOpen)}
>
  {SHELL_NAMES[app.shell]}<Icon name="down" size={12} />
</button>
<Menu
  open={isOpen}
  {anchor}
  {items}
  label={t('common.chooseShell')}
  align="end"
  onclose={() => (isOpen = false)}
/>

<style>
  button {
    display: inline-flex;
    align-items: center;
    flex: none;
    gap: 2px;
    height: var(--h-control-sm);
    padding: 0 2px 0 4px;
    border-radius: var(--r-1);
    color: var(--fg-3);
    font-size: var(--text-xs);
  }
  button:hover {
    background: var(--bg-3);
    color: var(--fg-2);
  }
</style>
