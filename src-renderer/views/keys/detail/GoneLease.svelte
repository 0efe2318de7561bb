<!-- Names the lease of a key that was deleted while it was open. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import { Latest } from '#components/values/latest.svelte.ts';

interface Props extends ClusterAccess {
  key: Uint8Array;
}

const { client, clusterId, key }: Props = $props();
const deletions = new Latest(() =>
  client.call('keys.deletions', { clusterId, key, mayShorten: true }),
);
const revision = $derived(deletions.value?.revisions[0]);
</script>

{#if revision !== undefined}<DeletedLease {client} {clusterId} deletion={{ key, revision }} />{/if}
