<!-- Warns that a change does not include the unsaved edits of its keys. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { displayShort, equalBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { isListed } from '../list/listed.ts';
import { keyChangesMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  scope: BulkScope;
  kind: BulkKind;
}

const { model, scope, kind }: Props = $props();
const w = useMessages(keyChangesMessages);

const MESSAGES = {
  move: 'notMoved',
  copy: 'notCopied',
  lease: 'notDeleted',
  delete: 'notDeleted',
} as const;

const affected = $derived(
  model.browser.editor.changed.filter(({ key, change }) => change === 'edit' && isInScope(key)),
);

function isInScope(key: Uint8Array): boolean {
  if (scope.kind === 'prefix') return isListed(key, scope);
  if (scope.keys.some((other) => equalBytes(other, key))) return true;
  return scope.kind === 'several' && scope.ranges.some((range) => isListed(key, range));
}

function review(): void {
  model.dialog = null;
  model.reviewChanges();
}
</script>

{#if affected[0] !== undefined}
  {@const subject = w('editsOf', { n: affected.length, key: displayShort(affected[0].key, 80) })}
  <Notice tone="warn" testid="unsaved-warning">
    {w(MESSAGES[kind], { subject })}
    {#snippet action()}<Button size="sm" testid="unsaved-review" onclick={review}>{w('review')}</Button>{/snippet}
  </Notice>
{/if}
