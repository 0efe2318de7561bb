<script lang="ts">
import Icon from '#components/Icon.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysListMessages } from './messages.ts';

/** The marks after a key's name, in the list and in the tree. */
const { model, row }: { model: KeysModel; row: KeyRow } = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);

const { live, editor } = $derived(model.browser);
const { lease } = $derived(live.current(row));
const unsaved = $derived(editor.changeOf(row.key));
</script>

{#if model.bookmarks.isStarred(displayBytes(row.key))}
  <span class="t-warn"><Icon name="star" size={13} label={w('starred')} /></span>
{/if}
{#if live.isDeleted(row)}
  <span class="xs t-danger" data-testid="row-deleted">{w('deleted')}</span>
{:else if lease !== null}
  {@const label = viewMessages('onLease', { lease: formatLeaseId(lease) })}
  <span class="faint" title={label}><Icon name="clock" size={13} {label} /></span>
{/if}
{#if unsaved === 'delete'}
  <span class="xs t-accent" title={w('unsaved')} data-testid="row-unsaved">{w('toDelete')}</span>
{:else if unsaved !== null}
  <UnsavedDot label={w('unsaved')} testid="row-unsaved" />
{/if}

<style>
  span {
    display: inline-flex;
    flex: none;
  }
</style>
