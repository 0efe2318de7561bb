import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, runCode, screenshots, test } from '../fixtures.ts';

/** Formats a revision as the UI does. */
const shown = (revision: number) => revision.toLocaleString('en-US');

test.describe('browsing a past revision', () => {
  test.skip(!hasEtcd, 'etcdctl is not on PATH');

  test(
    'shows the keys as of that revision, and restores a single value',
    inFull,
    async ({ page, target: { nodes, client } }) => {
      const revisionNow = () =>
        JSON.parse(etcdctl(nodes, 'get', 'x', '-w', 'json').stdout).header.revision as number;
      const lastOf = (key: string) =>
        etcdctl(nodes, 'get', '--print-value-only', key).stdout.trim();
      for (const name of ['a', 'b', 'c']) await client.put(`/past/${name}`, `first ${name}`);
      const then = revisionNow();
      await client.put('/past/a', 'second a');
      await client.put('/past/d', 'made later');
      expect(etcdctl(nodes, 'del', '/past/b').code).toBe(0);

      await goTo(page, 'keys');
      const rows = page.getByTestId('key-row');
      await expect(rows).toHaveCount(3);
      await page.getByTestId('keys-list').focus();
      await page.keyboard.press('p');
      const bar = page.getByTestId('past-bar');
      await expect(bar).toBeVisible();
      await expect(page.getByTestId('keys-new')).toBeDisabled();
      await expect(page.getByTestId('past-revision')).toBeFocused();
      await page.keyboard.type(String(then));
      await expect(page.getByTestId('keys-say')).toContainText(`At revision ${shown(then)}:`);
      await expect(rows).toHaveText([/\/past\/a/, /\/past\/b/, /\/past\/c/]);
      await rows.filter({ hasText: '/past/a' }).click();
      await expect(page.getByTestId('value-pane')).toContainText('first a');
      await expect(page.getByTestId('key-edit')).toHaveCount(0);
      await screenshots(page, 'past');

      // The tree and the search also show the past revision.
      await page.getByTestId('keys-kind').getByRole('radio').nth(1).click();
      await expect(page.getByTestId('keys-tree')).toBeVisible();
      await page.getByTestId('keys-kind').getByRole('radio').nth(0).click();
      const search = page.getByTestId('keys-search');
      const listed = await search.inputValue();
      await search.fill('past/b');
      await search.press('Enter');
      await expect(page.getByTestId('key-row')).toHaveText([/past\/b/]);
      await search.fill(listed);
      await search.press('Enter');

      // Restore one value. A concurrent change is not overwritten.
      await rows.filter({ hasText: '/past/a' }).click();
      await page.getByTestId('past-restore').click();
      await expect(page.getByTestId('past-diff')).toContainText('second a');
      await screenshots(page, 'past-restore');
      await client.put('/past/a', 'third a');
      await expect(page.getByTestId('newer-diff')).toContainText('third a');
      await expect(page.getByTestId('past-restore-do')).toBeDisabled();
      await expectAccessible(page, 'past-restore-dialog');
      await page.getByTestId('replace-newest').click();
      await expect(page.getByTestId('past-restore-dialog')).toHaveCount(0);
      expect(lastOf('/past/a')).toBe('first a');
      await rows.filter({ hasText: '/past/b' }).click();
      await page.getByTestId('past-restore').click();
      await runCode(page, 'past-code', 'TypeScript');
      expect(lastOf('/past/b')).toBe('first b');
      expect(etcdctl(nodes, 'del', '/past/b').code).toBe(0);
      await page.getByTestId('past-restore-do').click();
      await expect(page.getByTestId('past-restore-dialog')).toHaveCount(0);
      expect(lastOf('/past/b')).toBe('first b');

      // If the revision is compacted meanwhile, the UI reports that and offers the oldest readable revision.
      const newest = revisionNow();
      expect(etcdctl(nodes, 'compaction', String(newest)).code).toBe(0);
      await page.getByTestId('keys-more').click();
      await page.getByTestId('menu-refresh').click();
      await expect(page.getByTestId('past-compacted')).toContainText(shown(then));
      await expect(page.getByTestId('past-earliest')).toContainText(shown(newest));
      await page.getByTestId('past-earliest').click();
      await expect(page.getByTestId('keys-say')).toContainText(`At revision ${shown(newest)}:`);
      await expect(rows).toHaveCount(4);
      // Move the focus away from any control.
      await page.getByTestId('keys-say').click();
      await page.keyboard.press('Escape');
      await expect(bar).toHaveCount(0);
      await expect(page.getByTestId('keys-new')).toBeEnabled();
    },
  );
});
