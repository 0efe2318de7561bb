<script lang="ts">
import { onDestroy } from 'svelte';
import { COPIED_MS, copyText } from '#lib/clipboard.ts';
import { useT } from '#lib/context.ts';
import Button from './Button.svelte';
import IconButton from './IconButton.svelte';

interface Props {
  /** The text to copy, or a function that builds it on click. */
  text: string | (() => string);
  /** The label and accessible name. Defaults to "Copy". */
  label?: string | undefined;
  /** Shows the label next to the icon. */
  withLabel?: boolean | undefined;
  variant?: 'default' | 'quiet' | undefined;
  size?: 'md' | 'sm' | undefined;
  testid?: string | undefined;
  oncopied?: (() => void) | undefined;
}

const {
  text,
  label,
  withLabel = false,
  variant = 'quiet',
  size = 'sm',
  testid,
  oncopied,
}: Props = $props();
const t = useT();

let last = $state.raw<{ of: Props['text']; result: 'copied' | 'failed' } | null>(null);
/** Another text has not been copied. */
const result = $derived(last !== null && last.of === text ? last.result : 'idle');
let timer: ReturnType<typeof setTimeout> | undefined;

const name = $derived(
  result === 'copied'
    ? t('common.copied')
    : result === 'failed'
      ? t('common.copyFailed')
      : (label ?? t('common.copy')),
);
const icon = $derived(result === 'copied' ? 'check' : result === 'failed' ? 'alert' : 'copy');

async function copy(): Promise<void> {
  const of = text;
  const ok = await copyText(typeof of === 'string' ? of : of());
  last = { of, result: ok ? 'copied' : 'failed' };
  if (ok) oncopied?.();
  clearTimeout(timer);
  timer = setTimeout(() => {
    last = null;
  }, COPIED_MS);
}

onDestroy(() => clearTimeout(timer));
</script>

{#if withLabel}
  <Button {variant} {size} {icon} {testid} onclick={copy}>{label ?? t('common.copy')}</Button>
{:else}
  <IconButton {icon} label={name} {size} {testid} onclick={copy} />
{/if}
<span class="sr-only" role="status">{result === 'idle' ? '' : name}</span>
