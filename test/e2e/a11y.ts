import { expect, type Page } from '@playwright/test';
import axe from 'axe-core';

/** Returns the accessibility violations that axe finds in the current page. */
export async function stumbles(page: Page, part = ':root'): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  return page.evaluate(async (part) => {
    const { axe: judge } = window as unknown as { axe: typeof axe };
    const { violations } = await judge.run(part, { resultTypes: ['violations'] });
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map(({ html }) => `${id} (${help}): ${html.slice(0, 160)}`),
    );
  }, part);
}

/** Checks a dialog that is open or opening. test/support/dialogs.test.ts ensures that every dialog is checked. */
export async function expectAccessible(page: Page, dialog: string): Promise<void> {
  const part = `dialog[open][data-testid=${dialog}]`;
  await expect(page.locator(part)).toBeVisible();
  // Wait for the fade-in, during which the text has too little contrast.
  await page
    .locator(part)
    .evaluate((box) => Promise.all(box.getAnimations().map((one) => one.finished)));
  expect(await stumbles(page, part), dialog).toEqual([]);
}

/** Waits until the UI has reacted to a new window size, which it learns only with the next frame. */
async function waitForFrame(page: Page): Promise<void> {
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
}

/** Returns the controls in the UI or the open dialog that cannot be scrolled to a clickable position. */
export async function outOfReach(page: Page): Promise<string[]> {
  await waitForFrame(page);
  return page.evaluate(() => {
    const controls = (document.querySelector('dialog[open]') ?? document).querySelectorAll(
      'button, input, select, textarea, a[href]',
    );
    const isMet = (control: Element) => {
      control.scrollIntoView({ block: 'nearest', inline: 'nearest' });
      const { left, top, width, height } = control.getBoundingClientRect();
      // Check near the edges too, because a button can be partly covered while its center is not.
      return [0.1, 0.5, 0.9].every((share) => {
        const hit = document.elementFromPoint(left + width * share, top + height / 2);
        return hit !== null && (control.contains(hit) || hit.closest('label')?.contains(control));
      });
    };
    return [...controls]
      .filter((control) => control.checkVisibility({ opacityProperty: true }))
      .filter((control) => control.closest('.sr-only, [aria-hidden="true"]') === null)
      .filter((control) => !isMet(control))
      .map(({ outerHTML }) => outerHTML.slice(0, 160));
  });
}

/** Returns the parts of a view that scroll horizontally, and any truncated headers, sentences and buttons. */
export async function cutOff(page: Page): Promise<string[]> {
  await waitForFrame(page);
  return page.evaluate(() => {
    const isWide = (element: Element) =>
      element.clientWidth > 1 && element.scrollWidth > element.clientWidth + 1;
    const sideways = [...document.querySelectorAll('main *')].filter(
      (element) =>
        element.checkVisibility() &&
        isWide(element) &&
        /auto|scroll/.test(getComputedStyle(element).overflowX),
    );
    const texts = document.querySelectorAll(
      'main :is(h1, h2:not(.sr-only), .say, .th > :not(:has(.sr-only)), button)',
    );
    const cut = [...texts]
      .filter((text) => text.checkVisibility() && getComputedStyle(text).overflow !== 'visible')
      .filter((text) => isWide(text) || text.scrollHeight > text.clientHeight + 3);
    return [...sideways, ...cut].map(({ outerHTML }) => outerHTML.slice(0, 160));
  });
}

export interface Stop {
  /** The name of the focused element. */
  name: string;
  /** True if it has a visible focus indicator. */
  isMarked: boolean;
  region: string;
}

/** The number of Tab presses between checks of the result. */
const TABS_AT_ONCE = 20;

/** Presses Tab from the top of the document until the focus wraps around, and returns the tab stops. */
export async function tabWalk(page: Page, max = 120): Promise<Stop[]> {
  await page.evaluate(() => {
    const walk = { stops: [] as Stop[], isRound: false };
    Object.assign(window, { walk });
    const seen = new Set<Element>();
    const marks = (element: Element | null, pseudo?: string) => {
      if (element === null) return false;
      const { outlineStyle, outlineWidth, outlineColor } = getComputedStyle(element, pseudo);
      const isClear = /, 0\)$|transparent/.test(outlineColor);
      return outlineStyle !== 'none' && Number.parseFloat(outlineWidth) >= 1 && !isClear;
    };
    // A region takes the focus from a button that disappears, such as Cancel when a scan ends. The page has no frame.
    const isFramedRegion = (element: Element) =>
      element.matches('[data-entered]') &&
      (element.matches('main') || getComputedStyle(element, '::after').borderStyle === 'solid');
    // Tabbing starts from the last click, so focus a temporary element to start from the top.
    const top = document.createElement('button');
    document.body.prepend(top);
    top.focus();
    top.remove();
    const note = ({ target: at }: FocusEvent) => {
      if (!(at instanceof HTMLElement)) return;
      walk.isRound ||= seen.has(at);
      if (walk.isRound) return document.removeEventListener('focusin', note);
      seen.add(at);
      const row = document.getElementById(at.getAttribute('aria-activedescendant') ?? '');
      const isField = at instanceof HTMLInputElement || at instanceof HTMLTextAreaElement;
      walk.stops.push({
        name:
          at.getAttribute('aria-label') ??
          (isField ? at.labels?.[0]?.textContent : undefined) ??
          at.textContent?.trim().slice(0, 40) ??
          '',
        isMarked:
          marks(at) ||
          marks(at, '::after') ||
          marks(at.parentElement) ||
          marks(row) ||
          isFramedRegion(at),
        region: at.closest('.title, .cluster-list, .nav, .main')?.className.split(' ')[0] ?? '',
      });
    };
    document.addEventListener('focusin', note);
  });
  const walked = () =>
    page.evaluate(() => (window as unknown as { walk: { stops: Stop[]; isRound: boolean } }).walk);
  for (let pressed = 0; pressed < max; pressed += TABS_AT_ONCE) {
    for (let i = 0; i < TABS_AT_ONCE; i++) await page.keyboard.press('Tab');
    if ((await walked()).isRound) break;
  }
  return (await walked()).stops;
}
