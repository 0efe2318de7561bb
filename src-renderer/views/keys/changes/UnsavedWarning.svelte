<!-- Warns that a move or a deletion does not include the unsaved edits of its keys. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { compareBytes, displayShort, equalBytes, prefixRangeEnd } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { END_OF_KEYS } from '../list/listed.ts';
import { keyChangesMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  scope: BulkScope;
  kind: 'move' | 'delete';
}

const { model, scope, kind }: Props = $props();
const w = useMessages(keyChangesMessages);

const affected = $derived(
  model.browser.editor.changed.filter(({ key, change }) => change === 'edit' && isInScope(key)),
);

function isInScope(key: Uint8Array): boolean {
  const isInRange = ({ prefix, rangeEnd = prefixRangeEnd(prefix) }: BulkRange) =>
    compareBytes(key, prefix) >= 0 &&
    (equalBytes(rangeEnd, END_OF_KEYS) || compareBytes(key, rangeEnd) < 0);
  if (scope.kind === 'prefix') return isInRange(scope);
  if (scope.keys.some((other) => equalBytes(other, key))) return true;
  return scope.kind === 'several' && scope.ranges.some(isInRange);
}

function review(): void {
  model.dialog = null;
  model.reviewChanges();
}
</script>

{#if affected[0] !== undefined}
  {@const message = kind === 'move' ? 'notMoved' : 'notDeleted'}
  {@const subject = w('editsOf', { n: affected.length, key: displayShort(affected[0].key, 80) })}
  <Notice tone="warn" testid="unsaved-warning">
    {w(message, { subject })}
    {#snippet action()}<Button size="sm" testid="unsaved-review" onclick={review}>{w('review')}</Button>{/snippet}
  </Notice>
{/if}
