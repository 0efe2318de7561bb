/** A page of Chromium in a new profile, whose loads and actions are timed by probe.ts. */
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrowserContext, Locator, Page } from '@playwright/test';
import { openChromium } from '../../e2e/hosts.ts';
import { awaitFrame, type Expectation, type Timing } from './probe.ts';

const VIEWPORT = { width: 1360, height: 860 };
const TIMEOUT_MS = 30_000;
/** The pause before each action. It outlasts every debounce, so that the action counts as a single input. */
const REST_MS = 350;
/** The time between pointing at a target and pressing it. */
const HOVER_MS = 250;

/** Prepares an input, such as by pointing at a button, and returns the function that sends it. */
export type Input = () => Promise<() => Promise<void>>;

/** What an earlier run has left in the browser. */
export type Profile = Awaited<ReturnType<BrowserContext['storageState']>>;

export class TimedPage {
  readonly page: Page;
  readonly #reports = new EventEmitter();

  private constructor(page: Page) {
    this.page = page;
  }

  static async open(storageState: Profile = { cookies: [], origins: [] }): Promise<TimedPage> {
    const context = await (await openChromium()).newContext({ viewport: VIEWPORT, storageState });
    const timed = new TimedPage(await context.newPage());
    timed.page.setDefaultTimeout(TIMEOUT_MS);
    await timed.page.exposeFunction('reportTiming', (timing: Timing) => {
      timed.#reports.emit('timing', timing);
    });
    return timed;
  }

  /** Returns the milliseconds from calling `start`, which returns an address, until its page shows the result. */
  async timeStart(start: () => Promise<string>, result: readonly Expectation[]): Promise<number> {
    const script = await this.page.addInitScript(awaitFrame, result);
    await sleep(REST_MS);
    const startedAtMs = Date.now();
    const { shownAtMs } = await this.#timingOf(result, async () => {
      await this.page.goto(await start(), { waitUntil: 'commit' });
    });
    await script.dispose();
    return shownAtMs - startedAtMs;
  }

  /** Returns the milliseconds from the input event to the frame that shows the result. */
  async time(input: Input, result: readonly Expectation[]): Promise<number> {
    await sleep(REST_MS);
    await this.page.evaluate(
      'new Promise((idle) => requestIdleCallback(() => idle(), { timeout: 1000 }))',
    );
    const send = await input();
    const { elapsedMs } = await this.#timingOf(result, async () => {
      await this.page.evaluate(awaitFrame, result);
      await send();
    });
    if (!Number.isFinite(elapsedMs)) throw new Error('the result was shown before the input');
    return elapsedMs;
  }

  async waitFor(result: readonly Expectation[]): Promise<void> {
    await this.#timingOf(result, () => this.page.evaluate(awaitFrame, result));
  }

  /** Unlike a locator's own click, this runs none of Playwright's checks while the time is measured. */
  click(target: Locator, hovers = false): Input {
    return async () => {
      const box = await target.boundingBox();
      if (box === null) throw new Error(`${target} is not visible`);
      const { mouse } = this.page;
      const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
      if (hovers) await mouse.move(x, y).then(() => sleep(HOVER_MS));
      return () => mouse.click(x, y);
    };
  }

  press(key: string): Input {
    return async () => () => this.page.keyboard.press(key);
  }

  close(): Promise<void> {
    return this.page.context().close();
  }

  async #timingOf(result: readonly Expectation[], act: () => Promise<void>): Promise<Timing> {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const reported = once(this.#reports, 'timing', { signal }).catch(() => {
      throw new Error(`the page did not show ${JSON.stringify(result)}`);
    });
    const [[timing]] = await Promise.all([reported, act()]);
    return timing as Timing;
  }
}
