import { expect, it } from 'vitest';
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
