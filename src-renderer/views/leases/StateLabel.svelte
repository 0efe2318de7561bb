<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { IconName } from '#components/icons.ts';
import { useMessages } from '#lib/context.ts';
import { type ShownState, toneOf } from './lease-item.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  state: ShownState;
  /** Shows only a glyph, and nothing for an ordinary state. */
  isShort?: boolean;
}

const { state, isShort = false }: Props = $props();
const w = useMessages(leasesMessages);

const GLYPHS: Partial<Record<ShownState, IconName>> = {
  stopped: 'alert',
  overdue: 'alert',
  keptAlive: 'refresh',
  paused: 'pause',
  halted: 'pause',
  gone: 'close',
};
/** The states that follow from the time left, and whose tooltip says how. */
const INFERRED = [
  'renewing',
  'stopped',
  'late',
  'timer',
  'neverRenewed',
  'overdue',
  'unobserved',
] as const;

const tone = $derived(toneOf(state));
const glyph = $derived(GLYPHS[state]);
const text = $derived(w(`state_${state}`));
const inferred = $derived(INFERRED.find((one) => one === state));
const why = $derived(inferred && w(`stateWhy_${inferred}`));
const title = $derived(why === undefined ? text : `${text}\n${why}`);
</script>

<span
  role="gridcell"
  class={['state flex min-w-0 items-center', tone === 'plain' ? 'faint' : `t-${tone}`]}
  {title}
  data-testid="lease-state"
>
  {#if isShort && glyph !== undefined}<Icon name={glyph} size={12} />{/if}
  <span class={isShort ? 'sr-only' : 'ell'}>{text}</span>
</span>
