import { expect, it } from 'vitest';
import type { EncryptionGroup, Inventory } from '#contract/kubernetes/inventory.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import EncryptionTable from './EncryptionTable.svelte';
import { InventoryModel } from './inventory-model.svelte.ts';

function textOf(keyIds: (string | null)[], opened: string | null = null): string {
  const encryption = keyIds.map((keyId, i): EncryptionGroup => {
    const keys = [new TextEncoder().encode(`/registry/secrets/shop/secret${i}`)];
    return { provider: 'kms', keyName: 'vault', keyId, count: 1, secrets: 1, keys };
  });
  const model = new InventoryModel(new FakeClient().client, 'c1');
  model.open(null, opened);
  const inventory = { encryption, isRestricted: false } as Inventory;
  return renderInApp(EncryptionTable, { model, inventory, store: '/registry/' }).view.textContent;
}

it('lists each KMS key, and claims that no other is used only if every value names its key', () => {
  expect(textOf(['key-2025', 'key-2026'])).toMatch(/only the listed keys.*key-2025.*key-2026/s);
  const text = textOf(['key-2026', null]);
  expect(text).toContain('The key of 1 object is unknown');
  expect(text).not.toContain('only the listed keys');
});

it('opens the objects of one key by its ID, and those of all keys by the name of the plugin', () => {
  expect(textOf(['a', 'b'], 'kms:vault:b').match(/secret\d/g)).toEqual(['secret1']);
  expect(textOf(['a', 'b'], 'kms:vault').match(/secret\d/g)).toEqual(['secret0', 'secret1']);
});

it('limits its statement about clear text to the scan, which may be old', () => {
  expect(textOf(['a'])).toContain('The scan found no Secret in clear text.');
});
