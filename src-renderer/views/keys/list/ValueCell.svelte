<script lang="ts">
import PreviewText from '#components/values/PreviewText.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { useApp } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { excerptOf } from '../search/query.ts';
import { draftPreview } from './draft-preview.ts';
import LoadPreviews from './LoadPreviews.svelte';

interface Props {
  model: KeysModel;
  /** The newest known version of the row. */
  row: KeyRow;
  /** Where the search found its text in the value. */
  found?: TextMatch | null;
}

/** The start of a value, its unsaved change or the match of a search, in the list and in the tree. */
const { model, row, found = null }: Props = $props();
const app = useApp();
const { browser, previews } = $derived(model);

const stored = $derived.by(() => {
  const preview = previews.of(row)?.preview ?? null;
  return preview !== null && found?.isMasked
    ? { ...preview, kind: 'masked' as const, text: '' }
    : preview;
});
const unsaved = $derived.by(() => {
  const draft = browser.past === null ? browser.editor.of(row.key) : null;
  if (draft === null || draft.change !== 'edit' || !draft.bytes.ok) return null;
  // Only the stored preview can tell whether a decoded message must be masked.
  if (stored === null) return null;
  return draftPreview(row.key, draft.baseValue, draft.bytes.bytes, stored);
});
const preview = $derived(unsaved?.preview ?? stored);
const excerpt = $derived(unsaved === null ? found : unsaved.change);
</script>

<span
  role="gridcell"
  class="mono ell faint"
  class:previous={stored !== null && unsaved === null && !previews.isCurrent(row)}
  class:unsaved={unsaved !== null}
  data-testid="key-row-value"
>
  {#if excerpt !== null && !app.hidesValues && preview !== null && preview.kind !== 'masked'}
    {@const { before, match, after } = excerptOf(excerpt)}
    <span class="excerpt flex"
      ><span class="ell before"><bdi dir="ltr">{before}</bdi></span><mark class="ell">{match}</mark><span
        class="ell after">{after}</span
      ></span
    >
  {:else if preview !== null}<PreviewText {preview} />
  {:else if previews.isSkipped(row)}<LoadPreviews {previews} />{/if}
</span>

<style>
  /* The previous value stays until the new one has been read, but not for long. */
  .previous {
    visibility: hidden;
    transition: visibility 0s 2s;
  }
  .excerpt > * {
    white-space: pre;
  }
  /* The context gives way, first after the match and then before it. */
  .after {
    flex: 1 1 0;
  }
  .before {
    direction: rtl;
  }
  /* A final space would otherwise move to the start of the line. */
  .before bdi::after {
    content: '\200e';
  }
  mark {
    flex: none;
    max-width: 100%;
    border-radius: 2px;
    background: var(--warn-soft);
    color: var(--fg-1);
  }
  .unsaved mark {
    background: none;
    color: var(--accent);
  }
</style>
