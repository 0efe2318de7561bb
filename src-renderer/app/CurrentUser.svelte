<script lang="ts">
// Shows who the app is logged in as, and links to that user's permissions, or offers a required login.

import ExactText from '#components/ExactText.svelte';
import Icon from '#components/Icon.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayText } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from './app-state.svelte.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const access = useAccess();

const isLoggedIn = $derived(cluster.refusedUser === undefined && !cluster.needsLogin);
const name = $derived(isLoggedIn ? access.user?.name : undefined);
const level = $derived.by(() => {
  if (!access.isRestricted) return 'full';
  return access.canWriteSome() ? 'limited' : 'readOnly';
});
</script>

{#if cluster.needsLogin}
  <button class="hstack" type="button" data-testid="title-login" onclick={() => app.logIn(cluster.id)}>
    <Icon name="user" size={14} />{t('login.open')}
  </button>
{:else if name !== undefined}
  <button
    class="hstack"
    type="button"
    title={t(`login.about_${level}`, { name })}
    aria-label={t(`login.about_${level}`, { name })}
    data-testid="current-user"
    onclick={() => app.navigate('users')}
  >
    <Icon name="user" size={14} />
    <span class="ell"><ExactText shown={displayText(name)} /></span>
    {#if level === 'readOnly'}<span class="faint level">{t('login.readOnly')}</span>{/if}
  </button>
{/if}

<style>
  button {
    gap: 5px;
    min-width: 0;
    height: var(--h-control);
    padding: 0 var(--s-2);
    border-radius: var(--r-2);
    color: var(--fg-2);
    font-size: var(--text-sm);
    white-space: nowrap;
  }
  button:hover {
    background: var(--bg-2);
  }
  button :global(svg),
  .level {
    flex: none;
  }
</style>
