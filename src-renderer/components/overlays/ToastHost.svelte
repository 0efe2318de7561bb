<!--
  The bar below every view, which shows the current toast and takes no space without one. It shortens the view, so it
  covers nothing. A pane that divides its height adds `--h-open-toast` back, so that its rows stay in place.
-->
<script lang="ts">
import { writeErrorText } from '#api/client.ts';
import { type FailedWrite, reportFailedWrites } from '#api/failure.svelte.ts';
import { writeActions } from '#api/write-actions.ts';
import { displayShort, displayText } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { isTyping } from '#lib/keyboard.ts';
import { MAX_KEY_CHARS, type Toast } from '#lib/toasts.svelte.ts';
import Button from '../controls/Button.svelte';
import IconButton from '../controls/IconButton.svelte';
import Icon from '../Icon.svelte';
import { writeMessages } from './write-messages.ts';

const UNDO_KEYS = 'mod+z';
const TONES = { done: 't-ok', failed: 't-danger', notice: 't-warn' } as const;

const app = useApp();
const { toasts, clusters, shortcuts } = app;
const w = useMessages(writeMessages);
const actionName = useMessages(writeActions);
const t = useT();
const toast = $derived(toasts.current);
const hasShortcut = $derived(app.cluster !== null && toast?.action?.undoesIn === app.cluster.id);

/** The toast whose whole text the user has opened. */
let expandedId = $state<number | null>(null);
let textHeight = $state(0);
let boxHeight = $state(0);

function nameOrigin({ cluster, key }: NonNullable<Toast['about']>): string {
  return key === undefined ? w('aboutCluster', { cluster }) : w('aboutKey', { cluster, key });
}

/** Names the action, its subject and its cluster. */
function describe({ action, subject, clusterId }: FailedWrite['write']): string {
  let text = actionName(action);
  if (subject !== undefined) {
    const name =
      typeof subject === 'string' ? displayText(subject) : displayShort(subject, MAX_KEY_CHARS);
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
    const text = joinSentences(headline, writeErrorText(error));
    toasts.failed(text, write.offer?.(error), { clusterId: null });
  }),
);
</script>

<div class="host flex-none" aria-live="polite" role="status">
  {#if toast}
    {@const isExpanded = expandedId === toast.id}
    {#key toast.id}
      <div class="toast hstack" data-testid="toast" data-toast-id={toast.id} data-kind={toast.kind}>
        <span class={['mark hstack', TONES[toast.kind]]}>
          <Icon name={toast.kind === 'done' ? 'check' : 'alert'} size={14} />
        </span>
        <div class="text" class:cut={!isExpanded} bind:clientHeight={boxHeight}>
          <p bind:clientHeight={textHeight}>
            {#if toast.about}<b class="med">{nameOrigin(toast.about)}</b> {toast.text}{:else}{toast.text}{/if}
          </p>
        </div>
        {#if toast.action?.warning}<p class="warning t-warn med">{toast.action.warning}</p>{/if}
        <div class="acts hstack">
          {#if isExpanded || textHeight > boxHeight}
            <IconButton
              icon={isExpanded ? 'down' : 'up'}
              size="sm"
              label={w('showAll')}
              expanded={isExpanded}
              onclick={() => (expandedId = isExpanded ? null : toast.id)}
            />
          {/if}
          {#if toast.action}
            {@const { label } = toast.action}
            <Button size="sm" {label} kbd={hasShortcut ? shortcuts.display(UNDO_KEYS) : undefined} onclick={runAction}>{label}</Button>
          {/if}
          <IconButton icon="close" size="sm" label={t('common.close')} onclick={() => toasts.close(toast.id)} />
        </div>
      </div>
    {/key}
  {/if}
</div>

<style>
  .toast {
    min-height: var(--h-toast);
    box-shadow: inset 0 1px var(--line-1);
    padding: 0 var(--s-2) 0 var(--gutter);
    background: var(--ok-soft);
    font-size: var(--text-sm);
    line-height: 1rem;
    animation: arrive var(--t-base) var(--ease);
  }
  .toast[data-kind='failed'] {
    background: var(--danger-soft);
  }
  .toast[data-kind='notice'] {
    background: var(--warn-soft);
  }
  .mark,
  .acts {
    flex: none;
    gap: var(--s-1);
    height: var(--h-toast);
  }
  /* The buttons stay in place when the text expands. */
  .acts {
    align-self: flex-end;
  }
  /* It is never cut, because it must be read before its button is pressed. */
  .warning {
    flex: none;
    max-width: min(14em, 35%);
  }
  .text {
    min-width: 0;
    max-height: 40vh;
    overflow: auto;
    overflow-wrap: anywhere;
  }
  .text:not(.cut) {
    margin-block: var(--s-2);
  }
  .cut {
    max-height: 2lh;
    overflow: hidden;
  }
  @keyframes arrive {
    from {
      opacity: 0;
    }
  }
</style>
