<script lang="ts">
import { untrack } from 'svelte';
import { type ClusterAccess, errorText } from '#api/client.ts';
import IconButton from '#components/controls/IconButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ExactText from '#components/ExactText.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import ChangeHighlight from '../detail/ChangeHighlight.svelte';
import type { SeenKeys } from '../detail/seen-keys.ts';
import { keysMessages } from '../messages.ts';
import { FollowedKey } from './followed-key.svelte.ts';
import { keyTabsMessages } from './messages.ts';

interface Props extends ClusterAccess {
  seen: SeenKeys;
  from: Uint8Array;
  to: Uint8Array;
  /** Null for the latest revision. */
  revision: number | null;
  onswap: () => void;
  onclose: () => void;
}

const { client, clusterId, seen, from, to, revision, onswap, onclose }: Props = $props();
const w = useMessages(keyTabsMessages);
const viewMessages = useMessages(keysMessages);

const left = untrack(
  () => new FollowedKey(client, clusterId, seen, () => ({ key: from, revision })),
);
const right = untrack(
  () => new FollowedKey(client, clusterId, seen, () => ({ key: to, revision })),
);
const states = $derived([left.opened.state, right.opened.state]);
const failed = $derived(states.find((state) => state.kind === 'failed'));
const before = $derived(sideOf(left));
const after = $derived(sideOf(right));

function sideOf({ opened: { detail } }: FollowedKey) {
  return detail && { clusterId, key: detail.key, value: detail.value };
}

function reload(): void {
  for (const { opened } of [left, right]) void opened.reload();
}
</script>

{#snippet side(sign: string, key: Uint8Array, { opened, live }: FollowedKey)}
  <p class="sm">
    <span class="mono {sign === '+' ? 't-ok' : 't-danger'}">{sign}</span>
    <span>
      <span class="mono"><ExactText shown={displayBytes(key)} /></span>
      {#if opened.state.kind === 'gone'}<span class="t-danger">{w('missing')}</span>{/if}
      {#if live.isOutdated}<span class="t-warn">{w('outdated')}</span>{/if}
    </span>
  </p>
{/snippet}

<section class="flex-column" aria-labelledby="key-comparison-title" data-testid="key-comparison">
  <header class="hstack">
    <h2 id="key-comparison-title" class="sm dim grow">{w('comparison')}</h2>
    <IconButton icon="swap" size="sm" label={w('swap')} testid="comparison-swap" onclick={onswap} />
    <IconButton icon="close" size="sm" label={w('closeComparison')} testid="comparison-close" onclick={onclose} />
  </header>
  {@render side('−', from, left)}
  {@render side('+', to, right)}
  {#if failed !== undefined}
    <ReadFailure title={viewMessages('detailFailed')} text={errorText(failed.error)} onretry={reload} />
  {:else if states.some(({ kind }) => kind === 'none' || kind === 'loading')}
    <Skeleton rows={6} columns={['60%']} />
  {:else if before === null && after === null}
    <EmptyState title={w('bothMissing')} />
  {:else}
    <ValueDiff {client} {before} {after} label={viewMessages('compare')} isLive testid="comparison-diff" />
  {/if}
  <ChangeHighlight changes={left.opened.changes + right.opened.changes} testid="key-changed" />
</section>

<style>
  section {
    position: relative;
    min-height: 0;
  }
  header {
    gap: var(--s-1);
    padding: var(--s-2) var(--s-2) var(--s-1) var(--gutter);
  }
  p {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    flex: none;
    max-height: 5lh;
    margin-bottom: var(--s-1);
    padding: 0 var(--gutter);
    overflow: auto;
    overflow-wrap: anywhere;
  }
</style>
