<script lang="ts">
import { type ContractClient, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { CompareEntry, SideName } from '#contract/compare/compare.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import type { CompareResult } from './compare-result.svelte.ts';
import { compareMessages } from './messages.ts';
import type { Direction, Wording } from './wording.ts';

interface Props {
  client: ContractClient;
  result: CompareResult;
  entry: CompareEntry;
  wording: Wording;
  onapply: (direction: Direction, entry: CompareEntry) => void;
  onclose: () => void;
}

const { client, result, entry, wording, onapply, onclose }: Props = $props();
const app = useApp();
const w = useMessages(compareMessages);

const SIDES = ['left', 'right'] as const;
const values = $derived(client.call('compare.values', { id: result.id, index: entry.index }));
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

<Drawer label={w('values')} width="100%" testid="compare-detail" {onclose}>
  {#snippet header()}
    <div class="head hstack grow">
      <DetailTitle>
        <KeyName shown={displayBytes(result.keyOf(entry.left ? 'left' : 'right', entry.name))} wrap />
        {#snippet meta()}
          <!-- The signs are those of the lines below. -->
          {#each SIDES as side (side)}
            <span class="legend">
              <span class="med {side}"><span aria-hidden="true">{side === 'left' ? '−' : '+'}</span> {wording.sides[side]}</span>
              {describe(side)}
            </span>
          {/each}
        {/snippet}
      </DetailTitle>
      <div class="actions hstack">
        {#if entry.left && wording.clusters.left !== undefined && result.progress !== null}
          <ManifestsButton
            {client}
            cluster={wording.clusters.left}
            target={{ key: result.keyOf('left', entry.name), isPrefix: false }}
            revision={result.progress.revisions.left}
          />
        {/if}
        {#if current !== undefined}<Button onclick={() => openKey(current)}>{w('openKey')}</Button>{/if}
        {#each wording.directions as direction (direction.to)}
          <Button
            disabled={direction.refusal !== null}
            title={direction.refusal ?? undefined}
            testid="compare-key-apply-{direction.to}"
            onclick={() => onapply(direction, entry)}>{direction.label}</Button
          >
        {/each}
      </div>
    </div>
  {/snippet}
  {#await values then { left, right }}
    <div class="flex h-full border-top">
      <ValueDiff
        {client}
        before={stored('left', left)}
        after={stored('right', right)}
        label={w('values')}
        hasCounts={false}
        testid="compare-values"
      />
    </div>
  {:catch error}
    <Notice tone="danger">{errorText(error)}</Notice>
  {/await}
</Drawer>

<style>
  .head,
  .actions {
    flex-wrap: wrap;
    gap: 0 var(--s-2);
  }
  /* The buttons move below a key that they would squeeze. */
  .head > :global(:first-child) {
    flex-basis: 360px;
  }
  .actions {
    padding-block: var(--s-1);
  }
  .legend {
    display: inline-block;
    margin-right: var(--s-4);
  }
  .left {
    color: var(--delete);
  }
  .right {
    color: var(--put);
  }
</style>
