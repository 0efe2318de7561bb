import { expect, test, vi } from 'vitest';
import { renderInApp, settled } from '#testing/app.ts';
import FormDialog from './FormDialog.svelte';

function show(props: { danger?: boolean; invalid?: string; submit?: () => Promise<void> } = {}) {
  const submit = vi.fn(props.submit);
  const onclose = vi.fn();
  const write = { action: 'leases.grant', clusterId: null } as const;
  const frame = { title: 'Grant', submitLabel: 'Grant', submitTestid: 'do', write, onclose };
  const dialog = renderInApp(FormDialog, { ...frame, ...props, submit });
  const form = dialog.view.querySelector('form') as HTMLFormElement;
  const send = (type: 'submit' | 'input') => {
    form.dispatchEvent(new Event(type, { bubbles: true, cancelable: true }));
    return settled();
  };
  return { ...dialog, submit, onclose, send };
}

test('Enter sends the write once, and the dialog closes when it succeeds', async () => {
  const response = Promise.withResolvers<void>();
  const { submit, onclose, send } = show({ submit: () => response.promise });
  await send('submit');
  await send('submit');
  expect([submit.mock.calls.length, onclose.mock.calls.length]).toEqual([1, 0]);
  response.resolve();
  await settled();
  expect(onclose).toHaveBeenCalledOnce();
});

test('only the button submits a destructive form', async () => {
  const { submit, send, click } = show({ danger: true });
  await send('submit');
  expect(submit).not.toHaveBeenCalled();
  await click('do');
  expect(submit).toHaveBeenCalledOnce();
});

test('an invalid form is not submitted, and its button gives the reason', async () => {
  const { submit, send, find } = show({ invalid: 'Enter a name.' });
  await send('submit');
  expect(submit).not.toHaveBeenCalled();
  expect((await find('do')).title).toBe('Enter a name.');
});

test('an edit withdraws the error about the previous input', async () => {
  const { view, send } = show({ submit: () => Promise.reject(new Error('The ID is in use.')) });
  await send('submit');
  expect(view.textContent).toContain('The ID is in use.');
  await send('input');
  expect(view.textContent).not.toContain('The ID is in use.');
});
