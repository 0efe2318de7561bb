<script lang="ts">
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Icon from '#components/Icon.svelte';
import Notice from '#components/Notice.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { linesOf, type ShellText } from '#lib/code/command.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatPercent, joinSentences } from '#lib/format.ts';
import { reveal } from '#lib/reveal.ts';
import FindUsageStep from './FindUsageStep.svelte';
import { storageMessages } from './messages.ts';
import { copyBytes } from './quota.ts';
import {
  fullLearners,
  overQuota,
  type RecoveryStep,
  remainingShare,
  type StepId,
  stepCommands,
  toDefragment,
  unreachableMembers,
} from './recovery.ts';
import type { StorageModel } from './storage-model.svelte.ts';
import OutlookNote from './usage/OutlookNote.svelte';
import Remedies from './usage/Remedies.svelte';

interface Props {
  model: StorageModel;
  view: StorageView;
  steps: readonly RecoveryStep[];
  reach: ClientSettings;
  /** Commands that defragment one member each, in order. */
  defragCommands: readonly ShellText[];
  /** Undefined if the quota cannot be changed from here. */
  onraise: (() => void) | undefined;
  oncompact: () => void;
  ondefragment: () => void;
  ondisarm: () => void;
}

const {
  model,
  view,
  steps,
  reach,
  defragCommands,
  onraise,
  oncompact,
  ondefragment,
  ondisarm,
}: Props = $props();
const app = useApp();
const w = useMessages(storageMessages);

const current = $derived(steps.findIndex((step) => step.state === 'next') + 1);
const waiting = $derived(toDefragment(view, model.facts));
const away = $derived(unreachableMembers(view, model.facts));
const learners = $derived(fullLearners(view));
const over = $derived(overQuota(view));
/** Set if the database is still nearly full although only the alarm is left. */
const tightShare = $derived(current === steps.length ? remainingShare(view) : null);
const isCorrupt = $derived(view.alarms.some(({ type }) => type === 'CORRUPT'));
const size = $derived(formatBytes(copyBytes(view)));
const commands = $derived(stepCommands(view, model.facts, reach, defragCommands));
const script = $derived(linesOf(steps.flatMap((step) => commands[step.id] ?? [])));
const titles = $derived<Record<StepId, string>>({
  findUsage: w('stepUsage'),
  compact: w('stepCompact'),
  defragment: w('stepDefrag'),
  disarm: w('stepDisarm'),
});
const texts = $derived<Record<StepId, string>>({
  findUsage:
    current === 1 ? w('stepUsageText') : model.usage.summary === null ? w('stepUsageSkipped') : '',
  compact:
    model.facts.compactedTo === null
      ? w('stepCompactText')
      : w('stepCompactDone', { revision: formatInteger(model.facts.compactedTo) }),
  defragment: joinSentences(
    ...(waiting.length > 0 ? [w('stepDefragText', { names: waiting.join(', '), size })] : []),
    ...(away.length > 0 ? [w('stepDefragAway', { names: away.join(', ') })] : []),
    ...(learners.length > 0 ? [w('stepDefragLearners', { names: learners.join(', ') })] : []),
    ...(waiting.length + away.length + learners.length === 0 ? [w('stepDefragDone')] : []),
  ),
  disarm: joinSentences(
    tightShare === null
      ? w('stepDisarmText')
      : over.length > 0
        ? w('stepDisarmOver', { names: over.join(', ') })
        : w('stepDisarmTight', { percent: formatPercent(tightShare) }),
    ...(isCorrupt ? [w('stepDisarmCorrupt')] : []),
  ),
});
const stateLabels = $derived({ done: w('stepDone'), next: w('stepNext'), later: w('stepLater') });
</script>

