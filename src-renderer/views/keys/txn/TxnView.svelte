<script lang="ts">
import { onMount, tick } from 'svelte';
import type { ClusterAccess } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import KubernetesWriteWarning from '#components/kubernetes/KubernetesWriteWarning.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClockMs } from '#lib/format.ts';
import { commandChoice } from '../detail/command-choice.ts';
import CompareRows from './CompareRows.svelte';
import { keysTxnMessages } from './messages.ts';
import OpRows from './OpRows.svelte';
import TxnResult from './TxnResult.svelte';
import { type Branch, type Kind, TxnDraft } from './txn-draft.svelte.ts';
import type { RecentTxns } from './txn-recent.svelte.ts';
import { TxnRun } from './txn-run.svelte.ts';

interface Props extends ClusterAccess {
  recent: RecentTxns;
  draft: TxnDraft;
  clientSettings: ClientSettings;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  onclose: () => void;
}

const { client, clusterId, recent, draft, clientSettings, refusal, onclose }: Props = $props();
const w = useMessages(keysTxnMessages);
const { toasts } = useApp();
// svelte-ignore state_referenced_locally (these props never change)
const run = new TxnRun(client, clusterId, recent);
let tried = $state(false);
let form: HTMLFormElement | undefined = $state();

const branches: readonly Branch[] = ['success', 'failure'];
const kinds: readonly { kind: Kind; label: 'addPut' | 'addGet' | 'addDelete' }[] = [
  { kind: 'put', label: 'addPut' },
  { kind: 'get', label: 'addGet' },
  { kind: 'delete', label: 'addDelete' },
];

onMount(() => (form?.querySelector('input') ?? form?.querySelector('button'))?.focus());

/** Adds a row at the end of the button's section and focuses it. */
function add({ currentTarget: button }: MouseEvent, make: () => void): void {
  const section = button instanceof Element ? button.closest('section') : null;
  make();
  void tick().then(() => {
    section?.querySelector<HTMLElement>('[data-testid^="txn-"]:last-child input')?.focus();
  });
}

function submit(event: SubmitEvent): void {
  event.preventDefault();
  tried = true;
  if (refusal !== null) return;
  toasts.closeDone();
  void run.run(draft);
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  form?.requestSubmit();
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (key events bubble up from the fields) -->
<div class="split beside fill-height" role="group" aria-label={w('title')} {onkeydown} data-testid="txn-view">
  <form class="flex-column" bind:this={form} onsubmit={submit}>
    <div class="rows fill-scroll">
      <section class="border-bottom inset-3">
        <div class="section-head">
          <h2>{w('compare')}</h2>
          <div class="acts">
            <Button size="sm" icon="plus" testid="txn-add-compare" onclick={(event) => add(event, () => draft.addCompare())}>{w('addCompare')}</Button>
          </div>
        </div>
        <CompareRows {draft} {tried} />
      </section>
      {#each branches as branch (branch)}
        <section class="border-bottom inset-3">
          <div class="section-head">
            <h2>{w(branch)}</h2>
            <div class="acts">
              {#each kinds as { kind, label } (kind)}
                <Button size="sm" icon="plus" testid="txn-add-{branch}-{kind}" onclick={(event) => add(event, () => draft.addOperation(branch, kind))}>{w(label)}</Button>
              {/each}
            </div>
          </div>
          <OpRows {draft} {branch} {tried} />
        </section>
      {/each}
    </div>
    <KubernetesWriteWarning
      places={[...draft.success, ...draft.failure]
        .filter(({ kind }) => kind !== 'get')
        .map(({ kind, key, isPrefix }) => ({ key: typedBytes(key), isPrefix: isPrefix && kind === 'delete' }))}
    />
    <footer class="hstack border-top inset-2">
      <Button variant="quiet" testid="txn-close" kbd="Esc" onclick={onclose}>{w('close')}</Button>
      <span class="gap"></span>
      {#if draft.transaction !== null}
        <CommandButton choices={[commandChoice(w('run'), draft.transaction, clientSettings)]} testid="txn-code" />
      {/if}
      <Button disabled={draft.isEmpty} testid="txn-clear" onclick={() => draft.clear()}>{w('clear')}</Button>
      <Button
        variant="primary"
        type="submit"
        kbd="Ctrl Enter"
        busy={run.call.isRunning}
        busyLabel={w('running')}
        disabled={draft.isEmpty || refusal !== null}
        title={refusal ?? ''}
        testid="txn-run"
      >{w('run')}</Button>
    </footer>
  </form>
  <div class="side">
    <TxnResult {run} {client} {clusterId} />
    {#if recent.list.length > 0}
      <section class="border-bottom inset-3">
        <div class="section-head"><h2>{w('recent')}</h2></div>
        <ul data-testid="txn-recent">
          {#each recent.list as one, index (index)}
            <li>
              <button type="button" class="row-button" onclick={() => draft.load(one.text)}>
                <span class="faint tabular">{formatClockMs(one.atMs).slice(0, 8)}</span>
                <span class="ell">{w('summary', {
                  compare: one.text.compare.length,
                  success: one.text.success.length,
                  failure: one.text.failure.length,
                })}</span>
                <span class="mono ell dim">{one.text.success[0]?.key ?? one.text.compare[0]?.key ?? ''}</span>
                <span class="dim">{one.succeeded ? w('recentThen') : w('recentElse')}</span>
              </button>
            </li>
          {/each}
        </ul>
      </section>
    {/if}
  </div>
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(560px, 2fr) minmax(0, 1fr);
    --upper: 70%;
  }
  form {
    min-height: 0;
    border-right: 1px solid var(--line-1);
  }
  .gap {
    flex: 1;
  }
  .side {
    min-height: 0;
    overflow: auto;
  }
  /* In a narrow window the outcome and the revision wrap onto separate lines. */
  .side :global(.section-head) {
    flex-wrap: wrap;
  }
  li button {
    display: grid;
    grid-template-columns: 64px auto minmax(0, 1fr) auto;
    gap: var(--s-2);
    padding: 4px 0;
    border-top: 1px solid var(--line-1);
  }
</style>
