/** Measures the text of the open view, and describes whatever cannot be read. */
import type { Locator, Page } from '@playwright/test';
import { type DrawnName, readKeyNames } from './key-names.ts';

/** From this window width, labels and last segments must be complete. */
const ROOMY_PX = 1280;
const MAX_WHOLE_SEGMENT_CHARS = 45;
const LONG_SEGMENT_CHARS = 30;
/** One cut before the folder that tells keys apart, one after it, and one in the last segment. */
const MAX_CUTS = 3;

interface Overflows {
  /** Texts that leave their cell, or are cut without an ellipsis. */
  spilled: string[];
  /** Headings, buttons and tabs that end in an ellipsis. */
  shortened: string[];
  /** Elements that scroll horizontally. */
  sideways: string[];
}

function readOverflows(page: Page): Promise<Overflows> {
  return page.evaluate(() => {
    const CELL = '[role=gridcell], [role=cell], [role=rowheader], [role=columnheader]';
    // The size of a treemap's tile follows its data, not its label.
    const LABEL =
      'h1, h2, h3, button:not([data-testid=space-tile]), [role=tab], [role=columnheader]';
    const main = document.querySelector('main') ?? document.body;
    const found: Overflows = { spilled: [], shortened: [], sideways: [] };

    /** Returns the nearest cell or clipping element that the box leaves. */
    const boundaryOf = (box: DOMRect, inside: Element): Element | null => {
      for (let one: Element | null = inside; one !== null; one = one.parentElement) {
        const { overflowX, display } = getComputedStyle(one);
        if (display === 'inline' || display === 'contents') continue;
        if (overflowX === 'visible' && !one.matches(CELL)) continue;
        const { left, right } = one.getBoundingClientRect();
        if (box.left < left - 1 || box.right > right + 1) return one;
      }
      return null;
    };
    const check = (text: string, box: DOMRect, parent: Element, mayShorten: boolean): void => {
      if (box.width === 0 || parent.closest('.sr-only') !== null) return;
      if (!parent.checkVisibility({ visibilityProperty: true })) return;
      const boundary = boundaryOf(box, parent);
      if (boundary === null) return;
      const { textOverflow, display, clipPath } = getComputedStyle(boundary);
      // A container query has left this text to screen readers, as .sr-only does.
      if (clipPath === 'inset(50%)') return;
      // A flex or grid container draws no ellipsis.
      const hasEllipsis = textOverflow === 'ellipsis' && !/flex|grid/.test(display);
      if (!hasEllipsis || !mayShorten) found.spilled.push(text);
      else if (parent.closest(LABEL) !== null) found.shortened.push(text);
    };

    const walker = document.createTreeWalker(main, NodeFilter.SHOW_TEXT);
    const range = document.createRange();
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const [text, parent] = [node.textContent?.trim() ?? '', node.parentElement];
      if (text === '' || parent === null || parent.closest('[data-key-name]') !== null) continue;
      range.selectNodeContents(node);
      check(text, range.getBoundingClientRect(), parent, true);
    }
    // A key cuts itself, so its box must fit.
    for (const name of main.querySelectorAll('[data-key-name]')) {
      check(name.textContent ?? '', name.getBoundingClientRect(), name, false);
    }

    for (const element of [
      document.documentElement,
      document.body,
      main,
      ...main.querySelectorAll('*'),
    ]) {
      const scrolls =
        element.contains(main) || /auto|scroll/.test(getComputedStyle(element).overflowX);
      if (scrolls && element.checkVisibility() && element.scrollWidth > element.clientWidth + 1) {
        found.sideways.push(element.outerHTML.slice(0, 120));
      }
    }
    return found;
  });
}

function lastSegmentOf(key: string): string {
  return /[^/]*\/?$/.exec(key)?.[0] ?? '';
}

/**
 * Returns 1, unless one cut cannot keep the key apart from others with its last segment. That is so if they differ from
 * it in several folders, or if a narrow window has no space for such a folder beside a long segment.
 */
function allowedCuts({ key }: DrawnName, all: readonly DrawnName[], isRoomy: boolean): number {
  const segment = lastSegmentOf(key);
  const folders = key.split('/');
  const rivals = all.filter((other) => other.key !== key && lastSegmentOf(other.key) === segment);
  const places = new Set(
    rivals.map((other) => other.key.split('/').findIndex((folder, i) => folder !== folders[i])),
  );
  const isCramped = !isRoomy && rivals.length > 0 && segment.length > LONG_SEGMENT_CHARS;
  return isCramped ? MAX_CUTS : Math.max(1, places.size);
}

function problemsOfName(name: DrawnName, all: readonly DrawnName[], isRoomy: boolean): string[] {
  const { key, text, isClipped } = name;
  const segment = lastSegmentOf(key);
  const cuts = text.split('…').length - 1;
  const mustBeWhole = isRoomy && segment.length <= MAX_WHOLE_SEGMENT_CHARS;
  return [
    isClipped && `The key ${key} overflows as ${text}`,
    cuts > allowedCuts(name, all, isRoomy) && `The key ${key} is cut ${cuts} times: ${text}`,
    mustBeWhole && !text.endsWith(segment) && `The last segment of ${key} is cut: ${text}`,
  ].filter((problem) => problem !== false);
}

/** Rows below different folder headings are told apart by those. */
function lookalikes(names: readonly DrawnName[]): string[] {
  const keyByLook = new Map<string, string>();
  return names.flatMap(({ key, folder, text }) => {
    const other = keyByLook.get(folder + text) ?? key;
    keyByLook.set(folder + text, key);
    return other === key ? [] : `The keys ${other} and ${key} both read ${text}`;
  });
}

/** Returns a sentence for each text of the view that is clipped, and for each key of `list` that looks like another. */
export async function clippedText(page: Page, list: Locator): Promise<string[]> {
  const isRoomy = (await page.evaluate(() => window.innerWidth)) >= ROOMY_PX;
  const { spilled, shortened, sideways } = await readOverflows(page);
  const names = await readKeyNames(page.locator('main'));
  const problems = [
    ...spilled.map((text) => `This text overflows without a cut: ${text}`),
    ...(isRoomy ? shortened : []).map((text) => `This label is clipped: ${text}`),
    ...sideways.map((html) => `This element scrolls sideways: ${html}`),
    ...names.flatMap((name) => problemsOfName(name, names, isRoomy)),
    ...lookalikes(await readKeyNames(list)),
  ];
  return [...new Set(problems)];
}
