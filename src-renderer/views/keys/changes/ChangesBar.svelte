<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { displayShort } from '#lib/bytes.ts';
import { registerAll, useApp, useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keyChangesMessages } from './messages.ts';

const { model, onback }: { model: KeysModel; onback: () => void } = $props();
const app = useApp();
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);

const MAX_NAMED_KEYS = 10;
const { editor, opened, past } = $derived(model.browser);
const { changed } = $derived(editor);
const names = $derived(changed.slice(0, MAX_NAMED_KEYS).map(({ key }) => displayShort(key, 60)));
const isUnknown = $derived(changed.some(({ mayBeSaved }) => mayBeSaved));
/** A single edit has its own Save button while it is shown. */
const isOnlyOpenEdit = $derived.by(() => {
  const isShown = model.place === 'list' && past === null && model.tabs.compared === null;
  const isEdited = opened.key !== null && editor.changeOf(opened.key) === 'edit';
  return changed.length === 1 && isShown && isEdited;
});

const review = {
  id: 'keys.saveAll',
  keys: 'mod+shift+s',
  label: () => w('review'),
  group: () => viewMessages('title'),
  run: () => model.reviewChanges(),
};
$effect(() => registerAll(app.shortcuts, [review]));
$effect(() => app.offer(() => (changed.length > 0 ? [review] : [])));

function discardAll(): void {
  const records = changed.map((draft) => draft.record());
  const run = editor.restore.bind(editor, records);
  editor.drafts = [];
  const message = records.some(({ mayBeSaved }) => mayBeSaved) ? 'discardedUnknown' : 'discarded';
  app.toasts.done(w(message, { n: records.length }), { label: w('restoreDiscarded'), run });
  onback();
}
</script>

{#if isUnknown || (changed.length > 0 && !isOnlyOpenEdit)}
  <div class="foot-bar" data-testid="changes-bar">
    <span class="med" role="status">{w('unsaved', { n: changed.length })}</span>
    {#if isUnknown}<span class="t-warn">{w('mayBeSaved')}</span>{/if}
    <span class="mono faint grow ell">{names.join(', ')}</span>
    <Button variant="quiet" testid="changes-discard" onclick={discardAll}>{w('discardAll')}</Button>
    <Button variant="primary" kbd={app.shortcuts.display(review.keys)} testid="changes-review" onclick={review.run}>
      {w('review')}
    </Button>
  </div>
{/if}
