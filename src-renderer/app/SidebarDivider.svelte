<!-- Resizes the sidebar. The width is stored in the workspace. -->
<script lang="ts">
import { innerWidth } from 'svelte/reactivity/window';
import Divider from '#components/Divider.svelte';
import type { AppState } from './app-state.svelte.ts';

const { app }: { app: AppState } = $props();

const ENTRY = 'raftdeck.sidebar-width';
const MIN_PX = 160;
const USUAL_PX = 200;
const MAX_PX = 360;
const STEP_PX = 20;
/** Up to this width of the window, the sidebar shows only icons. */
const NARROW_WINDOW_PX = 800;

const clamp = (px: number): number => Math.round(Math.max(MIN_PX, Math.min(MAX_PX, px)));

const widthPx = $derived(
  clamp((app.workspace.isLoaded && Number(app.workspace.shared.getItem(ENTRY))) || USUAL_PX),
);
const windowPx = $derived(innerWidth.current ?? 0);
const isResizable = $derived(windowPx > NARROW_WINDOW_PX);

$effect(() => {
  if (!isResizable) return;
  const { style } = document.documentElement;
  style.setProperty('--w-sidebar', `${widthPx}px`);
  return () => style.removeProperty('--w-sidebar');
});
</script>

{#if isResizable}
  <Divider
    share={widthPx / windowPx}
    usual={USUAL_PX / windowPx}
    min={MIN_PX / windowPx}
    max={MAX_PX / windowPx}
    step={STEP_PX / windowPx}
    label={app.i18n.t('app.sidebarWidth')}
    testid="sidebar-divider"
    onchange={(share) => app.workspace.shared.setItem(ENTRY, String(clamp(share * windowPx)))}
  />
{/if}
