<script lang="ts">
import type { ChangeKind } from '#contract/history/history.ts';
import { useMessages } from '#lib/context.ts';
import { valueMessages } from '../values/messages.ts';

const { kind }: { kind: ChangeKind } = $props();
const w = useMessages(valueMessages);
</script>

<span class={kind}>{w(kind)}</span>

<style>
  .created {
    color: var(--put);
  }
  .changed {
    color: var(--fg-2);
  }
  .deleted {
    color: var(--delete);
  }
</style>
