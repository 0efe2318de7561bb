<!-- Stays mounted, so that its dialogs remain open when a member comes back for a moment. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { usePalette } from '#lib/commands.ts';
import { useMessages } from '#lib/context.ts';
import { phraseText } from '../findings/groups.ts';
import ExamineLogDialog from './ExamineLogDialog.svelte';
import ExitDialog from './ExitDialog.svelte';
import { examineLogMessages } from './messages.ts';
import { type ExplainedExit, explainedExits, offersLog } from './offers.ts';

const { overview }: { overview: ClusterOverview | null } = $props();
const w = useMessages(examineLogMessages);

let isExamining = $state(false);
let explained = $state.raw<ExplainedExit | null>(null);

function examine(): void {
  isExamining = true;
}

usePalette(() => [{ id: 'overview.examine-log', label: () => w('open'), run: examine }]);
</script>

{#each overview === null ? [] : explainedExits(overview) as exit (exit.node)}
  <Notice tone="warn" isSpoken={false} testid="exit-cause">
    {w('exited', { node: exit.node, cause: phraseText(exit.cause.title) })}
    {#snippet action()}
      <Button size="sm" haspopup="dialog" testid="explain-exit" onclick={() => (explained = exit)}>{w('explain')}</Button>
    {/snippet}
  </Notice>
{/each}
{#if overview !== null && offersLog(overview)}
  <Notice isSpoken={false} testid="log-offer">
    {w('offer')}
    {#snippet action()}
      <Button size="sm" icon="log" haspopup="dialog" testid="examine-log" onclick={examine}>{w('open')}</Button>
    {/snippet}
  </Notice>
{/if}

{#if isExamining}<ExamineLogDialog onclose={() => (isExamining = false)} />{/if}
{#if explained !== null}<ExitDialog exit={explained} onclose={() => (explained = null)} />{/if}
