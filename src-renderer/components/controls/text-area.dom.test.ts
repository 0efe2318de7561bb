import { expect, test } from 'vitest';
import { renderInApp, settled } from '#testing/app.ts';
import TextArea from './TextArea.svelte';

test('rejects a paste above 1 MiB before it is inserted, and accepts the next one', async () => {
  const { view, find } = renderInApp(TextArea, { value: '', label: 'Details', testid: 'field' });
  const paste = async (data: string) => {
    const event = new InputEvent('beforeinput', { data, bubbles: true, cancelable: true });
    const isInserted = (await find('field')).dispatchEvent(event);
    await settled();
    return [isInserted, view.querySelector('[role=alert]')?.textContent];
  };
  expect(await paste('log line\n'.repeat(120_000))).toEqual([
    false,
    expect.stringContaining('1 MiB'),
  ]);
  expect(await paste('10.0.0.11:2379')).toEqual([true, undefined]);
});
