<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { copyText } from '#lib/clipboard.ts';
import type { KeyAction } from '#lib/code/actions.ts';
import { SHELL_NAMES } from '#lib/code/command.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { keyDetailMessages } from './messages.ts';

type Verb = 'Read' | 'Save' | 'Watch' | 'Delete' | 'Restore' | 'Run';

interface Props {
  /** The actions that can be copied as commands. */
  actions: readonly { verb: Verb; action: () => KeyAction }[];
  reach: ClientSettings;
  testid?: string;
}

const { actions, reach, testid = 'copy-as' }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(keyDetailMessages);

let anchor: HTMLButtonElement | undefined = $state();
let open = $state(false);

const items = $derived(
  actions.flatMap(({ verb, action }, i): MenuItem[] => [
    {
      id: `${verb.toLowerCase()}-etcdctl`,
      label: w(`action${verb}`),
      icon: 'terminal',
      separated: i > 0,
      run: () => void copy(toEtcdctl(action(), reach)(app.shell), w('copiedEtcdctl')),
    },
    {
      id: `${verb.toLowerCase()}-typescript`,
      label: w(`action${verb}Ts`),
      icon: 'file',
      run: () => void copy(toTypeScript(action(), reach), w('copiedTypeScript')),
    },
  ]),
);

async function copy(text: string | null, done: string): Promise<void> {
  if (text === null) app.toasts.failed(t('common.notInShell', { shell: SHELL_NAMES[app.shell] }));
  else if (await copyText(text)) app.toasts.done(done);
  else app.toasts.failed(w('copyFailed'));
}
</script>

<!-- No other client can connect to a snapshot. -->
{#if app.cluster?.snapshot === undefined}
  <IconButton
    bind:element={anchor}
    icon="terminal"
    size="sm"
    label={w('copyAs')}
    haspopup="menu"
    expanded={open}
    {testid}
    onclick={() => (open = !open)}
  />
{/if}
<Menu {open} {anchor} {items} label={w('copyAs')} align="end" onclose={() => (open = false)} />
