<!-- The dialogs of one cluster. Another cluster gets new ones, so that neither input nor a running write carries over. -->
<script lang="ts">
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { ownSettings } from '#lib/shared-protections.ts';
import type { AppState } from '../app-state.svelte.ts';
import type { OpenDialog } from '../open-dialog.ts';
import { pinCluster } from '../pin-cluster.ts';
import AllowWritingDialog from './AllowWritingDialog.svelte';
import ClientHostDialog from './ClientHostDialog.svelte';
import CloneClusterDialog from './CloneClusterDialog.svelte';
import ClusterAppearanceDialog from './ClusterAppearanceDialog.svelte';
import ClusterSettingsDialog from './ClusterSettingsDialog.svelte';
import ConnectionDialog from './ConnectionDialog.svelte';
import DatabaseDialog from './DatabaseDialog.svelte';
import ExportClusterDialog from './ExportClusterDialog.svelte';
import RemoveClusterDialog from './RemoveClusterDialog.svelte';
import ResetClusterDialog from './ResetClusterDialog.svelte';
import SecureClusterDialog from './SecureClusterDialog.svelte';
import StopClusterDialog from './StopClusterDialog.svelte';

interface Props {
  app: AppState;
  cluster: ClusterSummary;
  isUsed: (dialog: OpenDialog) => boolean;
}

const { app, cluster: given, isUsed }: Props = $props();
const cluster = $derived.by(pinCluster(() => given));
</script>

{#if app.dialog === 'remove'}<RemoveClusterDialog {app} {cluster} />{/if}
{#if app.dialog === 'allowWriting'}<AllowWritingDialog {app} {cluster} />{/if}
{#if app.dialog === 'look'}<ClusterAppearanceDialog {app} cluster={ownSettings(cluster)} />{/if}
{#if app.dialog === 'export'}<ExportClusterDialog {app} {cluster} />{/if}
<!-- It reacts to the other dialog, which leads to it. -->
{#if isUsed('connect') || isUsed('clientHost')}<ConnectionDialog {app} {cluster} />{/if}
{#if can(cluster, 'processes')}
  {#if app.dialog === 'stop'}<StopClusterDialog {app} {cluster} />{/if}
  {#if app.dialog === 'clone'}<CloneClusterDialog {app} {cluster} />{/if}
  {#if app.dialog === 'clientHost'}<ClientHostDialog {app} {cluster} />{/if}
  {#if app.dialog === 'clusterSettings'}<ClusterSettingsDialog {app} {cluster} />{/if}
  {#if app.dialog === 'reset'}<ResetClusterDialog {app} {cluster} />{/if}
  {#if app.dialog === 'database'}<DatabaseDialog {app} {cluster} />{/if}
  {#if app.dialog === 'secure'}<SecureClusterDialog {app} {cluster} />{/if}
{/if}
