<!-- Lets the user choose a namespace, a kind and a revision to export. -->
<script lang="ts">
import { untrack } from 'svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import ManifestsDialog from '#components/kubernetes/ManifestsDialog.svelte';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { ClusterProps } from '#lib/view.ts';
import { groupBy, type Slice, sortGroups } from './groups.ts';
import { inventoryMessages } from './messages.ts';

interface Props extends ClusterProps {
  store: string;
  /** Null if the store has not been scanned. The names are then typed without suggestions. */
  inventory: Inventory | null;
  slice: Slice;
  onclose: () => void;
}

const { client, cluster, store, inventory, slice, onclose }: Props = $props();
const w = useMessages(inventoryMessages);

/** An export starts once the user has stopped typing for this long. */
const TYPING_MS = 300;
const MAX_SUGGESTIONS = 1_000;

let resource = $state(untrack(() => slice.resource ?? ''));
let namespaceText = $state(untrack(() => slice.namespace ?? ''));
let revisionText = $state('');
let namespace = $state(untrack(() => namespaceText));
let revision = $state<number | undefined>();

const groupsOf = (by: 'resource' | 'namespace') =>
  inventory === null ? [] : sortGroups(groupBy(inventory, by), 'name').filter(({ id }) => id);
const kinds = $derived(
  groupsOf('resource').map(({ id, name }) => ({
    value: id ?? '',
    label: displayText(id?.includes('.') ? `${name} (${id.replace(/\/.*/, '')})` : name),
  })),
);
const namespaces = $derived(groupsOf('namespace').map(({ name }) => name));
const isRevisionValid = $derived(/^([1-9]\d{0,14})?$/.test(revisionText.trim()));
const scope = $derived.by((): ManifestScope | null => {
  if (!isRevisionValid || (namespace === '' && resource === '')) return null;
  return {
    kind: 'objects',
    store,
    namespace: namespace || undefined,
    resource: resource || undefined,
  };
});

$effect(() => {
  const typed = { namespace: namespaceText.trim(), revision: Number(revisionText) || undefined };
  const timer = setTimeout(() => {
    namespace = typed.namespace;
    revision = typed.revision;
  }, TYPING_MS);
  return () => clearTimeout(timer);
});
</script>

<ManifestsDialog {client} {cluster} {scope} {revision} onrevision={(earlier) => (revisionText = String(earlier))} {onclose}>
  <div class="fields">
    <TextField
      bind:value={namespaceText}
      label={w('namespace')}
      placeholder={resource === '' ? undefined : w('allNamespaces')}
      options={namespaces.filter((name) => name.includes(namespaceText.trim())).slice(0, MAX_SUGGESTIONS)}
      testid="manifests-namespace"
    />
    <Select
      bind:value={resource}
      label={w('kind')}
      options={[{ value: '', label: w('allKinds') }, ...kinds]}
      testid="manifests-kind"
    />
    <TextField
      bind:value={revisionText}
      label={w('revision')}
      placeholder={w('revisionDefault')}
      error={isRevisionValid ? null : w('revisionInvalid')}
      testid="manifests-revision"
    />
  </div>
  {#if namespace === '' && resource === ''}<p class="sm dim">{w('choose')}</p>{/if}
</ManifestsDialog>

<style>
  .fields {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 2fr) minmax(0, 1fr);
    align-items: start;
    gap: var(--s-3);
    margin-bottom: var(--s-1);
  }
</style>
