<script lang="ts">
import type { Reach } from '../../../src-main/contract/clusters/summary.ts';
import ActionCode from '../../components/ActionCode.svelte';
import Button from '../../components/Button.svelte';
import CopyButton from '../../components/CopyButton.svelte';
import DiffView from '../../components/DiffView.svelte';
import Drawer from '../../components/Drawer.svelte';
import ExactText from '../../components/ExactText.svelte';
import { displayBytes, plainText } from '../../lib/bytes.ts';
import { toEtcdctl } from '../../lib/code/etcdctl.ts';
import { toTypeScript } from '../../lib/code/typescript.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatBytes, formatClockMs, formatInteger } from '../../lib/format.ts';
import { compareLines, countChanged, diffRows, splitLines } from '../../lib/line-diff.ts';
import type { LogEvent } from './event-log.ts';
import { detailText, MAX_DETAIL_BYTES } from './event-text.ts';
import { watchMessages } from './messages.ts';

interface Props {
  event: LogEvent;
  reach: Reach;
  onclose: () => void;
}

const { event, reach, onclose }: Props = $props();
const app = useApp();
const w = useMessages(watchMessages);

const key = $derived(displayBytes(event.key));
const isPut = $derived(event.type === 'put');
const now = $derived(event.value === null ? null : detailText(event.value));
const before = $derived(event.prevValue === null ? null : detailText(event.prevValue));
const diff = $derived(
  now?.text == null || before?.text == null ? null : compare(before.text, now.text),
);

function compare(was: string, is: string) {
  const a = splitLines(was);
  const b = splitLines(is);
  const { hunks, gaveUp } = compareLines(a, b);
  return { ...countChanged(hunks), gaveUp, rows: diffRows(a, b, hunks) };
}

const isCut = $derived((now?.isCut ?? false) || (before?.isCut ?? false));
const size = (value: Uint8Array | null) => formatBytes(value?.length ?? 0);
const read = $derived({
  kind: 'get' as const,
  key: event.key,
  revision: isPut ? event.modRevision : event.modRevision - 1,
});
</script>

<Drawer label={w('detailLabel')} width="100%" testid="watch-detail" {onclose}>
  {#snippet header()}
    <span class={isPut ? 'put' : 'del'}>{isPut ? w('put') : w('del')}</span>
    <span class="mono ell" title={key}><ExactText shown={key} /></span>
    <CopyButton text={plainText(event.key)} label={w('copyKey')} />
  {/snippet}
  <dl class="strip">
    <div><dt>{w('modRev')}</dt><dd>{formatInteger(event.modRevision)}</dd></div>
    {#if isPut}
      <div><dt>{w('createRev')}</dt><dd>{formatInteger(event.createRevision)}</dd></div>
      <div><dt>{w('version')}</dt><dd>{formatInteger(event.version)}</dd></div>
      <div><dt>{w('size')}</dt><dd>{size(event.value)}</dd></div>
    {/if}
    <div><dt>{w('received')}</dt><dd>{formatClockMs(event.receivedAtMs)}</dd></div>
    {#if event.lease !== null}
      <div><dt>{w('lease')}</dt><dd class="mono">{event.lease}</dd></div>
    {/if}
  </dl>
  <section>
    <div class="section-head">
      <h2>{diff === null ? (isPut ? w('value') : w('previous')) : w('changes')}</h2>
      <span class="note">
        {#if diff !== null && (diff.added > 0 || diff.removed > 0)}
          {w('changeCount', { added: diff.added, removed: diff.removed })}
        {/if}
      </span>
    </div>
    {#if diff !== null && diff.added === 0 && diff.removed === 0}
      <p class="sm dim">{w('changeNone')}</p>
    {:else if diff?.gaveUp}
      <p class="sm dim">{w('changeCoarse')}</p>
    {:else if isPut && before === null}
      <p class="sm dim">{w('noPrevious')}</p>
    {:else if isPut && diff === null && event.prevValue !== null}
      <p class="sm dim">
        {w('binaryChange', { was: size(event.prevValue), now: size(event.value) })}
      </p>
    {:else if !isPut}
      <p class="sm dim">{w('wasDeleted')}</p>
    {/if}
    {#if isCut}<p class="sm t-warn">{w('cut', { size: formatBytes(MAX_DETAIL_BYTES) })}</p>{/if}
  </section>
  {#if diff !== null && (diff.added > 0 || diff.removed > 0)}
    <DiffView rows={diff.rows} label={w('changes')} isInline testid="watch-diff" />
  {/if}
  {#if diff === null || diff.added + diff.removed === 0}
    {@const shown = isPut ? now : before}
    {#if shown?.text != null && shown.text !== ''}
      <pre class="mono" data-testid="watch-value"><ExactText lines={shown.text} /></pre>
    {/if}
  {/if}
  {#snippet footer()}
    <div class="foot">
      <ActionCode
        etcdctl={toEtcdctl(read, reach)}
        typescript={toTypeScript(read, reach)}
      />
      <Button size="sm" onclick={() => app.navigate('keys', { prefix: key, key })}>
        {w('openKey')}
      </Button>
    </div>
  {/snippet}
</Drawer>

<style>
  .put,
  .del {
    flex: none;
    font-size: var(--text-xs);
    font-weight: var(--weight-strong);
  }
  .put {
    color: var(--put);
  }
  .del {
    color: var(--delete);
  }
  .strip {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-5);
    padding: 0 var(--gutter) var(--s-3);
    font-size: var(--text-sm);
  }
  dt {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  section {
    padding: 0 var(--gutter) var(--s-2);
  }
  .section-head {
    margin-bottom: 2px;
  }
  pre {
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
    line-height: 19px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .foot {
    display: grid;
    justify-items: start;
    gap: var(--s-2);
  }
  .foot > :global(.action-code) {
    width: 100%;
  }
</style>
