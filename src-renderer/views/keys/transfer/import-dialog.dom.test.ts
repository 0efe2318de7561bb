import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { ImportCheck, ImportedFile } from '#contract/keys/transfer.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import ImportDialog from './ImportDialog.svelte';
import { ImportRun } from './import-run.svelte.ts';

const FILE: ImportedFile = {
  format: 'env',
  choices: [],
  encoding: 'utf-8',
  isPacked: false,
  omitted: [],
  warnings: [],
  leased: 0,
};
const COUNTS = { ...NO_COUNTS, scanned: 0, total: 0, conflicts: 0 };
const CHECK = {
  ...COUNTS,
  read: 1,
  revision: 7,
  sample: [],
  faults: [],
  faultCount: 0,
  isDone: true,
};

test('the import names the invalid line, and previews the encoding that the user chooses', async () => {
  const fake = new FakeClient();
  fake.answer('keys.importOpen', () => ({ id: 'i1' }));
  fake.answer('keys.importChunk', () => ({}));
  const run = new ImportRun(fake.client, 'c1');
  const props = { run, commandTarget: { cluster: summary(), dataDir: null }, onclose: () => {} };
  const { find, view } = renderInApp(ImportDialog, props);
  const respond = (check: Partial<ImportCheck>) => {
    fake.streams.at(-1)?.push({ ...CHECK, ...check });
    fake.streams.at(-1)?.end(null);
    flushSync();
  };
  await run.uploadFile(new File([Buffer.from('A=1\nCITY=\xb1\xb1\xbe\xa9', 'latin1')], '.env'));
  const faults = [{ line: 2, message: 'the text is not valid UTF-8' }];
  respond({ file: { ...FILE, needsEncoding: true }, faults, faultCount: 1 });
  expect((await find('import-needs-encoding')).textContent).toContain('Line 2: the text is not');
  expect((await find('import-run')).getAttribute('aria-disabled')).toBe('true');
  expect(view.textContent).not.toContain('Skip these entries');

  const menu = (await find('import-encoding')) as HTMLSelectElement;
  // happy-dom does not implement :checked for options, which Svelte's binding reads.
  const option = menu.querySelector('option[value=gb18030]');
  vi.spyOn(menu, 'querySelector').mockReturnValueOnce(option);
  menu.dispatchEvent(new Event('change', { bubbles: true }));
  expect(fake.streams.at(-1)?.input).toMatchObject({ encoding: 'gb18030' });
  respond({ file: { ...FILE, encoding: 'gb18030', example: 'CITY = 北京' }, total: 2, writes: 2 });
  expect((await find('import-example')).textContent).toContain('CITY = 北京');
  expect(await find('import-encoding')).toHaveProperty('value', 'gb18030');
  expect((await find('import-run')).getAttribute('aria-disabled')).not.toBe('true');
});
