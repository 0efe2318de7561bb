import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expect, goTo, healthy, runCode, screenshots, test } from '../fixtures.ts';

test.describe('transactions', () => {
  test('are built, run, copied as code, and reopened after a reload', async ({
    page,
    etcd3: client,
  }) => {
    test.skip(!has('etcdctl'), 'etcdctl was not found');
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-say')).toContainText('no keys', { ignoreCase: true });
    await page.keyboard.press('x');
    await expect(page.getByTestId('txn-compare-key')).toBeFocused();
    await screenshots(page, 'txn-new');

    // The key does not exist yet, so the success branch runs.
    await page.getByTestId('txn-compare-key').fill('/lock');
    const put = page.getByTestId('txn-success').first();
    await put.getByTestId('txn-key').fill('/lock');
    await put.getByTestId('txn-value').fill('me "1"');
    await page.getByTestId('txn-add-failure-get').click();
    await page.getByTestId('txn-failure').getByTestId('txn-key').fill('/lock');
    await page.getByTestId('txn-run').click();
    const result = page.getByTestId('txn-result');
    await expect(result).toContainText('All comparisons succeeded');
    await expect(result.getByTestId('txn-outcome')).toContainText('written');
    expect(await client.get('/lock')).toBe('me "1"');

    // Now the key exists, so the failure branch reads its owner. Run it by keyboard.
    await client.put('/lock').value('somebody else');
    await page.keyboard.press('Control+Enter');
    await expect(result).toContainText('A comparison failed');
    await expect(result.getByTestId('txn-outcome')).toContainText('somebody else');
    expect(await client.get('/lock')).toBe('somebody else');
    await screenshots(page, 'txn-else');

    // The generated command and program have the same effect.
    expect(await runCode(page, 'txn-code', 'etcdctl')).toContain('FAILURE');
    await client.delete().key('/lock');
    expect(await runCode(page, 'txn-code', 'etcdctl')).toContain('SUCCESS');
    expect(await client.get('/lock')).toBe('me "1"');
    await client.delete().key('/lock');
    expect((await runCode(page, 'txn-code', 'TypeScript')).trim()).toBe('true');
    expect((await runCode(page, 'txn-code', 'TypeScript')).trim()).toBe('false');
    expect(await client.get('/lock')).toBe('me "1"');

    // Past transactions can be run again, even after a reload.
    await page.getByTestId('txn-clear').click();
    await expect(page.getByTestId('txn-run')).toBeDisabled();
    await page.reload();
    await healthy(page);
    await page.getByTestId('txn-recent').getByRole('button').first().click();
    await expect(page.getByTestId('txn-compare-key')).toHaveValue('/lock');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('keys-list')).toBeVisible();
  });

  test(
    'compare values and versions, read and delete by prefix',
    inFull,
    async ({ page, target: { nodes }, etcd3: client }) => {
      test.skip(!has('etcdctl'), 'etcdctl was not found');
      await goTo(page, 'keys');
      for (const i of [1, 2, 3]) await client.put(`/p/${i}`).value(`v${i}`);
      await client.put('/p/1').value('C:\\x64\\bin');
      await page.getByTestId('keys-more').click();
      await page.getByTestId('menu-txn').click();
      await page.getByTestId('txn-compare-key').fill('/p/1');
      await page.getByTestId('txn-compare-target').selectOption('value');
      await page.getByTestId('txn-compare-value').fill('C:\\x64\\bin');
      await page.getByTestId('txn-add-compare').click();
      const second = page.getByTestId('txn-compare').nth(1);
      await second.getByTestId('txn-compare-key').fill('/p/1');
      await second.getByTestId('txn-compare-target').selectOption('version');
      await second.getByTestId('txn-compare-operator').selectOption('>');
      await second.getByTestId('txn-compare-value').fill('1');
      await page.getByTestId('txn-success').getByTestId('txn-remove').click();
      for (const kind of ['get', 'delete']) {
        await page.getByTestId(`txn-add-success-${kind}`).click();
        const row = page.getByTestId('txn-success').last();
        await row.getByTestId('txn-key').fill('/p/');
        await row.getByTestId('txn-prefix').check();
      }
      await page.getByTestId('txn-run').click();
      const outcomes = page.getByTestId('txn-outcome');
      await expect(outcomes.first()).toContainText('3 keys');
      await expect(outcomes.first()).toContainText('v3');
      await expect(outcomes.last()).toContainText('3 keys deleted');
      expect(etcdctl(nodes, 'get', '--prefix', '/p/').stdout).toBe('');
    },
  );

  test(
    'show an error and change nothing if they are invalid',
    inFull,
    async ({ page, etcd3: client }) => {
      await goTo(page, 'keys');
      await page.getByTestId('keys-more').click();
      await page.getByTestId('menu-txn').click();
      const row = page.getByTestId('txn-success').first();
      await page.getByTestId('txn-run').click();
      await expect(row).toContainText('Enter a key');
      await page.getByTestId('txn-compare-key').fill('/a');
      await page.getByTestId('txn-compare-value').fill('soon');
      await expect(page.getByTestId('txn-compare')).toContainText('Enter a non-negative integer');
      await page.getByTestId('txn-compare-value').fill('0');
      await row.getByTestId('txn-key').fill('/a');
      await row.getByTestId('txn-lease').fill('zz');
      await expect(row).toContainText('hex');
      await row.getByTestId('txn-lease').fill('1234');
      await page.getByTestId('txn-run').click();
      await expect(page.getByTestId('txn-error')).toContainText(/nothing was changed.*lease/i);
      // The cluster itself rejects a duplicate key.
      await row.getByTestId('txn-lease').fill('');
      await page.getByTestId('txn-add-success-put').click();
      await page.getByTestId('txn-success').last().getByTestId('txn-key').fill('/a');
      await page.getByTestId('txn-run').click();
      await expect(page.getByTestId('txn-error')).toContainText(/duplicate key/i);
      expect(await client.get('/a')).toBeNull();
    },
  );
});
