<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { PluginOutput } from '#contract/clusters/kubernetes.ts';
import { useMessages } from '#lib/context.ts';
import { kubeMessages } from './kube-messages.ts';

/** A plugin that prints a warning and exits is not waiting for the user. */
const DELAY_MS = 1_000;

/** Shows what a Kubernetes credential plugin prints while it waits, such as a device code. */
const { client }: { client: ContractClient } = $props();
const w = useMessages(kubeMessages);

let running = $state.raw<readonly PluginOutput[]>([]);
let shownId = $state<string | null>(null);
const currentId = $derived(running.at(-1)?.id);
const shown = $derived(running.find(({ id }) => id === shownId));

$effect(() => {
  const onItems = (items: readonly PluginOutput[][]): void => {
    running = items.at(-1) ?? [];
  };
  const task = new Task();
  task.follow(client, 'kubernetes.plugins', {}, { onItems });
  return () => task.cancel();
});
$effect(() => {
  const id = currentId;
  if (id === undefined) return;
  const timer = setTimeout(() => (shownId = id), DELAY_MS);
  return () => clearTimeout(timer);
});
</script>

<Dialog
  open={shown !== undefined}
  title={w('pluginTitle')}
  width="560px"
  testid="plugin-output"
  onclose={() => (shownId = null)}
>
  {#if shown !== undefined}
    <p>{w('pluginText', { command: shown.command })}</p>
    <CodeLine code={shown.text.trim()} label={w('pluginCopy')} />
  {/if}
  {#snippet footer()}
    <Button kbd="Esc" onclick={() => (shownId = null)}>{w('pluginHide')}</Button>
  {/snippet}
</Dialog>

<style>
  p {
    margin-bottom: var(--s-3);
    overflow-wrap: anywhere;
  }
</style>
