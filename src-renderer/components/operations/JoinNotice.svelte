<!-- Warns if a new prefix drops or doubles a separator in the keys of a preview. -->
<script lang="ts">
import { findJoinWarning, type PrefixJoin } from '#common/keys/prefix-join.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import KeyName from '../KeyName.svelte';
import Notice from '../Notice.svelte';
import { joinMessages } from './join-messages.ts';

const { join, results }: { join: PrefixJoin; results: readonly Uint8Array[] } = $props();
const w = useMessages(joinMessages);
const warning = $derived(findJoinWarning(join, results));
</script>

{#if warning !== null}
  <Notice tone="warn" testid="join-warning">
    <p>{w(warning.kind)}</p>
    <KeyName shown={displayBytes(warning.key)} wrap />
  </Notice>
{/if}
