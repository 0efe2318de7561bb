<script lang="ts">
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import { kubernetesMessages } from '#components/kubernetes/kubernetes-messages.ts';
import JoinNotice from '#components/operations/JoinNotice.svelte';
import type { SideName } from '#contract/compare/compare.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { ApplyRun } from './apply-run.svelte.ts';
import type { CompareResult } from './compare-result.svelte.ts';
import { compareMessages } from './messages.ts';

interface Props {
  run: ApplyRun;
  result: CompareResult;
  to: SideName;
  /** False if the source is ZooKeeper or Consul. */
  hasLeases: boolean;
}

const { run, result, to, hasLeases }: Props = $props();
const kubernetesText = useMessages(kubernetesMessages);
const w = useMessages(compareMessages);

const MAX_SHOWN = 8;

const from = $derived(to === 'left' ? 'right' : 'left');
const created = $derived(run.check?.[from].sample.map(({ name }) => result.keyOf(to, name)) ?? []);
const terminating = $derived(
  (run.check?.[from].terminating ?? 0) + (run.check?.changed.terminating ?? 0),
);
const maybeTerminating = $derived(
  (run.check?.[from].maybeTerminating ?? 0) + (run.check?.changed.maybeTerminating ?? 0),
);
const offered = $derived(
  ([from, 'changed', to] as const).flatMap((kind) => {
    const [effect, tally] = [run.effectOf(kind), run.check?.[kind]];
    return tally?.keys && run.effects[effect] !== undefined ? { effect, ...tally } : [];
  }),
);
/** Each effect gets its share of the list, so that creations cannot hide deletions. */
const sample = $derived(
  offered
    .filter(({ effect }) => run.effects[effect])
    .flatMap(({ effect, sample: keys }, _, all) =>
      keys
        .filter(({ isLeased }) => run.includesLeased || !isLeased)
        .slice(0, Math.ceil(MAX_SHOWN / all.length))
        .map(({ name, summary }) => ({
          effect,
          summary,
          shown: displayBytes(result.keyOf(to, name)),
        })),
    ),
);
</script>

{#if terminating > 0}<p class="t-warn">{kubernetesText('skipsTerminating', { n: terminating })}</p>{/if}
{#if maybeTerminating > 0}<p class="t-warn">{kubernetesText('maybeTerminating', { n: maybeTerminating })}</p>{/if}
{#if offered.length === 0}
  <p data-testid="apply-nothing">{w('nothingToDo')}</p>
{:else}
  <JoinNotice join={{ from: result.sides[from].prefix, to: result.sides[to].prefix }} results={created} />
  <div class="choices">
    {#each offered as { effect, keys, leased } (effect)}
      <Checkbox
        checked={run.effects[effect] === true}
        testid="apply-{effect}"
        onchange={(isOn) => (run.effects[effect] = isOn)}>{w(effect, { n: run.includesLeased ? keys : keys - leased })}</Checkbox
      >
    {/each}
  </div>
  {#if run.leased > 0}
    <div class="choices">
      <Checkbox bind:checked={run.includesLeased} testid="apply-leased">
        {w(hasLeases ? 'includeLeased' : 'includeTransient', { n: run.leased })}
      </Checkbox>
      <p class="hint sm faint">{w(hasLeases ? 'leaseHint' : 'transientHint')}</p>
    </div>
  {/if}
  {#if sample.length > 0}
    <ul class="sample sm" aria-label={w('sample')} data-testid="apply-sample">
      {#each sample as { effect, shown, summary } (shown)}
        <li title={shown}>
          <span class="grow"><KeyName {shown} /></span>
          <span class="change">{#if summary}<ChangeSummary {summary} isChanged={effect === 'overwrite'} />{/if}</span>
          <span class={effect === 'delete' ? 't-danger' : 'dim'}>{w(`will_${effect}`)}</span>
        </li>
      {/each}
      {#if run.writes > sample.length}
        <li class="faint">{w('andMore', { n: run.writes - sample.length })}</li>
      {/if}
    </ul>
  {/if}
  <p class="sm dim">{w('safety')}</p>
{/if}

<style>
  .choices {
    display: flex;
    flex-direction: column;
    align-items: flex-start;
    gap: var(--s-1);
  }
  .hint {
    padding-left: 22px;
  }
  .sample {
    display: grid;
    grid-template-columns: minmax(0, 1fr) fit-content(40%) auto;
    column-gap: var(--s-4);
    padding: var(--s-2) var(--s-3);
    border-radius: var(--r-2);
    background: var(--bg-1);
  }
  .change {
    min-width: 0;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: center;
    height: 22px;
  }
</style>
