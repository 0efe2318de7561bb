<script lang="ts">
import ExactText from './ExactText.svelte';

interface Props {
  /** The key, as returned by `displayBytes`. */
  shown: string;
  /** A prefix in display form, which is dimmed if the key starts with it. */
  prefix?: string;
}

/** Shows a key on one line, truncated in the middle if it does not fit. */
const { shown, prefix = '' }: Props = $props();

/** Long keys usually differ at the end, so this many characters stay visible when a key is truncated. */
const TAIL_CHARS = 12;
const LONG_CHARS = 28;

const dimmed = $derived(
  shown.startsWith(prefix) && shown.length > prefix.length ? prefix.length : 0,
);
const cut = $derived.by(() => {
  if (shown.length <= LONG_CHARS) return shown.length;
  const at = Math.max(dimmed, shown.length - TAIL_CHARS);
  // Do not split a surrogate pair.
  return /[\uDC00-\uDFFF]/.test(shown.charAt(at)) ? at - 1 : at;
});
</script>

<span class="mono name"
  ><span class="ell"
    >{#if dimmed > 0}<span class="faint"><ExactText {shown} to={dimmed} /></span>{/if}<ExactText
      {shown}
      from={dimmed}
      to={cut}
    /></span
  >{#if cut < shown.length}<span class="tail"><ExactText {shown} from={cut} /></span>{/if}</span
>

<style>
  .name {
    display: flex;
    min-width: 0;
    overflow: hidden;
    white-space: pre;
  }
  .tail {
    flex: none;
  }
</style>
