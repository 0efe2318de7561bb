import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import type { RevertCheck, RevertedKey } from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import { renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { bytesOf } from '../folders.ts';
import { filterOf, queryOf } from '../query.ts';
import RevertDialog from './RevertDialog.svelte';

test('shows "Reading" until the first transaction is written', async () => {
  const fake = new FakeClient();
  const target = { revision: 5, filter: filterOf(queryOf({})) };
  const props = { client: fake.client, cluster: summary(), target, onclose: () => {} };
  const dialog = renderInApp(RevertDialog, props);
  const preview = fake.lastStream('history.revertCheck');
  preview.push({ ...NO_COUNTS, writes: 1, sample: [], isDone: true } as never);
  preview.end(null);
  await dialog.click('revert-run');
  const form = await dialog.find('revert-form');
  for (const [transactions, text] of ['Reading…', 'Writing…'].entries()) {
    fake.lastStream('history.revert').push({ transactions, changed: 0, conflicts: 0 } as never);
    flushSync();
    expect(form.textContent).toContain(text);
  }
});

function previewed(
  totals: Partial<RevertCheck>,
  others: Partial<RevertedKey>[] = [],
  hidingCount = 0,
) {
  const fake = new FakeClient();
  const change = { left: 'default', right: 'tuned', sizesBytes: [7, 5], isSame: false };
  const key = { key: bytesOf('/pg/config'), revision: 5, losesLease: false, summary: change };
  fake.answer(
    'history.revertKeys',
    () =>
      [{}, ...others].map((one) => ({
        ...key,
        verdict: 'skipped',
        ifOverwritten: 'restore',
        ...one,
      })) as never,
  );
  const target = {
    revision: 5,
    filter: filterOf(queryOf({})),
    hidingCount,
  };
  const props = { client: fake.client, cluster: summary(), target, onclose: () => {} };
  const dialog = renderInApp(RevertDialog, props);
  const preview = fake.lastStream('history.revertCheck');
  const check = { ...NO_COUNTS, sample: [], revision: 9, digest: 'd' };
  preview.push({ ...check, isDone: true, ...totals } as never);
  preview.end(null);
  return { fake, dialog };
}

test('overwrites a key that has changed again as it was previewed, and marks the kept ones in the outcome', async () => {
  const { fake, dialog } = previewed({ total: 3, skipped: 3, changedAgain: 3 }, [
    { key: bytesOf('/pg/leader') },
    { key: bytesOf('/shared/zone'), ifOverwritten: 'unwritable', summary: null },
  ]);
  await until(() => dialog.view.querySelector('[role=radio]') !== null, 'the choice');
  dialog.view.querySelectorAll<HTMLElement>('[role=radio]')[1]?.click();
  flushSync();
  expect((await dialog.find('revert-run')).textContent).toContain('Revert 1 key');
  await dialog.click('revert-run');
  const run = fake.lastStream('history.revert');
  expect(run.input).toMatchObject({ checkedAt: 9, rules: { except: [bytesOf('/pg/config')] } });
  run.push({ id: 'b1', changed: 1, conflicts: 0, conflictSample: [], ended: 'done' } as never);
  run.end(null);
  flushSync();
  const rows = () => [...dialog.view.querySelectorAll('[data-testid=revert-key][data-verdict]')];
  await until(() => rows().length === 3, 'the keys');
  expect(rows().map((row) => row.lastElementChild?.textContent)).toEqual([
    expect.stringContaining('tuned'),
    'not reverted',
    'your role may not write it',
  ]);
});

test('explains keys that the role may not write in one message, and runs only without them', async () => {
  const denial = { error: { code: 'PermissionDenied', message: 'denied' } } as never;
  const { dialog } = previewed({ total: 3, writes: 3, unwritable: 1, denial });
  expect((await dialog.find('plan-unwritable')).textContent).toMatch(
    /may not write 1 .*administrator/,
  );
  expect(dialog.view.querySelector('[data-testid=revert-error]')).toBeNull();
  expect((await dialog.find('revert-run')).matches('[disabled], [aria-disabled=true]')).toBe(true);
  await dialog.find('revert-unwritable');
});

test('writes nothing until the user accepts that earlier changes are not listed', async () => {
  const { dialog } = previewed({ total: 1, writes: 1 }, [], 1);
  const isDisabled = async () =>
    (await dialog.find('revert-run')).matches('[disabled], [aria-disabled=true]');
  expect((await dialog.find('revert-unlisted')).textContent).toContain('middle of an accident');
  expect(await isDisabled()).toBe(true);
  await dialog.click('revert-accept-unlisted');
  expect(await isDisabled()).toBe(false);
});

test('warns if later deletions were not checked, and still offers the revert', async () => {
  const { dialog } = previewed({ total: 2, writes: 2, unchecked: 2 });
  expect((await dialog.find('plan-unchecked')).textContent).toContain('2 keys were deleted again');
  expect((await dialog.find('revert-run')).textContent).toContain('Revert 2 keys');
});

test('the undo of a rename counts the key that it deletes', async () => {
  const fake = new FakeClient();
  fake.answer(
    'keys.undoCheck',
    () => ({ ...NO_COUNTS, total: 1, writes: 1, sample: [], isDone: true }) as never,
  );
  const operation = { id: 'b1', kind: 'move', writesPerKey: 2 } as KeyOperation;
  const target = { operation, title: 'Move /a to /b' };
  const dialog = renderInApp(RevertDialog, {
    client: fake.client,
    cluster: summary(),
    target,
    onclose: () => {},
  });
  const button = await dialog.find('revert-run');
  await until(() => button.textContent.includes('Revert 2 keys (delete 1)'), 'the counts');
});
