<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import AlignedDiff from './AlignedDiff.svelte';
import DecodeNotes from './DecodeNotes.svelte';
import { type DecodedDiff, MAX_SHOWN_BYTES } from './decoded-text.ts';
import { valueMessages } from './messages.ts';
import { useIsHidden } from './reveal.svelte.ts';

interface Props {
  diff: DecodedDiff;
  label: string;
  testid: string;
  isInline?: boolean;
  /** Replaces the sentence for equal values. */
  equalText?: string | undefined;
}

const { diff, label, testid, isInline = false, equalText }: Props = $props();
const w = useMessages(valueMessages);
const isHidden = useIsHidden();
</script>

{#if !isHidden()}<DecodeNotes values={diff.sides.map(({ decoded }) => decoded)} />{/if}
{#if diff.sides.some(({ isCut }) => isCut)}
  <p class="sm t-warn">{w('cut', { size: formatBytes(MAX_SHOWN_BYTES) })}</p>
{/if}
{#if isHidden()}
  <p class="sm dim" data-testid="value-hidden">{w('hiddenText')}</p>
{:else if diff.added + diff.removed > 0 || diff.stored !== undefined}
  <AlignedDiff {diff} {label} {isInline} {testid} />
{:else if diff.sides.some(({ isCredential }) => isCredential)}
  <p class="sm dim">{w('maskedCredential')}</p>
{:else if diff.isSame}
  <p class="sm dim">{equalText ?? w('equal')}</p>
{:else}
  <p class="sm dim">{diff.sides.some(({ isWithheld }) => isWithheld) ? w('maskedText') : w('equalDecoded')}</p>
{/if}

<style>
  p {
    flex: none;
    padding: var(--s-2) var(--edge, var(--gutter));
  }
</style>
