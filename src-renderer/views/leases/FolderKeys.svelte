<!-- Follows the folder that names a lease. It names one key, so that the lease does not seem to hold the entire folder. -->
<script lang="ts">
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  /** The folder as display text. */
  folder: string;
  firstKey: Uint8Array;
  count: number;
}

const { folder, firstKey, count }: Props = $props();
const w = useMessages(leasesMessages);

const key = $derived(displayBytes(firstKey));
const name = $derived(key.startsWith(folder) ? key.slice(folder.length) : key);
</script>

<span class="faint ell">{w('keysWith', { n: count, name })}</span>

<style>
  /* The key's name gives way before the folder does. */
  span {
    flex: 1 1 7ch;
    min-width: 7ch;
    max-width: max-content;
  }
</style>
