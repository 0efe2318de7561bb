<script lang="ts">
// A sentence of the diagnosis, after the names of the members to which it applies.
import { useMessages } from '#lib/context.ts';
import { type MembersPhrase, phraseText } from './groups.ts';
import { findingsMessages } from './messages.ts';

interface Props {
  line: MembersPhrase;
  /** False if the context already names the members. */
  isNamed?: boolean;
}

const { line, isNamed = true }: Props = $props();
const w = useMessages(findingsMessages);
const names = $derived(isNamed ? line.members.join(', ') : '');
</script>

<p class="text-break">{#if names !== ''}<span class="med">{w('prefix', { names })}</span>{/if}{phraseText(line.phrase)}</p>
