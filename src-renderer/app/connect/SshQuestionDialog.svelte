<script lang="ts">
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { SshQuestion } from '#contract/clusters/ssh.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { connectMessages } from './messages.ts';

/** Shows the prompts that ssh would print in a terminal. */
const { app }: { app: AppState } = $props();
const t = useT();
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

<Dialog
  open={question !== null}
  title={w('sshTitle', { host: question?.host ?? '' })}
  width="480px"
  testid="ssh-question"
  onclose={() => answer(null)}
>
  {#if question !== null}
    <form
      onsubmit={(event) => {
        event.preventDefault();
        answer(typed);
      }}
    >
      <p class="said">{question.text}</p>
      <div data-autofocus>
        <TextField
          bind:value={typed}
          label={w('sshAnswer')}
          type={question.isSecret ? 'password' : 'text'}
          testid="ssh-answer"
        />
      </div>
    </form>
  {/if}
  {#snippet footer()}
    <Button kbd="Esc" onclick={() => answer(null)}>{t('common.cancel')}</Button>
    <Button variant="primary" testid="ssh-send" onclick={() => answer(typed)}>{w('sshSend')}</Button>
  {/snippet}
</Dialog>

<style>
  .said {
    margin-bottom: var(--s-3);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
