<script lang="ts">
import { Task } from '#api/task.svelte.ts';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { SshQuestion } from '#contract/clusters/ssh.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { connectMessages } from './messages.ts';

/** Shows the prompts that ssh would print in a terminal. */
const { app }: { app: AppState } = $props();
const w = useMessages(connectMessages);

let questions = $state.raw<readonly SshQuestion[]>([]);
let typed = $state('');
const question = $derived(questions[0] ?? null);

$effect(() => {
  const onItems = (items: readonly SshQuestion[][]) => {
    questions = items.at(-1) ?? [];
  };
  const task = new Task();
  task.follow(app.client, 'ssh.questions', {}, { onItems });
  return () => task.cancel();
});
// Clears the field for each new prompt, but not when another prompt is only queued.
const questionId = $derived(question?.id);
$effect(() => {
  if (questionId !== undefined) typed = '';
});

function answer(text: string | null): void {
  if (question === null) return;
  // If the main process has exited, the prompt no longer exists.
  app.client.call('ssh.answer', { id: question.id, text }).catch(() => {});
}
</script>

{#if question !== null}
  <FormDialog
    cluster={null}
    title={w('sshTitle', { host: question.host })}
    width="480px"
    testid="ssh-question"
    submitLabel={w('sshSend')}
    submitTestid="ssh-send"
    submit={() => answer(typed)}
    onclose={() => answer(null)}
  >
    <p class="said">{question.text}</p>
    <TextField bind:value={typed} label={w('sshAnswer')} type={question.isSecret ? 'password' : 'text'} testid="ssh-answer" />
  </FormDialog>
{/if}

<style>
  .said {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
