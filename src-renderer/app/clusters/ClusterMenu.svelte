<script lang="ts">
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

const { app, cluster, items, ...menu }: Props = $props();
const label = $derived(app.i18n.t('cluster.menu', { name: clusterLabel(cluster, app.i18n) }));
</script>

<Menu {...menu} {label} items={items ?? clusterMenu(app, cluster)} />
