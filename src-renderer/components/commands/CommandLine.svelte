<script lang="ts">
import { SHELL_NAMES, type ShellText } from '#lib/code/command.ts';
import { useApp, useT, useVia } from '#lib/context.ts';
import ValueGate from '../values/ValueGate.svelte';
import CodeLine from './CodeLine.svelte';
import ShellMenu from './ShellMenu.svelte';

interface Props {
  command: ShellText;
  /** Name of the copy button. */
  label?: string | undefined;
  testid?: string | undefined;
}

/** Shows a command, quoted for the selected shell. */
const { command, label, testid }: Props = $props();
const app = useApp();
const t = useT();
const tunnel = useVia();
const code = $derived(command(app.shell));
/** Only etcdctl needs the note, because `raftdeck` opens the tunnel itself. */
const via = $derived(code?.includes('etcdctl ') ? tunnel() : undefined);
</script>

{#if code === null}
  <div class="none hstack">
    <span>{t('common.notInShell', { shell: SHELL_NAMES[app.shell] })}</span>
    <ShellMenu {command} />
  </div>
{:else}
  <ValueGate hasValue={command.hasValue === true}>
    <CodeLine {code} {label} {testid}><ShellMenu {command} /></CodeLine>
  </ValueGate>
  {#if via !== undefined}<p class="xs faint">{t(`common.via_${via}`)}</p>{/if}
{/if}

<style>
  .none {
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
</style>
