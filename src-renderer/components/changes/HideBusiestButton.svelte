<!-- Offers to hide the keys and folders that change most often, together or one by one. -->
<script lang="ts">
import type { KeyChange } from '#contract/history/history.ts';
import { useMessages } from '#lib/context.ts';
import type { Hidden } from '#lib/hidden.ts';
import Button from '../controls/Button.svelte';
import { hideMessages } from '../lists/hide-messages.ts';
import Menu, { type MenuItem } from '../overlays/Menu.svelte';
import { type BusyKeys, findBusiest } from './busiest-keys.ts';

interface Props {
  /** Returns the listed changes, newest first. It is called when the menu opens, so that the offers hold still. */
  sample: () => Iterable<KeyChange>;
  testid: string;
  onhide: (added: readonly Hidden[]) => void;
}

const { sample, testid, onhide }: Props = $props();
const w = useMessages(hideMessages);

let button: HTMLButtonElement | undefined = $state();
let items = $state.raw<MenuItem[] | null>(null);

function percentOf(busy: readonly BusyKeys[]): number {
  return Math.max(1, Math.round(100 * busy.reduce((sum, { share }) => sum + share, 0)));
}

function listItems(): MenuItem[] {
  const busy = findBusiest(sample());
  const all: MenuItem = {
    id: 'busiest',
    label: w('hideAllBusy', { percent: percentOf(busy) }),
    run: () => onhide(busy.map(({ hidden }) => hidden)),
  };
  if (busy.length === 0) return [{ ...all, label: w('noneBusy'), refusal: w('noneBusy') }];
  const each = busy.map(
    (one, index): MenuItem => ({
      id: `${one.hidden.kind}-${one.hidden.value}`,
      label: w('hideBusy', { name: one.hidden.label, percent: percentOf([one]) }),
      icon: one.hidden.kind === 'key' ? 'key' : 'tree',
      separated: index === 0 && busy.length > 1,
      run: () => onhide([one.hidden]),
    }),
  );
  return busy.length > 1 ? [all, ...each] : each;
}
</script>

<Button
  haspopup="menu"
  expanded={items !== null}
  title={w('busiestLabel')}
  {testid}
  bind:element={button}
  onclick={() => (items = items === null ? listItems() : null)}
>{w('hideNoise')}</Button>
<Menu open={items !== null} anchor={button} label={w('busiestLabel')} items={items ?? []} onclose={() => (items = null)} />
