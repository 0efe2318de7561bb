<!-- The recommended way to bring Kubernetes objects back. It renders nothing for other keys. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import { isContainerKey, touchedPrefix } from '#common/kubernetes/store.ts';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import { useApp, useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import { kubernetesMessages } from './kubernetes-messages.ts';
import ManifestsDialog from './ManifestsDialog.svelte';

interface Props {
  client: ContractClient;
  /** Defaults to the view's cluster. */
  cluster?: ClusterSummary | undefined;
  target: KeyOrPrefix;
  revision: number;
  /** Returns the keys to export if they are only a part of `place`, or null if there are too many to list. A key can have its own revision. */
  keys?: (() => Promise<(Uint8Array | { key: Uint8Array; revision: number })[] | null>) | undefined;
  /** The version is the last one of a deleted key. */
  isDeleted?: boolean;
  size?: 'md' | 'sm' | undefined;
  /** Warnings about the selection, for the dialog. */
  children?: Snippet | undefined;
}

const {
  client,
  cluster,
  target,
  revision,
  keys,
  isDeleted = false,
  size,
  children,
}: Props = $props();
const app = useApp();
const w = useMessages(kubernetesMessages);

/** Fixed on click, so that the dialog keeps its subject while the view changes. */
let opened = $state.raw<{ scope: ManifestScope; revision?: number } | null>(null);
const source = $derived(cluster ?? app.cluster);
const affected = $derived(target.isPrefix ? { prefix: target.key } : { keys: [target.key] });
const hasContents = $derived(isDeleted && isContainerKey(target.key));

async function open(): Promise<void> {
  const origin = { clusterId: source?.id };
  try {
    const listed = keys === undefined ? affected.keys : await keys();
    if (listed === null || listed?.length === 0) {
      app.toasts.failed(w(listed === null ? 'tooMany' : 'noneSelected'), undefined, origin);
      return;
    }
    opened =
      listed === undefined
        ? { scope: { kind: 'prefix', prefix: target.key }, revision }
        : {
            scope: {
              kind: 'keys',
              keys: listed.map((key) => ('key' in key ? key : { key, revision })),
            },
          };
  } catch (error) {
    app.toasts.failed(errorText(error), undefined, origin);
  }
}
</script>

{#if source !== null && touchedPrefix(source, affected) !== null}
  <Button variant="primary" {size} haspopup="dialog" testid="manifests-open" onclick={() => void open()}>
    {w(target.isPrefix ? 'open' : hasContents ? 'openContents' : 'openOne')}
  </Button>
  {#if opened !== null}
    <div><ManifestsDialog {client} cluster={source} {...opened} {children} onclose={() => (opened = null)} /></div>
  {/if}
{/if}

<style>
  /* The dialog must not inherit the text style of the bar that contains the button. */
  div {
    display: contents;
    font-size: var(--text-md);
    white-space: normal;
  }
</style>
