import { test } from '@playwright/test';
import { findMisreportedDenial } from './denials.ts';
import type { Driver } from './driver.ts';
import { LiveChecks } from './live-checks.ts';
import type { Scene } from './live-scenes.ts';
import { CHANGES } from './live-values.ts';
import { TwoWindows } from './two-windows.ts';
import { NO_VIEW, User } from './user.ts';
import type { Writer } from './writer.ts';

const SCENE_SIZE = { width: 1_280, height: 800 };
const VIEW_ITEM = 'palette-view-';
const STEPS_IN_REPORT = 30;
const ACTIONS_IN_DIALOG = 6;
/** The writer writes during one of this many random actions, and again after it. */
const ACTIONS_PER_WRITE = 3;
/** The open value becomes short while it is hidden after one of this many random actions. */
const ACTIONS_PER_SHRINK = 10;
/** A walk that is not thorough looks for leaks only in its first views, because each check loads the view again. */
const QUICK_LEAK_CHECKS = 2;

export interface WalkPlan {
  seed: number;
  /** Limits the actions to these views and their own shortcuts. The others are only opened, with their shortcut sheet. */
  activeViews?: readonly string[];
  /** The walk visits every view once, and in each further cluster repeats this many. */
  repeatedViews: number;
  /** The number of random actions in each visit. */
  actions: number;
  /** Also chooses every item of each menu and of the palette, and looks for leaks in every view and its dialogs. */
  isThorough: boolean;
  /** Starts with two windows in the first cluster. `controls` limits the choices at each level of a view. */
  twoWindows?: { dataDir: string; controls: number; skipsRest?: true };
  /** Another client of each cluster, by its ID, and the scenes that are played in the first cluster that has their view. */
  live?: { writers: ReadonlyMap<string, Writer>; scenes: readonly Scene[]; skipsRest?: true };
  /** The user may read only some keys, so each view is checked for how it reports the denials. */
  isRestricted?: true;
  /** The shell command that repeats the walk. */
  command: string;
  /** Returns the IDs of the clusters, and makes them usable again if the walk has stopped or locked them. */
  prepareClusters(): Promise<string[]>;
}

/** A seeded walk through the views that the running app offers. */
export class Walk {
  /** Each visit as `cluster/view language`. */
  readonly visits: string[] = [];
  /** The saved values that survived a write of the second window. */
  readonly sharedValues: string[] = [];
  readonly live: LiveChecks;
  readonly #driver: Driver;
  readonly #user: User;
  readonly #plan: WalkPlan;
  /** The shortcuts, menus and palette items that have been tried, so that those of the shell are tried only once. */
  readonly #tried = new Set<string>();
  /** The groups of shortcuts that exist without a view. */
  #shellGroups: string[][] = [];
  #leakChecks = 0;

