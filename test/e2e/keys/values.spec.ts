import type { Page } from '@playwright/test';
import { field } from '#services/kubernetes-codec/testing/protobuf.ts';
import { storedObject } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { ENCRYPTION_CONFIGURATION, encrypt, secret } from '#services/values/testing/secrets.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, ownApp, screenshots, test } from '../fixtures.ts';
import { saveChanges } from './editing.ts';

const ORDER = `syntax = "proto3"; package shop.v1; import "common/money.proto";
  message Order { uint64 id = 1; string note = 2; common.Money total = 3; }`;
const MONEY = 'syntax = "proto3"; package common; message Money { int64 units = 1; }';
/** The password hunter2hunter2 as text, base64 and hex. */
const LEAK = /hunter2|aHVudGVy|68 75 6e 74/;

const upload = (name: string, text: string) => ({
  name,
  mimeType: 'text/plain',
  buffer: Buffer.from(text),
});

async function show(page: Page, key: string): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill(key);
  await page.getByTestId('key-row').filter({ hasText: key }).first().click();
  await expect(page.getByTestId('key-name')).toHaveText(key);
}

async function type(page: Page, json: unknown): Promise<void> {
  await page.getByTestId('draft-input').click();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.insertText(JSON.stringify(json, null, 2));
}

test('a protobuf value is edited as JSON, and keeps unknown fields', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3 }) => {
  const order = (id: number, units: number, mark: string) =>
    Buffer.concat([field(1, id), field(2, 'gift'), field(3, field(1, units), field(8, mark))]);
  await etcd3.put('/orders/1').value(order(7, 12, 'old'));
  await etcd3.put('/orders/readme').value('not a message');
  await show(page, '/orders/1');
  await page.getByTestId('value-schemas').click();
  await expect(page.getByTestId('schema-prefix')).toHaveValue('/orders/');
  await page.getByTestId('schema-chooser').setInputFiles(upload('order.proto', ORDER));
  await expect(page.getByTestId('schema-problem')).toContainText('common/money.proto');
  await page.getByTestId('schema-chooser').setInputFiles(upload('money.proto', MONEY));
  await page.getByTestId('schema-type').selectOption('shop.v1.Order');
  await expectAccessible(page, 'schemas-dialog');
  await screenshots(page, 'values-schemas');
  await page.getByTestId('schemas-save').click();
  await expect(page.getByTestId('key-value')).toContainText('"units": "12"');
  await expect(page.getByTestId('value-note')).toContainText('total.#8');
  await screenshots(page, 'values-message');

  await page.getByTestId('key-edit').click();
  await type(page, { totl: {} });
  await page.getByTestId('changes-review').click();
  await expect(page.getByTestId('change-invalid')).toContainText('totl');
  await page.getByTestId('change-open').click();
  await expect(page.getByTestId('draft-invalid')).toContainText('totl');
  await type(page, { id: '7', note: 'gift', total: { units: '13' } });
  await page.getByTestId('changes-review').click();
  await expect(page.getByTestId('change-diff')).toContainText('"13"');
  // Another client changes a different field and the unknown one, so the save must merge.
  await etcd3.put('/orders/1').value(order(8, 12, 'new'));
  await page.getByTestId('changes-dialog').getByRole('button', { name: 'Merge…' }).click();
  await saveChanges(page);
  await expect.poll(() => etcd3.get('/orders/1').buffer()).toEqual(order(8, 13, 'new'));
  await page.getByRole('button', { name: 'Undo', exact: true }).click();
  await expect(page.getByTestId('key-value')).toContainText('"units": "12"');

  await show(page, '/orders/readme');
  await expect(page.getByTestId('value-note')).toContainText('not a valid shop.v1.Order');
  await expect(page.getByTestId('key-value')).toContainText('not a message');
});

