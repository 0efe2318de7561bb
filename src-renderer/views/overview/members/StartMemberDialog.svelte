<!-- Shows how to start a member that was added to a remote cluster. etcd does not know its name until it has started. -->
<script lang="ts">
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { ShellText } from '#lib/code/command.ts';
import { useMessages, useT } from '#lib/context.ts';
import { membersMessages } from './messages.ts';

interface Props {
  command: ShellText;
  onclose: () => void;
}

const { command, onclose }: Props = $props();
const t = useT();
const w = useMessages(membersMessages);
</script>

<Dialog open title={w('startTitle')} intro={w('startText')} width="680px" testid="member-start-dialog" {onclose}>
  <CommandLine {command} testid="member-start-line" />
  {#snippet footer()}
    <span data-autofocus><Button onclick={onclose} kbd="Esc" testid="member-start-close">{t('common.close')}</Button></span>
  {/snippet}
</Dialog>
