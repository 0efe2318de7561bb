<!-- The start of a leased key's value, which usually identifies the instance. An empty value shows nothing. -->
<script lang="ts">
import PreviewText from '#components/values/PreviewText.svelte';
import { RowLookup } from '#components/values/row-lookup.svelte.ts';
import { typedBytes } from '#lib/bytes.ts';
import type { PreviewRequests } from './preview-requests.ts';

interface Props {
  previews: PreviewRequests;
  /** The key in display form. */
  shown: string;
  /** The revision to read, or 0 to follow the current value. */
  revision?: number | undefined;
  /** Wraps the text below the key. Otherwise it fills the rest of the key's flex row. */
  isBelow?: boolean;
}

const { previews, shown, revision = 0, isBelow = false }: Props = $props();

const DELAY_MS = 100;
const REFRESH_MS = 5_000;
/** A large value is read less often, so that it costs about 10 kB per second. */
const BYTES_PER_MS = 10;

const lookup = new RowLookup({
  identity: () => `${revision} ${shown}`,
  item: () => ({ key: typedBytes(shown), revision }),
  requests: () => previews,
  delayMs: () => DELAY_MS,
  repeatAfterMs: (found) =>
    revision > 0 ? null : Math.max(REFRESH_MS, (found?.valueBytes ?? 0) / BYTES_PER_MS),
});
const preview = $derived(lookup.result?.preview);
</script>

{#if preview !== undefined && preview.kind !== 'empty'}
  <span class={['dim', isBelow ? 'below line-clamp' : 'beside-key']} data-testid="lease-value">
    <span class="text"><PreviewText {preview} /></span>
  </span>
{/if}

<style>
  .below {
    --lines: 3;
    overflow-wrap: anywhere;
  }
  /* The margin cancels the row's gap, so that the value takes only the space that the key leaves. */
  .beside-key {
    flex: 1 1 0;
    margin-left: calc(-1 * var(--s-2));
    container: value / inline-size;
  }
  .beside-key .text {
    display: block;
    padding-left: var(--s-3);
    overflow: hidden;
    text-overflow: ellipsis;
  }
  @container value (max-width: 72px) {
    .beside-key .text {
      display: none;
    }
  }
</style>
