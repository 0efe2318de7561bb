import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { expect, goTo, putMany, runCode, screenshots, test } from '../fixtures.ts';
import { changeAllListed } from './editing.ts';

const KEYS = 150;

test.describe('bulk operations', () => {
  test.skip(!hasEtcd, 'etcdctl is not on PATH');

  test('are previewed, run and undone', async ({ page, target: { nodes, client } }) => {
    const count = (prefix: string) =>
      etcdctl(nodes, 'get', prefix, '--prefix', '--keys-only').stdout.split('\n').filter(Boolean)
        .length;
    await putMany(client, KEYS, (i) => [`/old/${i}`, `value ${i}`]);
    await client.put('/new/1', 'in the way');
    await goTo(page, 'keys');
    await page.getByTestId('keys-search').fill('/old/');
    await expect(page.getByTestId('keys-say')).toContainText(`${KEYS}`);
    const form = page.getByTestId('bulk-form');

    // All keys under the prefix are moved, except those whose destination exists.
    await changeAllListed(page, 'move');
    await expect(page.getByTestId('bulk-from')).toHaveValue('/old/');
    await expect(page.getByTestId('bulk-to')).toBeFocused();
    // No error is shown before the user types.
    await expect(form.getByRole('alert')).toHaveCount(0);
    await page.getByTestId('bulk-to').fill('/new/');
    await page.getByTestId('bulk-to').press('Enter');
    await expect(page.getByTestId('bulk-does')).toContainText(`${KEYS - 1} keys will be moved`);
    await expect(page.getByTestId('plan-occupied')).toContainText('1 key');
    await screenshots(page, 'bulk-check');
    expect(count('/old/')).toBe(KEYS);
    await page.getByTestId('bulk-run').click();
    const outcome = page.getByTestId('bulk-outcome');
    await expect(outcome).toHaveAttribute('data-ended', 'done');
    expect([count('/old/'), count('/new/')]).toEqual([1, KEYS]);
    const moved = etcdctl(nodes, 'get', '/new/7', '--print-value-only').stdout.trim();
    expect(moved).toBe('value 7');
    await page.getByTestId('bulk-undo').click();
    await expect(outcome).toContainText('Undone:');
    expect([count('/old/'), count('/new/')]).toEqual([KEYS, 1]);
    await page.getByTestId('bulk-close').click();

    // A deletion skips keys that changed after the preview.
    await changeAllListed(page, 'delete');
    await expect(page.getByTestId('bulk-does')).toContainText(`${KEYS} keys will be deleted`);
    expect(etcdctl(nodes, 'put', '/old/5', 'changed').code).toBe(0);
    await page.getByTestId('bulk-run').click();
    await expect(outcome).toHaveAttribute('data-ended', 'done');
    await expect(page.getByTestId('left-keys')).toContainText('/old/5');
    await screenshots(page, 'bulk-outcome');
    expect(count('/old/')).toBe(1);
    await page.getByTestId('bulk-undo').click();
    await expect(outcome).toContainText('Undone:');
    expect(count('/old/')).toBe(KEYS);
    await page.keyboard.press('Escape');
    await expect(form).toHaveCount(0);

    // Attach the selected keys to a lease.
    const granted = etcdctl(nodes, 'lease', 'grant', '600').stdout;
    const lease = /lease ([0-9a-f]+) granted/.exec(granted)?.[1] as string;
    const rows = page.getByTestId('key-row');
    await expect(rows.first()).toBeVisible();
    await rows.nth(0).getByRole('checkbox').check();
    await rows.nth(1).getByRole('checkbox').check();
    await page.getByTestId('keys-marked-more').click();
    await page.getByTestId('menu-bulk-lease').click();
    await page.getByTestId('bulk-lease-choice').selectOption('typed');
    await page.getByTestId('bulk-lease').fill('not hex');
    await expect(page.getByTestId('bulk-check')).toBeDisabled();
    await page.getByTestId('bulk-lease').fill(lease);
    await page.getByTestId('bulk-check').click();
    await page.getByTestId('bulk-run').click();
    await expect(outcome).toContainText('2 keys changed');
    const attached = etcdctl(nodes, 'lease', 'timetolive', lease, '--keys').stdout;
    expect(attached).toContain('/old/0');
    await runCode(page, 'bulk-undo-code', 'raftdeck');
    expect(etcdctl(nodes, 'lease', 'timetolive', lease, '--keys').stdout).not.toContain('/old/');
    expect(count('/old/')).toBe(KEYS);
    await page.getByTestId('bulk-close').click();

    // An unknown lease is reported, and nothing changes.
    for (const i of [2, 3]) await rows.nth(i).getByRole('checkbox').check();
    await page.getByTestId('keys-marked-more').click();
    await page.getByTestId('menu-bulk-lease').click();
    await page.getByTestId('bulk-lease-choice').selectOption('typed');
    await page.getByTestId('bulk-lease').fill('1234');
    await page.getByTestId('bulk-check').click();
    await page.getByTestId('bulk-run').click();
    await expect(page.getByTestId('bulk-error')).toContainText(
      'Lease 0000000000001234 does not exist',
    );
    await expect(outcome).toContainText('No keys were changed');
    await page.getByTestId('bulk-close').click();

    // Entire folders can be selected in the tree, along with single keys.
    for (const name of ['a/1', 'a/2', 'b/1', 'b/2', 'c/1', 'one', 'two'])
      await client.put(`/tree/${name}`, name);
    await page.getByTestId('keys-search').fill('/tree/');
    await page.getByTestId('keys-kind').getByRole('radio').nth(1).click();
    const line = (text: string) => page.getByTestId('tree-row').filter({ hasText: text });
    for (const name of ['a/', 'b/', 'one']) await line(name).getByRole('checkbox').check();
    await expect(page.getByTestId('keys-marked')).toContainText('2 folders, 1 key');
    // Deselecting one key leaves its folder partly selected.
    await line('a/').click();
    await page.getByRole('checkbox', { name: '/tree/a/1' }).uncheck();
    await expect(line('a/').first().getByRole('checkbox')).toBeChecked({ indeterminate: true });
    await expect(page.getByTestId('keys-marked')).toContainText('2 folders, 1 key excluded, 1 key');
    await screenshots(page, 'keys-marked-folders');
    await page.getByTestId('keys-tree').press('Delete');
    await expect(page.getByTestId('bulk-does')).toContainText('4 keys will be deleted');
    await page.getByTestId('bulk-run').click();
    await expect(outcome).toContainText('4 keys deleted');
    expect(count('/tree/')).toBe(3);
    // The undo command can be copied too. It skips a key that was created since.
    await client.put('/tree/b/1', 'made since');
    await expect(runCode(page, 'bulk-undo-code', 'raftdeck')).rejects.toThrow('Skipped 1 key');
    expect(count('/tree/')).toBe(7);
    const lastOf = (key: string) => etcdctl(nodes, 'get', key, '--print-value-only').stdout.trim();
    const left = ['/tree/a/1', '/tree/a/2', '/tree/b/1'].map(lastOf);
    expect(left).toEqual(['a/1', 'a/2', 'made since']);
  });
});
