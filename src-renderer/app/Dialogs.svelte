<!-- The dialogs that `app.dialog` names. A form exists only while it is open, and the others keep their state. -->
<script lang="ts">
import { SvelteSet } from 'svelte/reactivity';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import type { AppState } from './app-state.svelte.ts';
import ClusterDialogs from './clusters/ClusterDialogs.svelte';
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
{#if app.dialog === 'snapshot'}<OpenSnapshotDialog {app} />{/if}
{#if app.dialog === 'diagnostics'}<DiagnosticsDialog {app} />{/if}
{#if app.dialogCluster !== null}
  {#key storageIdOf(app.dialogCluster)}<ClusterDialogs {app} cluster={app.dialogCluster} {isUsed} />{/key}
{/if}
