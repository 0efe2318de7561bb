import { openCompany, RELEASE_FOLDER, RELEASE_VALUES } from '../company.ts';
import { expect, ownApp, screenshots, test } from '../fixtures.ts';

const TEXT = 'Job 01HV8Z3K9QX7M2N4P6R8T0W1YB failed';

test('values with IDs open without Reveal, unlike a password', ownApp, async ({ page, target }) => {
  const id = (testid: string) => page.getByTestId(testid);
  const rowOf = (name: string) =>
    id('key-row').filter({ has: page.getByText(name, { exact: true }) });
  const company = await openCompany(target.nodes, { size: 'small' });
  await target.client.put(`${RELEASE_FOLDER}last-error`, TEXT);
  await target.client.put(`${RELEASE_FOLDER}registry.json`, '{"password":"letmein"}');
  const route = `keys?${new URLSearchParams({ prefix: RELEASE_FOLDER })}`;
  await page.evaluate(
    `location.hash = location.hash.split('/').slice(0, 3).join('/') + '/${route}'`,
  );

  for (const [key, value] of RELEASE_VALUES) {
    const row = rowOf(key.slice(RELEASE_FOLDER.length));
    const [longestWord = ''] = value.split(/[^\w+/-]/).sort((a, b) => b.length - a.length);
    await expect(row).toContainText(longestWord);
    await row.click();
    await expect(id('key-value')).toContainText(longestWord);
    await expect(id('value-reveal')).toHaveCount(0);
  }
  await screenshots(page, 'readable-values');

  await expect(rowOf('last-error')).toContainText('Job ••• failed');
  await rowOf('last-error').click();
  await expect(id('key-value')).toContainText(TEXT);

  await rowOf('registry.json').click();
  await expect(id('value-reveal').first()).toBeVisible();
  await expect(page.getByText('letmein')).toHaveCount(0);
  await company.close();
});
