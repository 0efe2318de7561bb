<script lang="ts">
import { writeErrorText } from '#api/client.ts';
import { type FailedWrite, reportFailedWrites } from '#api/failure.svelte.ts';
import { writeActions } from '#api/write-actions.ts';
import { displayShort, displayText } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { isTyping } from '#lib/keyboard.ts';
import Button from '../controls/Button.svelte';
import IconButton from '../controls/IconButton.svelte';
import Icon from '../Icon.svelte';
import { writeMessages } from './write-messages.ts';

const MAX_SUBJECT_CHARS = 80;
const UNDO_KEYS = 'mod+z';
const TONES = { done: 't-ok', failed: 't-danger', notice: 't-warn' } as const;

const app = useApp();
const { toasts, clusters, shortcuts } = app;
const w = useMessages(writeMessages);
const actionName = useMessages(writeActions);
const t = useT();
const toast = $derived(toasts.current);
const hasShortcut = $derived(app.cluster !== null && toast?.action?.undoesIn === app.cluster.id);

/** Names the action, its subject and its cluster. */
function describe({ action, subject, clusterId }: FailedWrite['write']): string {
  let text = actionName(action);
  if (subject !== undefined) {
    const name =
      typeof subject === 'string' ? displayText(subject) : displayShort(subject, MAX_SUBJECT_CHARS);
    text = w('actionWithSubject', { action: text, subject: name });
  }
  const cluster = clusterId === null ? null : clusters.byId(clusterId);
  return cluster === null
    ? text
    : w('actionInCluster', { action: text, cluster: displayText(cluster.name) });
}

function runAction(): void {
  const { current } = toasts;
  if (current === null) return;
  toasts.close(current.id);
  current.action?.run();
}

$effect(() =>
  shortcuts.register({
    keys: UNDO_KEYS,
    label: () => t('shortcuts.undo'),
    group: () => t('shortcuts.groupApp'),
    inFields: false,
    when: () => hasShortcut && !isTyping(),
    run: runAction,
  }),
);
$effect(() =>
  reportFailedWrites(({ write, error }) => {
    const headline = w(error.outcome ?? 'notApplied', { action: describe(write) });
    toasts.failed(joinSentences(headline, writeErrorText(error)), write.offer?.(error));
  }),
);
</script>

<div class="host" aria-live="polite" role="status">
  {#if toast}
    {#key toast.id}
      <div class="toast" data-testid="toast" data-toast-id={toast.id} data-kind={toast.kind}>
        <span class={TONES[toast.kind]}>
          <Icon name={toast.kind === 'done' ? 'check' : 'alert'} size={14} />
        </span>
        <span class="text">{toast.text}{#if toast.action?.warning}<span class="warning t-warn">{toast.action.warning}</span>{/if}</span>
        {#if toast.action}
          {@const { label } = toast.action}
          <Button variant="quiet" size="sm" {label} kbd={hasShortcut ? shortcuts.display(UNDO_KEYS) : undefined} onclick={runAction}>{label}</Button>
        {/if}
        <IconButton icon="close" size="sm" label={t('common.close')} onclick={() => toasts.close(toast.id)} />
      </div>
    {/key}
  {/if}
</div>

<style>
  .host {
    position: absolute;
    left: var(--gutter);
    /* Leaves space for a view's footer bar. */
    bottom: calc(var(--h-bar) + var(--s-3));
    z-index: 10;
    max-width: min(560px, calc(100% - 2 * var(--gutter)));
  }
  .toast {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-height: 36px;
    padding: var(--s-1) 6px var(--s-1) var(--s-3);
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
    background: var(--bg-0);
    box-shadow: var(--shadow-pop);
    font-size: var(--text-sm);
    line-height: 18px;
    animation: arrive var(--t-base) var(--ease);
  }
  .text {
    min-width: 0;
    padding-block: var(--s-1);
    overflow-wrap: anywhere;
  }
  .warning {
    display: block;
  }
  @keyframes arrive {
    from {
      opacity: 0;
    }
  }
</style>
