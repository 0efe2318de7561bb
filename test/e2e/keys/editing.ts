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
  action: 'move' | 'copy' | 'lease' | 'delete' | 'discard' | 'metadata' | 'watch',
): Promise<void> {
  await page.getByTestId('key-menu').click();
  await page.getByTestId(`menu-key-${action}`).click();
}

/** Selects the entire result, and chooses an item of the selection's menu. */
export async function changeAllListed(
  page: Page,
  action: 'copy' | 'move' | 'lease' | 'delete',
): Promise<void> {
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-select-all').click();
  await page.getByTestId('keys-marked-more').click();
  await page.getByTestId(`menu-bulk-${action}`).click();
}

/** Opens the preview of an import. */
export async function importFrom(page: Page, path: string): Promise<void> {
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-import').click();
  await page.getByTestId('import-file').setInputFiles(path);
  await expect(page.getByTestId('import-form')).toHaveAttribute('data-phase', 'checked');
}
