<script lang="ts">
// A dialog that changes a cluster. It names the cluster, so that nobody writes to production by mistake.
import type { ComponentProps } from 'svelte';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ExactText from '../ExactText.svelte';
import Icon from '../Icon.svelte';
import KubernetesWriteWarning from '../kubernetes/KubernetesWriteWarning.svelte';
import LoginNotice from '../LoginNotice.svelte';
import UnverifiedTls from '../UnverifiedTls.svelte';
import Dialog from './Dialog.svelte';
import { writeMessages } from './write-messages.ts';

interface Props extends Omit<ComponentProps<typeof Dialog>, 'subject'> {
  /** The cluster that is changed, if it is not the view's. Null while the user has not chosen one. */
  cluster?: ClusterSummary | null | undefined;
  /** The keys and prefixes that are changed. An empty prefix means that they can be anywhere. */
  places?: readonly KeyOrPrefix[] | undefined;
}

const { cluster, places = [], children, ...dialog }: Props = $props();
const app = useApp();
const w = useMessages(writeMessages);
const target = $derived(cluster === undefined ? app.cluster : cluster);
</script>

<Dialog {...dialog}>
  {#snippet subject()}
    {#if target !== null}
      <span class="cluster hstack" title={w('target', { name: target.name })} data-testid="dialog-cluster">
        {#if target.color === null}
          <Icon name="server" size={12} />
        {:else}
          <span class="mark" style:background="var(--mark-{target.color})"></span>
        {/if}
        <span class="ell"><ExactText shown={displayText(target.name)} /></span>
      </span>
      {#if target.skipsTlsVerification}<UnverifiedTls />{/if}
    {/if}
  {/snippet}
  {#if target !== null}
    <LoginNotice cluster={target} text={app.i18n.t('login.formText')} />
    <KubernetesWriteWarning cluster={target} {places} />
  {/if}
  {@render children()}
</Dialog>

<style>
  .cluster {
    gap: 6px;
    min-width: 0;
    height: 22px;
    padding: 0 var(--s-2);
    border-radius: var(--r-1);
    background: var(--bg-2);
    font-size: var(--text-sm);
    font-weight: var(--weight-medium);
  }
  .cluster :global(svg),
  .mark {
    flex: none;
  }
  .mark {
    width: 10px;
    height: 10px;
    border-radius: 2px;
  }
</style>
