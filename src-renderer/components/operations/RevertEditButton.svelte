<!-- Opens the review of a draft that reverts one saved edit, and keeps what other clients have written since. -->
<script lang="ts">
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { undoMessages } from '#lib/undo-messages.ts';
import Button from '../controls/Button.svelte';

interface Props {
  operation: KeyOperation;
  /** One of several keys that were saved together. */
  change?: { key: Uint8Array; revision: number };
  size?: 'md' | 'sm';
}

const { operation, change, size = 'md' }: Props = $props();
const app = useApp();
const w = useMessages(undoMessages);

const { id, kind, edit, progress } = $derived(operation);
</script>

{#if kind === 'edit' && edit?.verb === 'save' && progress.canUndo && (change || !edit.count)}
  {@const { key, revision } = change ?? { key: edit.key, revision: progress.revision }}
  {@const params = { key: displayBytes(key), revert: String(revision), operation: id }}
  <Button {size} title={w('revertMineHint')} testid="revert-edit" onclick={() => app.navigate('keys', params)}>{w('revertMine')}</Button>
{/if}
