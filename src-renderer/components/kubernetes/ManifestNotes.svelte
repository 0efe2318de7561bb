<!-- Lists what an export as manifests skipped or changed. Each note unfolds to its objects. -->
<script lang="ts">
import { localize } from '#api/errors.ts';
import { LOSSES, type ManifestNote } from '#contract/kubernetes/manifests.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import { kubernetesMessages } from './kubernetes-messages.ts';

const { notes }: { notes: readonly ManifestNote[] } = $props();
const w = useMessages(kubernetesMessages);

const MAX_SHOWN = 200;
const WARNINGS: readonly ManifestNote['id'][] = [
  ...LOSSES,
  'skippedHistory',
  'uncheckedDeletion',
  'clearSecret',
  'stillTerminating',
  'missingVolume',
  'changedSince',
  'stillUninstalled',
];
/** These notes start unfolded if they are short. */
const UNFOLDED: readonly ManifestNote['id'][] = [
  ...LOSSES.filter((id) => id !== 'skippedSecret'),
  'stillTerminating',
  'changedSince',
  'stillUninstalled',
];

const isWarning = ({ id }: ManifestNote): boolean => WARNINGS.includes(id);
const sorted = $derived(notes.toSorted((a, b) => Number(isWarning(b)) - Number(isWarning(a))));

function textOf({ id }: ManifestNote): string {
  const { text, ref } = kubernetesMessage(id);
  return localize(text, ref);
}
</script>

<ul class="sm" aria-label={w('notes')} data-testid="manifests-notes">
  {#each sorted as note}
    <li class={isWarning(note) ? 't-warn' : 'dim'}>
      <span class="num">{note.count === 0 ? '' : formatInteger(note.count)}</span>
      {#if note.count === 0}
        <span>{textOf(note)}</span>
      {:else}
        <details open={UNFOLDED.includes(note.id) && note.count === note.examples.length}>
          <summary>{textOf(note)}</summary>
          {#each note.objects.slice(0, MAX_SHOWN) as label}<p class="mono">{label}</p>{/each}
          {#if note.count > MAX_SHOWN}<p>{w('more', { n: note.count - MAX_SHOWN })}</p>{/if}
        </details>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 2px var(--s-2);
    max-height: 30vh;
    overflow-y: auto;
    overflow-wrap: anywhere;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
  }
  p {
    padding-left: var(--s-4);
  }
</style>
