<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import KubernetesWriteWarning from '#components/kubernetes/KubernetesWriteWarning.svelte';
import Notice from '#components/Notice.svelte';
import { useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { keysMessages } from '../../messages.ts';
import CodeEditor from '../code-editor/CodeEditor.svelte';
import type { EditorMemory } from '../code-editor/code-editor.ts';
import type { TypeAhead } from '../code-editor/type-ahead.svelte.ts';
import { kindLabel } from '../kind-label.ts';
import { keyDetailMessages } from '../messages.ts';
import { TextIssue } from '../text-issue.svelte.ts';
import type { Draft, DraftLineEnding } from './draft.svelte.ts';

interface Props {
  draft: Draft;
  /** The editor takes the focus only if this is waiting. A revisited draft leaves the focus in the list. */
  typeAhead?: TypeAhead | undefined;
  viewerMemory?: EditorMemory | undefined;
  wrap: boolean;
  onback: () => void;
}

const { draft, typeAhead, viewerMemory, wrap, onback }: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

let editor: CodeEditor | undefined = $state();

const checked = new TextIssue(() => ({ language: draft.checkedAs, text: draft.text }));
const issue = $derived(checked.found);
const language = $derived(kindLabel(w, draft.checkedAs));
const { bytes, conflict } = $derived(draft);
const problem = $derived.by(() => {
  if (bytes.ok) return null;
  const { problem: found } = bytes;
  if (found.kind === 'hexOdd') return viewMessages('hexOdd', { line: found.line });
  if (found.kind === 'hexDigit') return viewMessages('hexDigit', { found: found.found });
  if (found.kind === 'base64') return w('base64Invalid');
  return viewMessages('tooLarge', { size: found.bytes, max: found.maxBytes });
});
const hint = $derived.by(() => {
  if (draft.note === 'formatRefused') return w('formatRefused');
  // Mixed line endings and other encodings have their own explanations.
  const isExplained = draft.hasMixedLines || draft.hasOtherEncoding;
  if (draft.note === 'cannotShow' && !isExplained) return viewMessages('cannotShow');
  if (draft.hasSecrets) return w('secretNotKept');
  if (draft.isTooLargeToStore) return w('notKept');
  return null;
});

const group = () => viewMessages('title');
useShortcuts(group, () => [
  {
    // CodeMirror handles this shortcut. It is registered only so that the shortcut list shows it.
    keys: 'shift+alt+m',
    label: () => w('tabLeaves'),
    run: () => {},
  },
  {
    keys: 'shift+alt+f',
    label: () => w('format'),
    inFields: true,
    when: () => draft.mode === 'json',
    run: () => draft.reformat(),
  },
]);

function editAsText(ending: DraftLineEnding): void {
  draft.editAsText(ending);
  editor?.focus();
}
</script>

<p class="sr-only" data-testid="draft-keys">{w('editorKeys', { keys: app.shortcuts.display('shift+alt+m') })}</p>
<CodeEditor
  bind:this={editor}
  text={draft.text}
  language={draft.language}
  notation={draft.mode === 'hex' || draft.mode === 'base64' ? draft.mode : 'text'}
  label={viewMessages('valueInput')}
  testid="draft-input"
  {wrap}
  baseline={draft.baseText}
  {issue}
  memory={draft.hasSecrets ? undefined : draft.editorMemory}
  {viewerMemory}
  {typeAhead}
  autoselect={!draft.isChanged && draft.mode === 'text' && !draft.text.includes('\n')}
  onedit={(text) => draft.type(text)}
  onescape={onback}
/>
{#if hint !== null}
  <p class="under sm dim" role="status" data-testid="draft-hint">{hint}</p>
{/if}
{#if draft.hasOtherEncoding}
  <p class="under sm dim" role="status" data-testid="draft-encoding">{viewMessages('otherEncoding')}</p>
{/if}
{#if draft.hasMixedLines}
  <div class="under mixed sm dim hstack" data-testid="draft-mixed">
    <p role="status">{viewMessages('mixedLines')}</p>
    {#each ['lf', 'crlf'] as const as ending (ending)}
      <Button size="sm" testid="draft-text-{ending}" onclick={() => editAsText(ending)}>
        {w('editWithEnding', { ending: ending.toUpperCase() })}
      </Button>
    {/each}
  </div>
{/if}
{#if draft.changesLineEndings}
  <p class="under sm t-warn" role="status" data-testid="draft-endings">
    {w('endingsUnified', { ending: draft.lineEnding.toUpperCase() })}
  </p>
{/if}
{#if problem !== null}
  <p class="under sm t-danger" role="alert" data-testid="draft-problem">{problem}</p>
{:else if draft.save.kind === 'invalid'}
  <Notice tone="danger" testid="draft-invalid">{errorText(draft.save.error)}</Notice>
{:else if issue !== null}
  <Notice tone="warn" testid="draft-issue">
    {draft.message === null
      ? w('issueLine', { language, line: issue.line, message: issue.message })
      : w('messageIssue', { line: issue.line, message: issue.message })}
  </Notice>
{/if}
<!-- Below the editor, it appears without moving the text. -->
{#if conflict !== null}
  <Notice tone="warn" testid="draft-newer">
    {conflict.theirs === null ? w('conflictGone') : w('conflictChanged', { revision: conflict.theirs.modRevision })}
    {#snippet action()}
      <Button size="sm" testid="draft-merge" onclick={() => draft.startMerge()}>
        {w(conflict?.theirs === null ? 'resolve' : 'merge')}
      </Button>
    {/snippet}
  </Notice>
{/if}
<KubernetesWriteWarning places={[{ key: draft.key, isPrefix: false }]} />

<style>
  .under {
    flex: none;
    max-height: 76px;
    overflow: auto;
    padding: var(--s-1) var(--gutter);
    border-top: 1px solid var(--line-1);
    overflow-wrap: anywhere;
  }
  .mixed {
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-2);
    max-height: none;
  }
</style>
