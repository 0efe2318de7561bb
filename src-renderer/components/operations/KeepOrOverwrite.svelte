<!-- Lets the user decide whether a bulk change replaces the present value of one key. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import Segments from '../controls/Segments.svelte';
import { keysBulkMessages } from './bulk-messages.ts';

interface Props {
  /** The key, as it is displayed. */
  name: string;
  overwrites: boolean;
  onchange: (overwrites: boolean) => void;
}

const { name, overwrites, onchange }: Props = $props();
const w = useMessages(keysBulkMessages);
</script>

<Segments
  value={overwrites ? 'overwrite' : 'keep'}
  size="sm"
  label={w('choiceOf', { key: name })}
  options={[
    { value: 'keep', label: w('choiceKeep') },
    { value: 'overwrite', label: w('choiceOverwrite') },
  ]}
  onchange={(next) => onchange(next === 'overwrite')}
/>
