<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterColor } from '#contract/clusters/appearance.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { nameProblem } from '#lib/cluster-names.ts';
import { useMessages, useT } from '#lib/context.ts';
import { MAX_GROUP_CHARS } from '#lib/limits.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterAppearanceMessages } from './appearance-messages.ts';
import { movedOrder } from './cluster-groups.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(clusterAppearanceMessages);
const id = $props.id();

const COLORS = ['none', 'blue', 'teal', 'amber', 'red', 'grey'] as const;

// Each field follows the saved value, so that saving does not revert another window's change to another field.
const { name: savedName, color: savedColor, group: savedGroup } = $derived(cluster);
let name = $derived(savedName);
let color: (typeof COLORS)[number] = $derived(savedColor ?? 'none');
let group = $derived(savedGroup ?? '');
/** True after the cluster was moved in the list. A move is saved immediately. */
let isMoved = $state(false);

const others = $derived(app.clusters.list.filter((other) => other.id !== cluster.id));
const problem = $derived(nameProblem(name, others));
const moves = $derived(
  ([-1, 1] as const).map((by) => ({ by, order: movedOrder(app.clusters.list, cluster.id, by) })),
);
const groups = $derived(
  [...new Set(app.clusters.list.flatMap((other) => other.group ?? []))].sort(),
);
const isSame = $derived(
  name.trim() === cluster.name &&
    color === (cluster.color ?? 'none') &&
    group.trim() === (cluster.group ?? ''),
);
const isLong = $derived(group.trim().length > MAX_GROUP_CHARS);

/** Saves the new order of the clusters immediately. */
async function move(clusterIds: readonly string[]): Promise<void> {
  const { ok } = await new Call().write({ action: 'clusters.arrange', clusterId: cluster.id }, () =>
    app.client.call('clusters.arrange', { clusterIds: [...clusterIds] }),
  );
  if (ok) isMoved = true;
}

async function submit(): Promise<void> {
  const clusterId = cluster.id;
  if (name.trim() !== cluster.name) {
    await app.client.call('clusters.rename', { clusterId, name: name.trim() });
  }
  const chosen: ClusterColor | null = color === 'none' ? null : color;
  const appearance = { color: chosen, group: group.trim() === '' ? null : group.trim() };
  await app.client.call('clusters.setLook', { clusterId, ...appearance });
}
</script>

<FormDialog
  {...shellFrame(app, 'look')}
  write={{ action: 'clusters.setLook', clusterId: cluster.id }}
  title={w('lookTitle', { name: clusterLabel(cluster, app.i18n) })}
  testid="cluster-look"
  submitLabel={w('save')}
  busyLabel={w('saving')}
  submitTestid="look-save"
  invalid={isLong || problem !== null}
  unchanged={isSame && !isMoved}
  {submit}
>
  <TextField
    bind:value={name}
    label={t('cluster.name')}
    error={problem === null ? null : t(`add.${problem}`)}
    testid="look-name"
  />
  <fieldset class="flex-row flex-wrap gap-1">
    <legend>{w('color')}</legend>
    {#each COLORS as one (one)}
      <label class:on={color === one}>
        <input type="radio" name="{id}-color" value={one} bind:group={color} />
        <span class={['dot', one]}></span>
        {w(`color_${one}`)}
      </label>
    {/each}
  </fieldset>
  <TextField
    bind:value={group}
    label={w('group')}
    hint={w('groupHint')}
    error={isLong ? w('errGroup') : null}
    testid="look-group"
  />
  {#if groups.length > 0}
    <p class="hstack flex-wrap gap-1">
      <span class="xs faint">{w('groupPick')}</span>
      {#each groups as one}
        <Button
          size="sm"
          onclick={() => {
            group = one;
          }}>{one}</Button>
      {/each}
    </p>
  {/if}
  {#if moves.some(({ order }) => order !== null)}
    <p class="hstack flex-wrap gap-1">
      <span class="xs faint">{w('place')}</span>
      {#each moves as { by, order } (by)}
        <Button
          size="sm"
          icon={by < 0 ? 'up' : 'down'}
          disabled={order === null}
          testid="look-{by < 0 ? 'up' : 'down'}"
          onclick={() => order !== null && void move(order)}>{w(by < 0 ? 'up' : 'down')}</Button>
      {/each}
    </p>
  {/if}
</FormDialog>

<style>
  legend {
    padding: 0 0 2px;
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  label {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    height: var(--h-control-sm);
    padding: 0 var(--s-2);
    border: 1px solid transparent;
    border-radius: var(--r-2);
    font-size: var(--text-sm);
  }
  label:hover {
    background: var(--bg-2);
  }
  label.on {
    border-color: var(--line-2);
    background: var(--bg-3);
    font-weight: var(--weight-medium);
  }
  label:has(:focus-visible) {
    outline: var(--focus-width) solid var(--accent);
  }
  input[type='radio'] {
    position: absolute;
    opacity: 0;
    pointer-events: none;
  }
  .dot {
    width: 10px;
    height: 10px;
    border-radius: 2px;
    background: var(--mark, none);
  }
  .dot.none {
    border: 1px solid var(--line-3);
  }
  .dot.blue {
    --mark: var(--mark-blue);
  }
  .dot.teal {
    --mark: var(--mark-teal);
  }
  .dot.amber {
    --mark: var(--mark-amber);
  }
  .dot.red {
    --mark: var(--mark-red);
  }
  .dot.grey {
    --mark: var(--mark-grey);
  }
</style>
