<!-- Summarises what one version of a key changed. Mount it only for visible rows. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import ValueChange from '#components/changes/ValueChange.svelte';
import type { ChangedValues } from '#contract/history/history.ts';
import { useMessages } from '#lib/context.ts';
import { keyDetailMessages } from './messages.ts';
import type { VersionValues } from './version-values.ts';

interface Props extends ClusterAccess {
  values: VersionValues;
  revision: number;
}

const { client, clusterId, values, revision }: Props = $props();
const w = useMessages(keyDetailMessages);

/** The prop is invalidated whenever another page of versions arrives, but this only if the number changes. */
const shownRevision = $derived(revision);
/** Undefined while the values are being read. */
let pair = $state.raw<ChangedValues>();

$effect(() => {
  const abort = new AbortController();
  pair = undefined;
  void values.read(shownRevision, abort.signal).then((read) => {
    if (!abort.signal.aborted) pair = read;
  });
  return () => abort.abort();
});
</script>

{#if pair?.before && pair.after}
  <ValueChange {client} {clusterId} key={values.key} before={pair.before} after={pair.after} />
{:else}
  <span class="faint ell">{pair ? w('changePut') : '…'}</span>
{/if}
