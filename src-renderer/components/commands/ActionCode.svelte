<script lang="ts">
import { SHELLS } from '#contract/shell/command.ts';
import { type ShellText } from '#lib/code/command.ts';
import { useApp, useT } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import CopyButton from '../controls/CopyButton.svelte';
import Segments from '../controls/Segments.svelte';
import CodeLine from './CodeLine.svelte';
import CommandLine from './CommandLine.svelte';

interface Props {
  /** Null if etcdctl has no equivalent. */
  etcdctl?: ShellText | null;
  /** Replaces `etcdctl` for actions that only the `raftdeck` command supports. */
  raftdeck?: ShellText | null;
  /** The equivalent TypeScript, or null if there is none. */
  typescript?: string | null;
  /** The heading. Defaults to "Equivalent command". */
  label?: string | undefined;
  /** Starts collapsed, so that the code does not push the controls out of view. */
  folded?: boolean | undefined;
  testid?: string | undefined;
}

/** Shows an action as a shell command and as TypeScript. */
const {
  etcdctl = null,
  raftdeck = null,
  typescript = null,
  label,
  folded = false,
  testid = 'action-code',
}: Props = $props();
const app = useApp();
const t = useT();

type Language = 'etcdctl' | 'typescript';
let wanted = $state<Language>('etcdctl');
let isOpen = $state(false);
const inShell = $derived(raftdeck ?? etcdctl);
const command = $derived(SHELLS.some((shell) => inShell?.(shell) != null) ? inShell : null);
const language = $derived<Language>(command === null ? 'typescript' : wanted);
const copied = $derived(language === 'etcdctl' ? (command?.(app.shell) ?? null) : typescript);
const isShown = $derived(!folded || isOpen);
</script>

{#if command !== null || typescript !== null}
  <div class="action-code" data-testid={testid}>
    <div class="head">
      <span class="xs faint grow">{label ?? t('common.sameAsCode')}</span>
      {#if command !== null && typescript !== null}
        <Segments
          bind:value={wanted}
          label={t('common.sameAsCode')}
          size="sm"
          options={[
            { value: 'etcdctl' as Language, label: 'etcdctl' },
            { value: 'typescript' as Language, label: 'TypeScript' },
          ]}
        />
      {:else}
        <span class="xs faint">
          {#if language === 'typescript'}TypeScript{:else}{raftdeck === null ? 'etcdctl' : 'raftdeck'}{/if}
        </span>
      {/if}
      {#if folded}
        <Button variant="quiet" size="sm" expanded={isOpen} onclick={() => (isOpen = !isOpen)}>
          {isOpen ? t('common.hideCode') : t('common.showCode')}
        </Button>
        {#if !isOpen && copied !== null}<CopyButton text={copied} label={t('common.copyCommand')} />{/if}
      {/if}
    </div>
    {#if isShown && language === 'etcdctl' && command !== null}
      <CommandLine {command} />
    {:else if isShown && typescript !== null}
      <CodeLine code={typescript} />
    {/if}
  </div>
{/if}

<style>
  .action-code {
    display: grid;
    gap: var(--s-1);
    min-width: 0;
  }
  .head {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .action-code :global(code) {
    max-height: 132px;
  }
</style>