test('a Secret is masked in every viewer until it is revealed', ownApp, async ({ page, etcd3 }) => {
  const [key, locked] = ['/registry/secrets/shop/db', '/registry/secrets/shop/locked'];
  const stored = secret({ password: 'hunter2hunter2', user: 'app' });
  await etcd3.put(key).value(secret({ password: 'hunter2', user: 'app' }));
  await etcd3.put(key).value(stored);
  await etcd3.put(locked).value(encrypt(stored));
  const pane = page.getByTestId('key-pane');
  const reveal = page.getByTestId('value-reveal');
  await show(page, key);
  await expect(pane).toContainText('password: <masked');
  await expect(pane).not.toContainText(LEAK);
  await expect(page.getByTestId('value-copy')).toBeHidden();
  await expect(page.getByTestId('key-edit')).toBeDisabled();
  await screenshots(page, 'values-secret');
  await page.getByTestId('value-mode').selectOption('hex');
  await expect(page.getByTestId('value-masked')).toBeVisible();
  await page.getByRole('tab', { name: 'History' }).click();
  const changed = page.getByTestId('history-diff').locator('.added, .removed');
  await expect(changed).toHaveText([/password: <masked/, /password: <masked/]);
  await page.getByTestId('value-mode').selectOption('auto');
  await screenshots(page, 'values-history');
  await reveal.click();
  await expect(pane).toContainText(LEAK);
  await page.getByRole('tab', { name: 'Value' }).click();
  await reveal.click();
  await page.getByTestId('value-string-data').click();
  await expect(pane).toContainText('password: hunter2hunter2');

  await show(page, locked);
  await expect(page.getByTestId('value-encrypted')).toContainText('aescbc, key key1');
  await screenshots(page, 'values-encrypted');
  await page.getByTestId('value-keys').click();
  await expectAccessible(page, 'encryption-dialog');
  await page
    .getByTestId('encryption-chooser')
    .setInputFiles(upload('enc.yaml', ENCRYPTION_CONFIGURATION));
  await expect(pane).toContainText('password: <masked');
  await page.getByTestId('value-keys').click();
  await screenshots(page, 'values-keys');
  await page.getByTestId('encryption-forget').click();
  await expect(page.getByTestId('value-encrypted')).toBeVisible();
  await show(page, key);
  await expect(pane).toContainText('password: <masked');
});

test('Kubernetes objects are YAML in the key pane and in a watch', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3 }) => {
  const { key, value } = storedObject('/registry/deployments/shop/web');
  await etcd3.put(key).value(value);
  await show(page, key);
  await expect(page.getByTestId('key-value')).toContainText('kind: Deployment');
  await screenshots(page, 'values-object');
  await expect(page.getByTestId('key-value')).not.toContainText('managedFields');
  await page.getByTestId('value-managed').click();
  await expect(page.getByTestId('key-value')).toContainText('managedFields');

  await page.evaluate(
    "location.hash = location.hash.replace(/keys.*/, 'watch?key=/registry/&prefix=1')",
  );
  await expect(page.getByTestId('watch-waiting')).toBeVisible();
  await expect(page.getByTestId('watch-status')).toHaveText('Live');
  const long = '/registry/deployments/monitoring-production-eu-west/kube-prometheus-stack-operator';
  await etcd3.put(long).value(value);
  await etcd3.put('/registry/secrets/shop/db').value(secret({ password: 'hunter2' }));
  await etcd3.put('/registry/secrets/shop/db').value(secret({ password: 'hunter2hunter2' }));
  const rows = page.getByTestId('watch-event');
  await expect(rows).toHaveText([
    /Deployment\s*spec: \{/,
    /Secret · masked/,
    /password:\s+<masked/,
  ]);
  await rows.last().click();
  await expect(page.getByTestId('watch-diff')).toContainText('password: <masked');
  await expect(page.locator('body')).not.toContainText(LEAK);
  await screenshots(page, 'values-watch');
  await page.getByTestId('value-reveal').click();
  await expect(page.getByTestId('watch-diff')).toContainText(LEAK);
  await rows.nth(1).click();
  await expect(page.getByTestId('watch-value')).toContainText('password: <masked');
  await page.getByTestId('watch-search').fill('kind: deployment');
  await expect(rows).toHaveCount(1);
});