  constructor(driver: Driver, plan: WalkPlan) {
    this.#driver = driver;
    this.#user = new User(driver);
    this.live = new LiveChecks(driver, this.#user);
    this.#plan = plan;
  }

  /** Rejects with the problem, the seed, the last steps and the command that repeats the walk. */
  run(): Promise<void> {
    // Outside a test step, each call to Playwright searches all earlier calls for its parent, which takes quadratic time.
    return test.step('walk', () => this.#visitClusters());
  }

  async #visitClusters(): Promise<void> {
    const { seed, command } = this.#plan;
    try {
      await this.#driver.reload();
      await this.#user.goTo(NO_VIEW);
      this.#shellGroups = await this.#user.readShortcuts();
      const ids = await this.#plan.prepareClusters();
      for (const [index, id] of ids.entries()) await this.#visitCluster(id, index);
    } catch (cause) {
      const { steps, page } = this.#driver;
      const report = [
        cause instanceof Error ? cause.message : String(cause),
        `The walk with seed ${seed} failed in step ${steps.length}, at ${new URL(page.url()).hash}. Its last steps were:`,
        ...steps.slice(-STEPS_IN_REPORT).map((step) => `  ${step}`),
        `To repeat it: ${command}`,
      ];
      throw new Error(report.join('\n'), { cause });
    }
  }

  async #visitCluster(id: string, index: number): Promise<void> {
    const user = this.#user;
    await user.goTo(`#/c/${id}/overview`);
    const items = (await user.openPalette()).filter((name) => name.startsWith(VIEW_ITEM));
    const views = items.map((item) => item.slice(VIEW_ITEM.length));
    // A remote cluster's ID is random, so it must not affect the choices.
    const seed = `${this.#plan.seed} ${index}`;
    // The scenes come first, because random actions may lock or stop the cluster.
    for (const view of views) await this.#playScenes(id, view);
    if (this.#plan.live?.skipsRest) return;
    if (index === 0) await this.#visitInTwoWindows(id, views);
    if (this.#plan.twoWindows?.skipsRest) return;
    user.reseed(seed);
    let repeats = 0;
    for (const view of user.shuffle(items).map((item) => item.slice(VIEW_ITEM.length))) {
      const isDue = this.#isNew(`view ${view}`) || repeats++ < this.#plan.repeatedViews;
      if (!isDue) continue;
      user.reseed(`${seed} ${view}`);
      await this.#visit(id, view);
    }
  }

  async #visitInTwoWindows(clusterId: string, views: readonly string[]): Promise<void> {
    const { twoWindows, activeViews = views, seed } = this.#plan;
    if (twoWindows === undefined) return;
    const second = await this.#driver.openSecondWindow();
    const windows = new TwoWindows(this.#driver, second, twoWindows.dataDir);
    for (const view of activeViews) {
      await this.#plan.prepareClusters();
      await windows.visit(`#/c/${clusterId}/${view}`, `${seed} ${view}`, twoWindows.controls);
    }
    await windows.changeAppearance();
    this.sharedValues.push(...windows.checked);
    await second.page.close();
  }

  async #visit(clusterId: string, view: string): Promise<void> {
    const user = this.#user;
    const { actions, isThorough } = this.#plan;
    const route = `#/c/${clusterId}/${view}`;
    await this.#plan.prepareClusters();
    // Chinese comes up more often, because only it can show a missing translation.
    const language = user.choose(['zh', 'zh', 'zh', 'en']);
    if (this.#driver.screen.isChinese !== (language === 'zh')) {
      await user.openPalette();
      await user.click(`palette-language-${language}`);
    }
    await user.dismiss();
    await user.goTo(route);
    this.visits.push(`${clusterId}/${view} ${this.#driver.screen.isChinese ? 'zh' : 'en'}`);

    if (this.#plan.isRestricted) await this.#checkDenials();
    if (this.#plan.activeViews?.includes(view) === false) {
      await this.#driver.linger();
      await user.readShortcuts();
      return;
    }
    const shortcuts = await this.#pressShortcuts(route);
    await this.#openMenus(route);
    if (isThorough) await this.#runPaletteItems(route);
    const writer = this.#plan.live?.writers.get(clusterId);
    for (let i = 0; i < actions; i++) {
      if (writer === undefined || i % ACTIONS_PER_WRITE !== 1) await user.improvise(shortcuts);
      else {
        await this.live.writeDuring(writer, () => user.improvise(shortcuts));
        await this.live.rewrite(writer, [user.choose(CHANGES)]);
      }
      if (writer !== undefined && view === 'keys' && i % ACTIONS_PER_SHRINK === 1) {
        await this.live.shrinkWhileHidden(writer);
        await user.typeInOpenValue(false);
      }
    }
    if (writer !== undefined && isThorough) await this.live.raceButtons(writer, route);
    await this.#driver.linger();
    // A selection or a dialog's result may have enabled more shortcuts and menus.
    if (isThorough) {
      await this.#returnTo(route);
      await this.#pressShortcuts(route);
      await this.#openMenus(route);
    }

    await user.dismiss();
    if (!isThorough && this.#leakChecks++ >= QUICK_LEAK_CHECKS) return;
    await user.goTo(NO_VIEW);
    await this.#driver.checkLeaks(async () => {
      await user.goTo(route);
      if (isThorough) for (const keys of shortcuts) await this.#pressAndReturn(keys, route);
      await user.goTo(NO_VIEW);
    });
  }

  async #playScenes(clusterId: string, view: string): Promise<void> {
    const [driver, user] = [this.#driver, this.#user];
    const writer = this.#plan.live?.writers.get(clusterId);
    const route = `#/c/${clusterId}/${view}`;
    for (const { view: its, name, kinds, play } of this.#plan.live?.scenes ?? []) {
      if (writer === undefined || its !== view || !this.#isNew(`scene ${view} ${name}`)) continue;
      await user.dismiss();
      await user.goTo(NO_VIEW);
      await driver.step(`scene: ${name}`, async () => {
        await driver.page.setViewportSize(SCENE_SIZE);
        await writer.create(kinds);
      });
      await play({ driver, user, checks: this.live, writer, route });
    }
  }

  async #checkDenials(): Promise<void> {
    await this.#driver.linger();
    const problem = await findMisreportedDenial(this.#driver.page);
    if (problem !== null) throw new Error(problem);
  }

  #isNew(name: string): boolean {
    const isNew = !this.#tried.has(name);
    this.#tried.add(name);
    return isNew;
  }

  #isAt(route: string): boolean {
    return this.#driver.page.url().includes(route);
  }

