<!-- The dialogs that `app.dialog` names. Each is created when it first opens, and then keeps its state. -->
<script lang="ts">
import { SvelteSet } from 'svelte/reactivity';
import { can } from '#contract/clusters/capabilities.ts';
import { ownSettings } from '#lib/shared-protections.ts';
import type { AppState } from './app-state.svelte.ts';
import AllowWritingDialog from './clusters/AllowWritingDialog.svelte';
import ClientHostDialog from './clusters/ClientHostDialog.svelte';
import CloneClusterDialog from './clusters/CloneClusterDialog.svelte';
import ClusterAppearanceDialog from './clusters/ClusterAppearanceDialog.svelte';
import ClusterSettingsDialog from './clusters/ClusterSettingsDialog.svelte';
import ConnectionDialog from './clusters/ConnectionDialog.svelte';
import DatabaseDialog from './clusters/DatabaseDialog.svelte';
import ExportClusterDialog from './clusters/ExportClusterDialog.svelte';
import RemoveClusterDialog from './clusters/RemoveClusterDialog.svelte';
import ResetClusterDialog from './clusters/ResetClusterDialog.svelte';
import SecureClusterDialog from './clusters/SecureClusterDialog.svelte';
import StopClusterDialog from './clusters/StopClusterDialog.svelte';
import type { OpenDialog } from './open-dialog.ts';
import CommandPalette from './palette/CommandPalette.svelte';
import ShortcutSheet from './ShortcutSheet.svelte';
import AboutDialog from './settings/AboutDialog.svelte';
import DiagnosticsDialog from './settings/DiagnosticsDialog.svelte';
import SettingsDialog from './settings/SettingsDialog.svelte';
import OpenSnapshotDialog from './snapshots/OpenSnapshotDialog.svelte';

const { app }: { app: AppState } = $props();

const used = new SvelteSet<OpenDialog>();
$effect(() => void used.add(app.dialog));
const isUsed = (dialog: OpenDialog): boolean => app.dialog === dialog || used.has(dialog);
</script>

{#if isUsed('palette')}<CommandPalette {app} />{/if}
{#if isUsed('shortcuts')}<ShortcutSheet {app} />{/if}
{#if isUsed('settings')}<SettingsDialog {app} />{/if}
{#if isUsed('about')}<AboutDialog {app} />{/if}
{#if isUsed('snapshot')}<OpenSnapshotDialog {app} />{/if}
{#if isUsed('diagnostics')}<DiagnosticsDialog {app} />{/if}
{#if app.dialogCluster !== null}
  {@const cluster = app.dialogCluster}
  {#if isUsed('remove')}<RemoveClusterDialog {app} {cluster} />{/if}
  {#if isUsed('allowWriting')}<AllowWritingDialog {app} {cluster} />{/if}
  {#if isUsed('look')}<ClusterAppearanceDialog {app} cluster={ownSettings(cluster)} />{/if}
  {#if isUsed('export')}<ExportClusterDialog {app} {cluster} />{/if}
  <!-- It reacts to the other dialog, which leads to it. -->
  {#if isUsed('connect') || isUsed('clientHost')}<ConnectionDialog {app} {cluster} />{/if}
  {#if can(cluster, 'processes')}
    {#if isUsed('stop')}<StopClusterDialog {app} {cluster} />{/if}
    {#if isUsed('clone')}<CloneClusterDialog {app} {cluster} />{/if}
    {#if isUsed('clientHost')}<ClientHostDialog {app} {cluster} />{/if}
    {#if isUsed('clusterSettings')}<ClusterSettingsDialog {app} {cluster} />{/if}
    {#if isUsed('reset')}<ResetClusterDialog {app} {cluster} />{/if}
    {#if isUsed('database')}<DatabaseDialog {app} {cluster} />{/if}
    {#if isUsed('secure')}<SecureClusterDialog {app} {cluster} />{/if}
  {/if}
{/if}
