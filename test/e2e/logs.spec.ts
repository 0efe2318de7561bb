import { inFull } from '../support/full.ts';
import { expect, goTo, ownApp, test } from './fixtures.ts';

test('a search for "elect" finds the election and names the leader', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await goTo(page, 'logs');
  await page.getByTestId('logs-search').fill('elect');
  const lines = page.getByTestId('log-lines');
  await expect(lines).toContainText('starting an election');
  await expect(lines).toContainText(/leader elected\s+leader=n\d term=\d/);
});
