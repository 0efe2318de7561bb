<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { RaftView } from '#contract/raft/raft.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { type ActiveFault, activeFaults } from './fault-plan.ts';
import { raftMessages } from './messages.ts';
import type { RaftModel } from './raft-model.svelte.ts';
import { activeText } from './status-text.ts';

const { model, view }: { model: RaftModel; view: RaftView } = $props();
const app = useApp();
const t = useT();
const w = useMessages(raftMessages);

const active = $derived(activeFaults(view));

async function heal(): Promise<void> {
  if (await model.heal()) app.toasts.done(w('healed'));
}

function undoLabel({ kind }: ActiveFault): string {
  if (kind === 'paused') return w('undoPaused');
  return kind === 'down' ? w('undoDown') : t('faults.heal');
}

function endsIn(endsAtMs: number | null): string {
  if (endsAtMs === null) return '';
  return w('endsIn', { s: Math.max(0, Math.ceil((endsAtMs - app.nowMs) / 1_000)) });
}
</script>

<div class="flex-column gap-2 inset-3" data-testid="faults-active">
  <div class="section-head mb-0">
    <h2>{w('activeTitle')}</h2>
    <div class="acts">
      <Button
        size="sm"
        busy={model.busy === 'heal'}
        busyLabel={w('healing')}
        disabled={active.length === 0}
        title={active.length === 0 ? w('activeNone') : w('healTitle')}
        testid="fault-heal"
        onclick={() => void heal()}>{w('heal')}</Button>
    </div>
  </div>
  {#if active.length === 0}
    <p class="sm faint">{w('activeNone')}</p>
  {:else}
    <ul class="flex-column">
      {#each active as fault (fault.id)}
        {@const text = activeText(fault, w)}
        <li class="sm hstack">
          <span class="grow">{text}</span>
          <span class="faint nowrap">{endsIn(fault.endsAtMs)}</span>
          <Button
            size="sm"
            variant="quiet"
            label={w('undoLabel', { what: undoLabel(fault), fault: text })}
            disabled={model.busy !== null}
            testid="fault-undo"
            onclick={() => void model.undo(fault)}>{undoLabel(fault)}</Button>
        </li>
      {/each}
    </ul>
  {/if}
</div>

<style>
  li {
    min-height: 26px;
  }
</style>
