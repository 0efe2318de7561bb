import { expect, type Page } from '@playwright/test';

/** Saves all unsaved changes through their review. */
export async function saveChanges(page: Page): Promise<void> {
  await page.getByTestId('changes-review').click();
  await page.getByTestId('changes-save').click();
  await expect(page.getByTestId('changes-dialog')).toBeHidden();
}

/** Chooses an item of the open key's ⋯ menu. */
export async function keyAction(
  page: Page,
  action: 'delete' | 'discard' | 'metadata' | 'watch',
): Promise<void> {
  await page.getByTestId('key-menu').click();
  await page.getByTestId(`menu-key-${action}`).click();
}
