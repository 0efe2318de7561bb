/** Reads what `KeyName` components show, which differs from their text when they are cut. */
import type { Locator } from '@playwright/test';

export interface DrawnName {
  /** The complete key. */
  key: string;
  /** The start of the key that a heading shows instead. */
  folder: string;
  /** The visible text, with an ellipsis for each cut, and without the folder that a heading shows. */
  text: string;
  isCut: boolean;
  /** Whether the visible text overflows its box. */
  isClipped: boolean;
}

export function readKeyNames(within: Locator): Promise<DrawnName[]> {
  return within.locator('[data-key-name]:visible').evaluateAll((names) =>
    names.map((name) => {
      const line = name.querySelector('bdi') ?? name;
      const parts = [...line.children].filter((part) => getComputedStyle(part).fontSize !== '0px');
      return {
        key: name.textContent ?? '',
        folder: name.querySelector('[data-omitted]')?.textContent ?? '',
        text: parts.map((part) => (part.matches('[data-gap]') ? '…' : part.textContent)).join(''),
        isCut: parts.some((part) => part.matches('[data-gap]')),
        isClipped: line.scrollWidth > line.clientWidth + 1,
      };
    }),
  );
}