  async #returnTo(route: string): Promise<void> {
    await this.#user.dismiss();
    if (!this.#isAt(route)) await this.#user.goTo(route);
  }

  async #pressAndReturn(keys: string, route: string): Promise<void> {
    // A shortcut may have left the focus in a field, where the next one would be typed instead.
    await this.#driver.page.evaluate(() => {
      const { activeElement } = document;
      if (activeElement?.matches('input, textarea') || activeElement?.shadowRoot) {
        document.querySelector('main')?.focus();
      }
    });
    await this.#user.press(keys);
    await this.#returnTo(route);
  }

  /** Presses the shortcuts that have not been tried yet, and returns those of the view. */
  async #pressShortcuts(route: string): Promise<string[]> {
    const groups = await this.#user.readShortcuts();
    const own: string[] = [];
    for (const group of groups) {
      const isShell = this.#shellGroups.some(([first]) => first === group[0]);
      if (!isShell) own.push(...group);
      else if (this.#plan.activeViews !== undefined) continue;
      for (const keys of group) {
        if (!this.#isNew(`${isShell ? 'shell' : route} ${keys}`)) continue;
        await this.#pressAndReturn(keys, route);
      }
    }
    return own;
  }

  async #openMenus(route: string): Promise<void> {
    const user = this.#user;
    for (const { name, kind } of await user.listControls()) {
      if (kind !== 'menu' || !this.#isNew(name)) continue;
      await user.click(name);
      const isExplored = this.#plan.isThorough && this.#driver.screen.hasOverlay;
      const items = isExplored ? await user.listControls() : [];
      await this.#returnTo(route);
      for (const item of items) {
        if (!this.#isNew(`${route} ${item.name}`)) continue;
        await user.click(name);
        await this.#explore(item.name, route);
      }
    }
  }

  async #runPaletteItems(route: string): Promise<void> {
    for (const name of await this.#user.openPalette()) {
      if (name.startsWith('palette-language-') || !this.#isNew(name)) continue;
      await this.#user.openPalette();
      await this.#explore(name, route);
    }
    await this.#returnTo(route);
  }

  /** Chooses an item, and acts at random in the dialog or page that it opens, if any. */
  async #explore(item: string, route: string): Promise<void> {
    await this.#user.click(item);
    for (let i = 0; i < ACTIONS_IN_DIALOG; i++) {
      if (!this.#driver.screen.hasOverlay && this.#isAt(route)) break;
      await this.#user.improvise([]);
    }
    await this.#plan.prepareClusters();
    await this.#returnTo(route);
  }
}
