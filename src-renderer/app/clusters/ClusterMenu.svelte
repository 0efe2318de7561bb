<script lang="ts">
import { untrack } from 'svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterMenu } from './cluster-menu.ts';

interface Props {
  app: AppState;
  cluster: ClusterSummary;
  /** By default, the cluster's actions. */
  items?: MenuItem[];
  open: boolean;
  anchor: Anchor | undefined;
  onclose: () => void;
}

const { app, cluster, items, open, ...menu }: Props = $props();
const label = $derived(app.i18n.t('cluster.menu', { name: clusterLabel(cluster, app.i18n) }));
/** The summary changes often, and its id does not. */
const openedId = $derived(open ? cluster.id : null);

$effect(() => {
  if (openedId !== null) untrack(() => void app.samples.checkForKeys(cluster));
});
</script>

<Menu {...menu} {open} {label} items={items ?? clusterMenu(app, cluster)} />
