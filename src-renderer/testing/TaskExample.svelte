<!-- Starts a task in an effect and shows its state, as a view does. -->
<script lang="ts">
import type { Task } from '#api/task.svelte.ts';

const { task, start }: { task: Task<'leases.count'>; start: () => void } = $props();

$effect(() => {
  start();
  return () => task.cancel();
});
</script>

{task.state} {task.latest?.total ?? '-'} {task.error?.message ?? '-'}
