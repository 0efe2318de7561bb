<!-- Shows why a snapshot cannot be read. For an archive with several databases, it offers them instead. -->
<script lang="ts">
import { ContractCallError, errorText } from '#api/client.ts';
import { displayText } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import Button from './controls/Button.svelte';
import Notice from './Notice.svelte';

interface Props {
  error: unknown;
  /** Replaces the error's own text. */
  text?: string | undefined;
  testid: string;
  onchoose: (entry: string) => void;
}

const { error, text, testid, onchoose }: Props = $props();
const t = useT();

const entries = $derived.by(() => {
  const ref = error instanceof ContractCallError ? error.refs.messageRef : undefined;
  const list = ref?.id.startsWith('snapshots.') ? ref.params?.entries : undefined;
  return typeof list === 'string' ? (JSON.parse(`[${list}]`) as string[]) : [];
});
</script>

{#if entries.length === 0}
  <Notice tone="danger" {testid}>{text ?? errorText(error)}</Notice>
{:else}
  <Notice tone="warn" {testid}>{t('snapshot.severalEntries')}</Notice>
  <ul>
    {#each entries as entry}
      <li class="with-end">
        <span class="mono sm">{displayText(entry)}</span>
        <Button size="sm" onclick={() => onchoose(entry)}>{t('snapshot.chooseEntry')}</Button>
      </li>
    {/each}
  </ul>
{/if}

<style>
  li {
    padding-block: var(--s-2);
    border-bottom: 1px solid var(--line-1);
    overflow-wrap: anywhere;
  }
</style>
