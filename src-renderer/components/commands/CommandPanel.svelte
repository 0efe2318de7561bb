<!-- The content of the `>_` button's popover. -->
<script lang="ts" module>
import type { ShellText } from '#lib/code/command.ts';

export interface CommandChoice {
  label: string;
  /** An etcdctl or raftdeck command, or null if the action has none. */
  command: ShellText | null;
  typescript?: string | null | undefined;
}
</script>

<script lang="ts">
import { SHELLS } from '#contract/app/shells.ts';
import { useT } from '#lib/context.ts';
import Segments from '../controls/Segments.svelte';
import ValueGate from '../values/ValueGate.svelte';
import CodeLine from './CodeLine.svelte';
import CommandLine from './CommandLine.svelte';

interface Props {
  title: string;
  choices: readonly CommandChoice[];
  testid: string;
}

const { title, choices, testid }: Props = $props();
const t = useT();

let chosen = $state('');
let language = $state<'shell' | 'typescript'>('shell');

const choice = $derived(choices.find(({ label }) => label === chosen) ?? choices[0]);
const command = $derived(choice?.command ?? null);
const typescript = $derived(choice?.typescript ?? null);
const hasCommand = $derived(SHELLS.some((shell) => command?.(shell) != null));
</script>

<div class="panel vstack">
  <div class="head hstack flex-wrap">
    <span class="sm dim grow">{title}</span>
    {#if choices.length > 1}
      <Segments
        value={choice?.label ?? ''}
        label={title}
        size="sm"
        options={choices.map(({ label }) => ({ value: label, label }))}
        onchange={(label) => (chosen = label)}
      />
    {/if}
    {#if hasCommand && typescript !== null}
      <Segments
        bind:value={language}
        label={t('common.codeLanguage')}
        size="sm"
        options={[
          { value: 'shell', label: 'etcdctl' },
          { value: 'typescript', label: 'TypeScript' },
        ]}
      />
    {/if}
  </div>
  {#if typescript !== null && (language === 'typescript' || !hasCommand)}
    <ValueGate hasValue={command?.hasValue ?? false}><CodeLine code={typescript} {testid} /></ValueGate>
  {:else if command !== null}
    <CommandLine {command} {testid} />
  {/if}
</div>

<style>
  .panel {
    padding: var(--s-1);
    text-align: left;
    white-space: normal;
  }
  .head span {
    min-width: fit-content;
  }
</style>
