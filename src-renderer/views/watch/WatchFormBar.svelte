<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages, useT } from '#lib/context.ts';
import { watchMessages } from './messages.ts';
import type { From, Kinds, WatchForm } from './watch-form.svelte.ts';
import type { Scope } from './watch-target.ts';

interface Props {
  form: WatchForm;
  /** The reason why no watch can be started, if any. */
  refusal: string | null;
  field?: HTMLInputElement | undefined;
  onstart: () => void;
  onclose: () => void;
}

interface Choice {
  value: string;
  label: string;
  options: { value: string; label: string }[];
  /** The width of the drop-down variant. */
  width: string;
  testid: string;
  onchange: (value: string) => void;
}

let { form, refusal, field = $bindable(), onstart, onclose }: Props = $props();
const t = useT();
const w = useMessages(watchMessages);

/** Below this width (200% zoom), drop-downs replace the segmented controls so that the form fits on one line. */
const NARROW_PX = 640;
let widthPx = $state(NARROW_PX);
const isNarrow = $derived(widthPx < NARROW_PX);

const problem = $derived.by(() => {
  if (!form.tried || form.problem === null) return null;
  const texts = {
    keyEmpty: w('keyEmpty'),
    rangeEmpty: w('rangeEmpty'),
    revision: w('revisionBad'),
  };
  return texts[form.problem];
});
const placeholder = $derived(
  {
    prefix: w('keyPlaceholderPrefix'),
    range: w('keyPlaceholderFirst'),
    key: w('keyPlaceholderKey'),
  }[form.scope],
);

function submit(event: SubmitEvent): void {
  event.preventDefault();
  if (refusal === null) onstart();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Escape') return;
  event.preventDefault();
  onclose();
}
</script>

{#snippet choice({ width, ...shown }: Choice)}
  {#if isNarrow}
    <Select {...shown} {width} hideLabel />
  {:else}
    <Segments {...shown} />
  {/if}
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (Esc from any field closes it) -->
<form class="bar form" aria-label={w('formLabel')} bind:clientWidth={widthPx} onsubmit={submit} {onkeydown}>
  {@render choice({
    value: form.scope,
    label: w('scopeLabel'),
    options: [
      { value: 'prefix' as Scope, label: w('scopePrefix') },
      { value: 'range' as Scope, label: w('scopeRange') },
      { value: 'key' as Scope, label: w('scopeKey') },
    ],
    width: '74px',
    testid: 'watch-scope',
    onchange: (scope) => (form.scope = scope as Scope),
  })}
  <div class="key">
    <TextField
      bind:value={form.key}
      bind:element={field}
      label={form.scope === 'range' ? w('firstLabel') : w('keyLabel')}
      hideLabel
      mono
      {placeholder}
      testid="watch-key"
    />
  </div>
  {#if form.scope === 'range'}
    <span class="sm faint">{w('rangeTo')}</span>
    <div class="key">
      <TextField
        bind:value={form.end}
        label={w('endLabel')}
        hideLabel
        mono
        placeholder={w('keyPlaceholderEnd')}
        testid="watch-end"
      />
    </div>
  {/if}
  {@render choice({
    value: form.from,
    label: w('fromLabel'),
    options: [
      { value: 'now' as From, label: w('fromNow') },
      { value: 'revision' as From, label: w('fromRevision') },
    ],
    width: '98px',
    testid: 'watch-from',
    onchange: (from) => (form.from = from as From),
  })}
  {#if form.from === 'revision'}
    <TextField
      bind:value={form.revision}
      label={w('revisionLabel')}
      hideLabel
      placeholder={w('revisionPlaceholder')}
      width="96px"
      testid="watch-revision"
    />
  {/if}
  <Select
    value={form.kinds}
    label={w('kindsLabel')}
    hideLabel
    width={isNarrow ? '76px' : '132px'}
    options={[
      { value: 'both' as Kinds, label: isNarrow ? w('typeAll') : w('kindsBoth') },
      { value: 'put' as Kinds, label: w('onlyPuts') },
      { value: 'delete' as Kinds, label: w('onlyDeletes') },
    ]}
    testid="watch-kinds"
    onchange={(kinds) => (form.kinds = kinds)}
  />
  <Button
    variant="primary"
    type="submit"
    disabled={refusal !== null}
    title={refusal ?? ''}
    testid="watch-start"
  >{w('start')}</Button>
  <IconButton icon="close" label={t('common.close')} testid="watch-form-close" onclick={onclose} />
</form>
{#if problem !== null}
  <p class="sm t-danger flex-none border-bottom inset-1" role="alert" data-testid="watch-problem">{problem}</p>
{/if}

<style>
  .form {
    height: auto;
    min-height: 44px;
    flex-wrap: wrap;
    padding-block: var(--s-2);
    background: var(--bg-1);
  }
  .key {
    flex: 1;
    min-width: 120px;
  }
</style>