<section aria-labelledby="storage-recover" data-testid="storage-recovery">
  <div class="section-head">
    <h2 id="storage-recover">{w('recover')}</h2>
    <span class="note">{w('recoverStep', { step: current, steps: steps.length })}</span>
    <span class="acts">
      <CopyButton
        text={() => script(app.shell) ?? ''}
        label={w('copyScript')}
        withLabel
      />
    </span>
  </div>
  <ol>
    {#each steps as step, index (step.id)}
      {@const command = commands[step.id]}
      <li class={step.state} data-testid="recovery-{step.id}" data-state={step.state}>
        <span class="mark" aria-hidden="true">
          {#if step.state === 'done'}<Icon name="check" size={11} />{:else}{index + 1}{/if}
        </span>
        {#if command !== null}<div class="command"><CommandButton {command} /></div>{/if}
        <h3>{titles[step.id]} <span class="sr-only">({stateLabels[step.state]})</span></h3>
        <p class={{ 't-warn': step.id === 'disarm' && tightShare !== null }}>{texts[step.id]}</p>
        {#if step.id === 'findUsage'}
          <FindUsageStep usage={model.usage} state={step.state} onskip={() => model.skipScan()} />
        {:else if step.id === 'compact' && model.outlook !== null && tightShare === null}
          <div class="advice">
            <OutlookNote model={model.usage} outlook={model.outlook} quotaBytes={view.quotaBytes} {onraise} />
          </div>
        {:else if step.id === 'disarm' && tightShare !== null && view.quotaBytes !== null}
          <div class="advice"><Remedies {onraise} model={model.usage} quotaBytes={view.quotaBytes} /></div>
        {/if}
        {#if step.state === 'next' && step.id !== 'findUsage'}
          <div class="do" {@attach reveal}>
            {#if step.id === 'compact'}
              <Button variant={model.outlook?.isFutile ? 'default' : 'primary'} onclick={oncompact}>
                {w('stepCompactDo')}
              </Button>
            {:else if step.id === 'defragment'}
              {#if waiting.length > 0}
                <Button variant="primary" onclick={ondefragment}>{w('stepDefragDo')}</Button>
              {:else}
                <Button testid="recovery-elsewhere" onclick={() => model.markDoneElsewhere()}>
                  {w('stepDefragThere')}
                </Button>
              {/if}
            {:else if step.id === 'disarm'}
              <Button
                variant={tightShare === null ? 'primary' : 'default'}
                busy={model.disarming.isRunning}
                busyLabel={w('disarming')}
                onclick={ondisarm}
              >{w('stepDisarmDo')}</Button>
            {/if}
          </div>
          {#if step.id === 'disarm'}
            <CallError call={model.disarming} testid="disarm-error" text={(error) => w('disarmFailed', { error })} />
          {/if}
        {/if}
      </li>
    {/each}
  </ol>
</section>

<style>
  li {
    position: relative;
    padding: 0 0 var(--s-4) 30px;
    font-size: var(--text-sm);
    line-height: 18px;
  }
  .mark {
    position: absolute;
    left: 0;
    top: 0;
    display: grid;
    place-items: center;
    width: 18px;
    height: 18px;
    border: 1px solid var(--line-3);
    border-radius: 50%;
    background: var(--bg-0);
    color: var(--fg-3);
    font-size: var(--text-xs);
    line-height: 1;
  }
  li::after {
    content: '';
    position: absolute;
    left: 9px;
    top: 20px;
    bottom: 2px;
    width: 1px;
    background: var(--line-2);
  }
  li:last-child::after {
    display: none;
  }
  .done .mark {
    border-color: var(--ok);
    color: var(--ok);
  }
  .next .mark {
    border-color: var(--accent-fill);
    background: var(--accent-fill);
    color: var(--on-accent);
  }
  h3 {
    font-size: var(--text-md);
    line-height: 18px;
    font-weight: var(--weight-medium);
    color: var(--fg-2);
  }
  .next h3 {
    color: var(--fg-1);
  }
  p {
    margin: 2px 0 6px;
    color: var(--fg-2);
  }
  p.t-warn {
    color: var(--warn);
  }
  .command {
    float: right;
    margin-block: -5px;
  }
  .advice {
    margin-bottom: var(--s-2);
  }
  .do {
    scroll-margin-bottom: var(--s-4);
    margin-top: var(--s-2);
  }
</style>
