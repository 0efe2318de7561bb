<!-- The buttons for a run or for the selected rows. -->
<script lang="ts">
import type { ComponentProps } from 'svelte';
import { storePrefixOf } from '#common/kubernetes/store.ts';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { namedKeys, revisionOf } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import RevertButton from './RevertButton.svelte';
import { readExportedKeys } from './selected-changes.ts';

const props: Omit<ComponentProps<typeof RevertButton>, 'oldest'> = $props();

const { folded, cluster, rows, isReading, omission } = $derived(props);
const w = useMessages(historyMessages);
const { model } = $derived(folded);
const isNet = $derived(rows.length > 1 && rows.some(({ entry }) => entry?.isNet));
const store = $derived(
  namedKeys(rows)
    .map((key) => storePrefixOf(cluster, key))
    .find((prefix) => prefix !== null),
);
</script>

{#if store !== undefined && rows[0] !== undefined && !isReading}
  <ManifestsButton client={model.client} target={{ key: utf8Encode(store), isPrefix: true }} revision={revisionOf(rows[0])} keys={() => readExportedKeys(model, rows)}>
    {#if omission}<p class="t-warn" data-testid="manifests-omission">{omission}</p>{/if}
    {#if isNet}<p class="t-warn" data-testid="manifests-net">{w('mayLackNet')}</p>{/if}
  </ManifestsButton>
{/if}
{#if can(cluster, 'write')}<RevertButton {...props} oldest={model.compactedAt} />{/if}
