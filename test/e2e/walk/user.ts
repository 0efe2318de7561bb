import { createHash } from 'node:crypto';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import type { Driver } from './driver.ts';
import {
  type Control,
  focusControl,
  listControls,
  locateControl,
  readShortcutSheet,
} from './in-page.ts';
import { OPEN_VALUE, typeInValue } from './value-typing.ts';

/** This page mounts no view, so whatever a view leaves behind can be counted there. */
export const NO_VIEW = '#/add';
/** Input for any field: names that exist, numbers at their limits, broken syntax and unusual characters. */
const TEXTS = [
  ...[
    '',
    ' ',
    '/',
    '/config/',
    '/status/',
    'dev',
    'root',
    'checkout json',
    'a a',
    '订单 properties',
  ],
  ...['0', '1', '60', '-1', '1.5', '99999999999999999999', '7fffffffffffffff'],
  ...[
    '{"a":1}',
    '{"a":',
    '(',
    '"',
    '\\',
    '\\x00\\xff',
    '%',
    '<b>x</b>',
    '__proto__',
    'constructor',
  ],
  ...['\u202eabc', '🙂', 'x'.repeat(300)],
];
const KEYS = [
  'Tab',
  'Shift+Tab',
  'Enter',
  'Space',
  'Escape',
  'ArrowDown',
  'ArrowUp',
  'ArrowLeft',
  'ArrowRight',
];
const WIDTHS = [640, 1_000, 1_280, 1_920];
const KEY_NAMES: Record<string, string> = {
  mod: 'ControlOrMeta',
  Ctrl: 'Control',
  '⌘': 'Meta',
  '⌥': 'Alt',
  '⇧': 'Shift',
  Esc: 'Escape',
  '↑': 'ArrowUp',
  '↓': 'ArrowDown',
};
/** Dialogs can be nested, and Escape may first clear a field or close a menu. */
const MAX_ESCAPES = 4;

/** Converts "Ctrl K", "⌘K" or "mod+k" to Playwright's name for these keys. */
function toChord(keys: string): string {
  const parts = keys.split(/ |(?<=^mod)\+|(?<=[⌘⌥⇧])/).map((part) => KEY_NAMES[part] ?? part);
  const key = parts.pop() ?? '';
  return [...parts, key.length === 1 ? key.toLowerCase() : key].join('+');
}

/** The things that a user can do on any page. Each is one or more checked steps. */
export class User {
  /** How often each control has been used, by name. */
  readonly uses: Map<string, number> = new Map();
  readonly #driver: Driver;
  #seed = '';
  #choices = 0;

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  /** Makes the following choices independent of the earlier ones. */
  reseed(seed: string): void {
    this.#seed = seed;
    this.#choices = 0;
  }

  /** Orders the items by a hash of their names, so that a row which live data adds does not change the other choices. */
  shuffle<T>(items: readonly T[], nameOf: (item: T) => string = String): T[] {
    const salt = `${this.#seed} ${this.#choices++}`;
    const hash = (item: T) =>
      createHash('sha1')
        .update(`${salt} ${nameOf(item)}`)
        .digest('hex');
    return items
      .map((item) => ({ item, rank: hash(item) }))
      .sort((a, b) => a.rank.localeCompare(b.rank))
      .map(({ item }) => item);
  }

  choose<T>(items: readonly T[]): T {
    return items[this.shuffle([...items.keys()])[0] ?? 0] as T;
  }

