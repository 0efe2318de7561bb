<script lang="ts">
import SearchField from '#components/controls/SearchField.svelte';
import Segments from '#components/controls/Segments.svelte';
import { useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysSearchMessages } from '../search/messages.ts';
import type { ListKind } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  /** Moves the focus from the search box to the list. `maySearch` is true for Enter. */
  onenter: (maySearch: boolean) => void;
  /** Moves the focus to the list without opening a key. */
  onleave: () => void;
}

const { model, onenter, onleave }: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const searchMessages = useMessages(keysSearchMessages);
const { browser, mode } = $derived(model);
const { results } = $derived(browser);
const { options } = $derived(browser.search);

let search: HTMLInputElement | undefined = $state();

export function focus(): void {
  search?.focus();
  search?.select();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape') {
    // Leaving the field enables single-letter shortcuts again. The event still reaches the view's own Esc handler.
    if (browser.search.text === '') onleave();
    else {
      event.preventDefault();
      if (results.scan.state === 'running') results.scan.cancel();
      else browser.search.type('');
    }
  } else if (event.key === 'ArrowDown' || event.key === 'Enter') {
    event.preventDefault();
    onenter(event.key === 'Enter');
  }
}
</script>

<div class="bar">
  <SearchField
    value={browser.search.text}
    bind:element={search}
    label={viewMessages('searchLabel')}
    placeholder={searchMessages(options.isRegex ? 'placeholderRegex' : 'placeholder')}
    title={searchMessages('hint')}
    kbd="/"
    switches={[
      {
        label: searchMessages('inValues'),
        title: searchMessages('inValuesHint'),
        isOn: options.inValues,
        ontoggle: () => browser.search.setOptions({ inValues: !options.inValues }),
        testid: 'find-values',
      },
      {
        label: searchMessages('regex'),
        title: searchMessages('regexHint'),
        isOn: options.isRegex,
        ontoggle: () => browser.search.setOptions({ isRegex: !options.isRegex }),
        testid: 'find-regex',
      },
    ]}
    testid="keys-search"
    oninput={(text) => browser.search.type(text)}
    {onkeydown}
  />
  <Segments
    value={mode.kind}
    label={w('kindLabel')}
    options={[
      { value: 'flat' as ListKind, label: w('flat'), icon: 'list', iconOnly: true },
      { value: 'tree' as ListKind, label: w('tree'), icon: 'tree', iconOnly: true },
    ]}
    testid="keys-kind"
    onchange={(kind) => model.setKind(kind)}
  />
</div>
