<script lang="ts">
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { actionText } from './guard.svelte.ts';
import { guardMessages } from './guard-messages.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const w = useMessages(guardMessages);

let typed = $state('');
let tried = $state(false);

const prompt = $derived(app.guard.prompt);
const cluster = $derived(prompt === null ? null : app.clusters.byId(prompt.clusterId));
const name = $derived(prompt?.what.sameIdAs ?? cluster?.name ?? '');

// Clears the field for each confirmation.
$effect(() => {
  if (prompt === null) return;
  typed = '';
  tried = false;
});

function submit(event: Event): void {
  event.preventDefault();
  tried = true;
  if (typed.trim() === name) app.guard.resolve(name);
}
</script>

<Dialog
  open={prompt !== null}
  title={w('title', { name: cluster === null ? '' : clusterLabel(cluster, app.i18n) })}
  intro={prompt?.what.sameIdAs === undefined ? w('intro') : w('introSameId', { name })}
  width="440px"
  testid="guard-dialog"
  onclose={() => app.guard.resolve(null)}
>
  {#if prompt !== null}
    <form onsubmit={submit}>
      <p class="xs faint">{w('about')}</p>
      <p class="what" data-testid="guard-what">{actionText(w, prompt.what)}</p>
      <div data-autofocus>
        <TextField
          bind:value={typed}
          label={w('type', { name })}
          error={tried && typed.trim() !== name ? w('wrong') : null}
          testid="guard-name"
        />
      </div>
    </form>
  {/if}
  {#snippet footer()}
    <Button kbd="Esc" onclick={() => app.guard.resolve(null)}>{t('common.cancel')}</Button>
    <Button
      variant="dangerFill"
      disabled={typed.trim() !== name}
      testid="guard-do"
      onclick={submit}>{w('confirm')}</Button>
  {/snippet}
</Dialog>

<style>
  .what {
    margin-bottom: var(--s-4);
    font-weight: var(--weight-medium);
  }
</style>
