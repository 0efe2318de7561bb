<script lang="ts">
import Menu from '#components/overlays/Menu.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterMenu } from './cluster-menu.ts';

interface Props {
  app: AppState;
  cluster: ClusterSummary;
  open: boolean;
  anchor: Anchor | undefined;
  onclose: () => void;
}

const { app, cluster, ...menu }: Props = $props();
const label = $derived(app.i18n.t('cluster.menu', { name: clusterLabel(cluster, app.i18n) }));
</script>

<Menu {...menu} {label} items={clusterMenu(app, cluster)} />
