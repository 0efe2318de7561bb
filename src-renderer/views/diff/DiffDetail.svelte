<script lang="ts">
import { type ContractClient, errorText } from '#api/client.ts';
import Sign from '#components/changes/Sign.svelte';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import ExactText from '#components/ExactText.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import Notice from '#components/Notice.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { DiffEntry, SideName } from '#contract/diff/diff.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import type { DiffResult } from './diff-result.svelte.ts';
import { diffMessages } from './messages.ts';
import type { Direction, Wording } from './wording.ts';

interface Props {
  client: ContractClient;
  result: DiffResult;
  entry: DiffEntry;
  wording: Wording;
  onapply: (direction: Direction, entry: DiffEntry) => void;
}

const { client, result, entry, wording, onapply }: Props = $props();
const app = useApp();
const w = useMessages(diffMessages);

const SIDES = ['left', 'right'] as const;
const values = $derived(client.call('diff.values', { id: result.id, index: entry.index }));
/** The side on which the key exists now, if any. */
const current = $derived(
  SIDES.findLast((side) => entry[side] !== null && result.sides[side].revision === 0),
);

function stored(side: SideName, value: Uint8Array | null) {
  const { clusterId } = result.sides[side];
  return value && { clusterId, key: result.keyOf(side, entry.name), value };
}

function describe(side: SideName): string {
  const version = entry[side];
  if (version === null) return w('absent');
  if (version.modRevision === 0) {
    return formatBytes(version.sizeBytes) + (version.isLeased ? w('withTransient') : '');
  }
  const facts = { revision: version.modRevision, size: formatBytes(version.sizeBytes) };
  return w('version', facts) + (version.isLeased ? w('withLease') : '');
}

function openKey(side: SideName): void {
  const key = displayBytes(result.keyOf(side, entry.name));
  app.goTo(result.sides[side].clusterId, 'keys', { key });
}
</script>

<section class="detail" aria-label={w('values')} data-testid="diff-detail">
  <header>
    <div class="title">
      <h2 class="mono strong grow">
        <ExactText shown={displayBytes(result.keyOf(entry.left ? 'left' : 'right', entry.name))} />
      </h2>
      <IconButton icon="close" size="sm" label={w('closeKey')} onclick={() => (result.opened = null)} />
    </div>
    {#each SIDES as side (side)}
      <p class="legend sm">
        <Sign kind={side} /><span class="med">{wording.sides[side]}</span>
        <span class="dim">{describe(side)}</span>
      </p>
    {/each}
    <div class="actions">
      {#if entry.left && wording.clusters.left !== undefined && result.progress !== null}
        <ManifestsButton
          {client}
          cluster={wording.clusters.left}
          place={{ key: result.keyOf('left', entry.name), isPrefix: false }}
          revision={result.progress.revisions.left}
          size="sm"
        />
      {/if}
      {#each wording.directions as direction (direction.to)}
        <Button
          size="sm"
          disabled={direction.refusal !== null}
          title={direction.refusal ?? undefined}
          testid="diff-key-apply-{direction.to}"
          onclick={() => onapply(direction, entry)}>{direction.label}</Button
        >
      {/each}
      {#if current !== undefined}
        <Button size="sm" variant="quiet" onclick={() => openKey(current)}>{w('openKey')}</Button>
      {/if}
    </div>
  </header>
  {#await values then { left, right }}
    <ValueDiff
      {client}
      before={stored('left', left)}
      after={stored('right', right)}
      label={w('values')}
      testid="diff-values"
    />
  {:catch error}
    <Notice tone="danger">{errorText(error)}</Notice>
  {/await}
</section>

<style>
  .detail {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    border-left: 1px solid var(--line-1);
  }
  header {
    flex: none;
    max-height: 60%;
    overflow: auto;
    padding: var(--s-3) var(--s-3) var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .title,
  .legend,
  .actions {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
  }
  .title {
    align-items: flex-start;
    margin-bottom: var(--s-1);
  }
  h2 {
    padding-top: 2px;
    overflow-wrap: anywhere;
  }
  .actions {
    flex-wrap: wrap;
    margin-top: var(--s-2);
  }
</style>
