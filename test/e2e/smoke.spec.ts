/** Needs only the app itself, so that it runs on Linux, macOS and Windows. */
import { join } from 'node:path';
import { freeBasePort } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { endpoints, expect, goTo, healthy, ownApp, test } from './fixtures.ts';

test.use({ firstRun: true });

test('creates a cluster, edits a key and connects over TLS', {
  tag: [ownApp.tag, inFull.tag],
}, async ({ page, dataDir }) => {
  const shown = page.getByTestId('cluster-menu');
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('local-name').fill('smoke');
  await page.getByTestId('local-nodes').getByText('1', { exact: true }).click();
  await page.getByTestId('local-port').fill(String(await freeBasePort(2)));
  await page.getByTestId('local-start').click();
  await expect(shown).toContainText('smoke');
  await healthy(page);
  const [address] = await endpoints(page);

  const body = JSON.stringify({ key: btoa('/greeting'), value: btoa('hello') });
  expect((await fetch(`http://${address}/v3/kv/put`, { method: 'POST', body })).ok).toBe(true);
  await goTo(page, 'keys');
  await page.getByTestId('key-row').click();
  await page.getByTestId('key-edit').click();
  await page.getByTestId('draft-input').click();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.insertText('edited');
  await page.keyboard.press('ControlOrMeta+S');
  await expect(page.getByTestId('change-diff')).toBeVisible();
  await page.keyboard.press('ControlOrMeta+S');
  await expect(page.getByTestId('change-diff')).toBeHidden();

  await shown.click();
  await page.getByTestId('menu-secure').click();
  await page.getByTestId('secure-do').click();
  await expect(page.getByTestId('connection-code')).toContainText('client.pem', {
    timeout: 60_000,
  });
  await page.keyboard.press('Escape');

  const certificates = join(dataDir, 'clusters', 'smoke', 'tls');
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('remote-connect').click();
  await page.getByTestId('connect-addresses').fill(`https://${address}`);
  await page.getByTestId('connect-ca').fill(join(certificates, 'ca.pem'));
  await page.getByTestId('connect-cert').fill(join(certificates, 'client.pem'));
  await page.getByTestId('connect-name').fill('over TLS');
  await page.getByTestId('connect-save').click();
  await expect(shown).toContainText('over TLS');
  await goTo(page, 'keys');
  await page.getByTestId('key-row').click();
  await expect(page.getByTestId('value-pane')).toContainText('edited');
});
