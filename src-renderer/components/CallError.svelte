<!-- Displays the error of a `Call` or `Task`. While it is mounted, a failed write causes no toast. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import type { Call } from '#api/call.svelte.ts';
import Notice from './Notice.svelte';

interface Props {
  call: Pick<Call, 'errorText' | 'shown'>;
  /** Puts the error into a sentence, such as "Cannot save: …". */
  text?: ((error: string) => string) | undefined;
  tone?: 'warn' | 'danger' | undefined;
  testid?: string | undefined;
  /** A button that resolves the problem. */
  action?: Snippet | undefined;
}

const { call, text = (error) => error, tone = 'danger', testid, action }: Props = $props();

$effect(() => call.shown());
</script>

{#if call.errorText !== ''}
  <Notice {tone} {testid} {action}>{text(call.errorText)}</Notice>
{/if}
