<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Select from '#components/controls/Select.svelte';
import { useMessages } from '#lib/context.ts';
import { kindLabel } from '../kind-label.ts';
import { keyDetailMessages } from '../messages.ts';
import type { Draft, DraftMode } from './draft.svelte.ts';

const { draft }: { draft: Draft } = $props();
const w = useMessages(keyDetailMessages);

const MODES: readonly DraftMode[] = ['text', 'json', 'yaml', 'xml', 'hex', 'base64'];
</script>

{#if draft.canBeOneLine}
  <span title={w('oneLineHint')}>
    <Checkbox bind:checked={draft.oneLine} testid="draft-oneline">{w('oneLine')}</Checkbox>
  </span>
{/if}
{#if draft.mode === 'json'}
  <Button
    variant="quiet"
    size="sm"
    title={w('formatShortcut')}
    testid="draft-format"
    onclick={() => draft.reformat()}
  >{w('format')}</Button>
{/if}
{#if draft.message !== null}
  <span class="sm dim ell" data-testid="draft-type">{draft.message.type}</span>
{:else}
  <Select
    bind:value={() => draft.mode, (mode) => draft.setMode(mode)}
    label={w('viewAs')}
    hideLabel
    size="sm"
    isQuiet
    options={MODES.map((mode) => ({ value: mode, label: kindLabel(w, mode) }))}
    testid="draft-mode"
  />
{/if}