  press(keys: string): Promise<void> {
    return this.#driver.step(`press ${keys}`, () =>
      this.#driver.page.keyboard.press(toChord(keys)),
    );
  }

  goTo(route: string): Promise<void> {
    return this.#driver.step(`go to ${route}`, () =>
      this.#driver.page.evaluate((hash) => location.assign(hash), route),
    );
  }

  resize(): Promise<void> {
    const size = { width: this.choose(WIDTHS), height: this.choose([480, 800]) };
    return this.#driver.step(`resize to ${size.width}x${size.height}`, () =>
      this.#driver.page.setViewportSize(size),
    );
  }

  /** Closes all menus and dialogs. A dialog ignores Escape while it runs an operation, and a reload closes that too. */
  async dismiss(): Promise<void> {
    for (let i = 0; i < MAX_ESCAPES && this.#driver.screen.hasOverlay; i++) await this.press('Esc');
    if (this.#driver.screen.hasOverlay) await this.#driver.reload();
  }

  /** Returns the shortcuts that the app has registered and enabled now, by group. */
  async readShortcuts(): Promise<string[][]> {
    await this.dismiss();
    await this.press(APP_SHORTCUTS.shortcuts);
    const groups = await this.#driver.page.evaluate(readShortcutSheet);
    await this.dismiss();
    return groups;
  }

  /** Opens the command palette, and returns the names of its items. */
  async openPalette(): Promise<string[]> {
    await this.dismiss();
    await this.press(APP_SHORTCUTS.palette);
    return (await this.listControls()).map(({ name }) => name);
  }

  listControls(region = 'body'): Promise<Control[]> {
    return this.#driver.page.evaluate(listControls, region);
  }

  /** Clicks the first control with this name, if there is one. */
  async click(name: string): Promise<void> {
    const index = (await this.listControls()).findIndex((control) => control.name === name);
    if (index !== -1) await this.#click(name, index, 'click');
  }

  /** Takes one random action. `shortcuts` are those of the current view. */
  async improvise(shortcuts: readonly string[]): Promise<void> {
    const actions: [weight: number, act: () => Promise<unknown>][] = [
      [24, () => this.#useControl('main')],
      [2, () => this.#useControl('body')],
      [5, () => this.press(this.choose(KEYS))],
      [4, () => this.press(this.choose([...shortcuts, 'Esc']))],
      [2, () => this.#scroll()],
      [1, () => this.resize()],
      [1, () => this.openPalette()],
      [1, () => this.#driver.reload()],
    ];
    if (await this.#hasOpenValue()) actions.push([6, () => this.typeInOpenValue(false)]);
    await this.choose(actions.flatMap(([weight, act]) => Array<typeof act>(weight).fill(act)))();
  }

  async #hasOpenValue(): Promise<boolean> {
    const { page, screen } = this.#driver;
    return !screen.hasOverlay && (await page.locator(OPEN_VALUE).first().isVisible());
  }

  /** Places the caret, or selects a word or a line, in the open value's viewer or editor, and types there. */
  async typeInOpenValue(isAlone: boolean): Promise<void> {
    const { page } = this.#driver;
    const [box] = await page
      .locator(OPEN_VALUE)
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
    if (box === undefined || !(await this.#hasOpenValue())) return;
    const clickCount = this.choose([1, 2, 3]);
    const [x, y] = [
      box.x + this.choose([70, 140]),
      box.y + Math.min(box.height / 2, this.choose([18, 58, 158])),
    ];
    await this.#driver.step(`click ${clickCount}× in the value`, () =>
      page.mouse.click(x, y, { clickCount }),
    );
    await typeInValue(this.#driver, isAlone);
  }

  #scroll(): Promise<void> {
    const pixels = this.choose([-5_000, -300, 300, 5_000]);
    return this.#driver.step(`scroll by ${pixels}`, () => this.#driver.page.mouse.wheel(0, pixels));
  }

  /** Uses a random control. It usually prefers the least used ones, so that a long walk reaches all of them. */
  async #useControl(region: string): Promise<void> {
    const controls = await this.listControls(region);
    const names = this.shuffle([...new Set(controls.map(({ name }) => name))]);
    const countUses = (name: string): number => this.uses.get(name) ?? 0;
    if (this.choose([true, true, false])) names.sort((a, b) => countUses(a) - countUses(b));
    const [name] = names;
    if (name === undefined) return this.dismiss();
    const index = this.choose([...controls.keys()].filter((at) => controls[at]?.name === name));
    const { page } = this.#driver;
    switch (controls[index]?.kind) {
      case 'field':
        await this.type(name, index, this.choose(TEXTS));
        return this.choose([true, false]) ? this.press('Enter') : undefined;
      case 'select':
        this.#countUse(name);
        await this.#driver.step(`focus ${name}`, () => page.evaluate(focusControl, index));
        return this.press(this.choose(['ArrowDown', 'ArrowUp', 'End']));
      case 'row':
        return this.#click(
          name,
          index,
          this.choose(['click', 'click', 'double-click', 'right-click', 'shift-click'] as const),
        );
      default:
        return this.#click(name, index, 'click');
    }
  }

  #countUse(name: string): void {
    this.uses.set(name, (this.uses.get(name) ?? 0) + 1);
  }

  /** Does nothing if the control is gone or covered. */
  async #click(
    name: string,
    index: number,
    how: 'click' | 'double-click' | 'right-click' | 'shift-click',
  ): Promise<void> {
    this.#countUse(name);
    const { page } = this.#driver;
    const point = await page.evaluate(locateControl, index);
    if (point === null) return;
    await this.#driver.step(`${how} ${name}`, async () => {
      if (how === 'shift-click') await page.keyboard.down('Shift');
      await page.mouse.click(point.x, point.y, {
        button: how === 'right-click' ? 'right' : 'left',
        clickCount: how === 'double-click' ? 2 : 1,
      });
      if (how === 'shift-click') await page.keyboard.up('Shift');
    });
  }

  /** Replaces the text of a field, which is at `index` in the last list of controls. */
  async type(name: string, index: number, text: string): Promise<void> {
    const { keyboard } = this.#driver.page;
    await this.#click(name, index, 'click');
    await this.#driver.step(`type ${JSON.stringify(text.slice(0, 30))}`, async () => {
      await keyboard.press('ControlOrMeta+a');
      await (text === '' ? keyboard.press('Backspace') : keyboard.insertText(text));
    });
  }
}
