<script lang="ts">
import { type ContractClient, errorText } from '#api/client.ts';
import type { StoredValue } from '#contract/values/decoded.ts';
import { useMessages } from '#lib/context.ts';
import DiffBody from './DiffBody.svelte';
import { decodedDiff } from './decoded-text.ts';
import { decoderOf } from './decoder-client.svelte.ts';
import { Latest } from './latest.svelte.ts';
import { valueMessages } from './messages.ts';
import RevealButton from './RevealButton.svelte';
import { useIsHidden, useReveal } from './reveal.svelte.ts';

/** Null for a key that does not exist on that side. */
type Side = (StoredValue & { clusterId: string; isSecret?: boolean | undefined }) | null;

interface Props {
  client: ContractClient;
  before: Side;
  after: Side;
  label: string;
  testid: string;
  /** Grows to fit its lines and scrolls with its parent. */
  isInline?: boolean;
  /** Shows the numbers of added and removed lines. */
  hasCounts?: boolean;
  /** The sides follow their keys, so the previous difference stays until the next one is ready. */
  isLive?: boolean;
}

const {
  client,
  before,
  after,
  label,
  testid,
  isInline = false,
  hasCounts = true,
  isLive = false,
}: Props = $props();
const w = useMessages(valueMessages);

const pair = $derived([before, after]);
const reveal = useReveal(() => pair);
const isHidden = useIsHidden();
const subject = $derived(
  isLive && !reveal.isOn
    ? pair.map((side) => side && `${side.clusterId} ${side.key.toHex()}`).join()
    : null,
);
const diff = new Latest(
  () => {
    const [from = null, to = null] = pair.map(
      (side) => side && { ...side, decoder: decoderOf(client, side.clusterId) },
    );
    void [from?.decoder.settings, to?.decoder.settings];
    return decodedDiff(from, to, { reveal: reveal.isOn });
  },
  () => subject,
);
const isSensitive = $derived(
  reveal.isOn || isHidden() || diff.value?.sides.some((side) => side.isSensitive),
);
</script>

<div class="value-diff fill-column" class:inline={isInline}>
  {#if hasCounts || isSensitive}
    <p class="counts hstack sm">
      {#if hasCounts && diff.value !== undefined && !diff.value.sides.some((side) => side.isCredential)}
        <span class="added">+{diff.value.added}</span>
        <span class="t-danger">−{diff.value.removed}</span>
      {/if}
      <span class="state dim ell">{isSensitive && !reveal.isOn ? w(isHidden() ? 'valuesHidden' : 'masked') : ''}</span>
      {#if isSensitive}
        <RevealButton isRevealed={reveal.isOn} onchange={(isOn) => (reveal.isOn = isOn)} />
      {/if}
    </p>
  {/if}
  {#if diff.error !== undefined}
    <p class="sm t-danger inset-2" role="alert">{w('failed', { error: errorText(diff.error) })}</p>
  {:else if diff.value !== undefined}
    <DiffBody diff={diff.value} {label} {testid} {isInline} />
  {/if}
</div>

<style>
  .value-diff {
    flex: 1;
  }
  .inline {
    flex: none;
  }
  .counts {
    gap: var(--s-3);
    flex: none;
    height: 32px;
    padding: 0 var(--s-3) 0 var(--gutter);
  }
  .added {
    color: var(--put);
  }
  .state {
    flex: 1;
    text-align: right;
  }
</style>
