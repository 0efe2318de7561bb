<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { NewVersion } from '#contract/app/app.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { aboutAppMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(aboutAppMessages);

let found = $state.raw<NewVersion | null>(null);
const isWanted = $derived(app.settings.current.tellNewVersion && app.info?.releases != null);

$effect(() => {
  if (!isWanted) return;
  // Errors are ignored, because the machine may be offline.
  const asked = app.client.call('app.newVersion', {}).catch(() => ({ found: null }));
  void asked.then((answer) => {
    found = answer.found;
  });
});
</script>

{#if isWanted && found !== null}
  {@const text = w('newVersion', { version: found.version })}
  <a class="sidebar-item" href={found.url} target="_blank" rel="noreferrer" title={text} aria-label={text} data-testid="new-version">
    <Icon name="download" size={16} /><span class="ell wide-only">{text}</span>
  </a>
{/if}
