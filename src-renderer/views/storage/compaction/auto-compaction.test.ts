import { expect, it } from 'vitest';
import type { AutoCompaction } from '#contract/storage/storage.ts';
import { AutoCompactionForm, flagsOf } from './auto-compaction.svelte.ts';

it('the form starts with the current setting, and validates the retention', () => {
  const form = new AutoCompactionForm({ mode: 'revision', retention: '500' });
  expect(form.setting).toEqual({ mode: 'revision', retention: '500' });
  form.revision = '5 h';
  expect(form.setting).toBeUndefined();
  form.mode = 'periodic';
  form.periodic = ' 30m ';
  expect(form.setting).toEqual({ mode: 'periodic', retention: '30m' });
  for (const text of ['', '0h', '30', 'h', '1h30m']) {
    form.periodic = text;
    expect(form.setting).toBeUndefined();
  }
  form.mode = 'off';
  expect(form.setting).toBeNull();
  expect(flagsOf(null)).toBe('--auto-compaction-mode=periodic --auto-compaction-retention=0');
});

it('the form keeps the error of a failed update, and does not send an invalid setting', async () => {
  const sent: (AutoCompaction | null)[] = [];
  const form = new AutoCompactionForm(null);
  const refuse = async (setting: AutoCompaction | null) => {
    sent.push(setting);
    throw new Error('n3 does not answer');
  };
  expect(await form.submit('c', refuse)).toBe(false);
  expect([form.call.isRunning, form.call.error?.message]).toEqual([false, 'n3 does not answer']);
  form.mode = 'revision';
  form.revision = 'all';
  expect(await form.submit('c', refuse)).toBe(false);
  expect(sent).toEqual([null]);
});
