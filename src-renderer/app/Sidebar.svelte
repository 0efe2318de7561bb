<script lang="ts">
import Icon from '#components/Icon.svelte';
import { useT } from '#lib/context.ts';
import type { AppState } from './app-state.svelte.ts';
import ClusterList from './clusters/ClusterList.svelte';
import SectionNav from './SectionNav.svelte';
import NewVersion from './settings/NewVersion.svelte';

const { app }: { app: AppState } = $props();
const t = useT();
</script>

<div class="sidebar flex-column">
  <ClusterList {app} />
  <nav class="nav flex-column" aria-label={t('app.sections')}>
    {#snippet temporary()}<ClusterList {app} temporary />{/snippet}
    {#if app.cluster !== null}<SectionNav {app} cluster={app.cluster} {temporary} />{:else}{@render temporary()}{/if}
    <button
      type="button"
      class="sidebar-item"
      title={t('app.settings')}
      aria-label={t('app.settings')}
      aria-haspopup="dialog"
      aria-expanded={app.dialog === 'settings'}
      data-testid="open-settings"
      onclick={() => {
        app.dialog = app.dialog === 'settings' ? null : 'settings';
      }}
    ><Icon name="settings" size={16} /><span class="wide-only">{t('app.settings')}</span></button>
    <NewVersion {app} />
  </nav>
</div>

<style>
  .sidebar {
    grid-area: sidebar;
    min-height: 0;
    overflow: hidden auto;
    background: var(--bg-1);
    border-right: 1px solid var(--line-1);
  }
  .nav {
    flex: 1 0 auto;
    justify-content: flex-end;
    padding: var(--s-1) var(--s-2) var(--s-2);
  }
  .sidebar :global(.sidebar-item) {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    width: 100%;
    height: 28px;
    padding: 0 var(--s-2);
    border-radius: var(--r-2);
    color: var(--fg-2);
    text-align: left;
    outline-offset: -2px;
    cursor: default;
  }
  .sidebar :global(.sidebar-item svg) {
    flex: none;
  }
  .sidebar :global(.sidebar-item:hover) {
    background: var(--bg-2);
    text-decoration: none;
  }
  .sidebar :global(.sidebar-item[aria-current]) {
    background: var(--bg-3);
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
  .sidebar :global(a.sidebar-item[aria-current]) {
    background: var(--accent-soft);
  }
  @media (max-width: 800px) {
    .sidebar :global(.wide-only) {
      display: none;
    }
  }
</style>
