import type { CDPSession, Page } from '@playwright/test';
import type { Reach } from '../../support/walk-confinement.ts';
import { Gateway } from './gateway.ts';
import { installMemory, readScreen, type Screen } from './in-page.ts';
import { Translations } from './translations.ts';

/** Only a defect reaches this limit, because a step continues as soon as the page is ready. */
const SETTLE_TIMEOUT_MS = 120_000;
const POLL_MS = 15;
/** The focus and the texts may take a few frames to follow a step. Counting frames is independent of the machine's load. */
const MAX_BAD_FRAMES = 60;
/** A loading indicator appears after 150 ms. The page runs its timers in order, however slow the machine is. */
const LINGER_MS = 160;
/** A leak grows in every repetition. Caches and live data grow only in some. */
const LEAK_REPEATS = 6;
/** A toast or a badge has fewer nodes than this, and any view or dialog has more. */
const LEAK_NODES = 20;

export interface DriverOptions {
  reach: Reach;
  settleTimeoutMs?: number;
}

interface Usage {
  streams: string[];
  nodes: number;
}

/** Runs the steps of a walk, and checks the page after each. A failed check throws. */
export class Driver {
  readonly page: Page;
  readonly gateway: Gateway;
  /** The steps of all windows. */
  steps: string[] = [];
  /** The page after the last step. */
  screen: Screen = { isChinese: false, hasOverlay: false, lostFocus: null, loading: [], texts: [] };
  readonly #errors: string[] = [];
  readonly #translations: Translations;
  readonly #devTools: CDPSession;
  readonly settleTimeoutMs: number;
  readonly #options: DriverOptions;
  #stepPrefix = '';

  private constructor(page: Page, texts: Translations, tools: CDPSession, options: DriverOptions) {
    this.page = page;
    this.#translations = texts;
    this.#devTools = tools;
    this.#options = options;
    this.settleTimeoutMs = options.settleTimeoutMs ?? SETTLE_TIMEOUT_MS;
    this.gateway = new Gateway(options.reach, (text) => this.#errors.push(`Exception: ${text}`));
    // A scene's locator must fail with the walk's report, instead of waiting for the test's timeout.
    page.setDefaultTimeout(SETTLE_TIMEOUT_MS);
    page.on('pageerror', (error) =>
      this.#errors.push(`Exception: ${error.stack || error.message}`),
    );
    page.on('console', (message) => {
      if (message.type() !== 'error') return;
      this.#errors.push(`Console error: ${message.text()} ${message.location().url}`);
    });
  }

  /** Confines the page. That takes effect with the first `reload`. */
  static async attach(page: Page, options: DriverOptions, appUrl = page.url()): Promise<Driver> {
    const devTools = await page.context().newCDPSession(page);
    const driver = new Driver(page, await Translations.load(), devTools, options);
    await driver.gateway.attach(page, appUrl);
    await page.addInitScript(installMemory);
    return driver;
  }

  /** Opens the same address in another tab of the browser. */
  async openSecondWindow(): Promise<Driver> {
    const page = await this.page.context().newPage();
    const second = await Driver.attach(page, this.#options, this.page.url());
    second.steps = this.steps;
    second.#stepPrefix = 'second window: ';
    await second.#load('open', () => page.goto(this.page.url()));
    return second;
  }

  async step(description: string, act: () => Promise<unknown>): Promise<void> {
    this.steps.push(this.#stepPrefix + description);
    this.gateway.startStep();
    await act();
    await this.#settle();
  }

  reload(): Promise<void> {
    return this.#load('reload', () => this.page.reload());
  }

  #load(description: string, navigate: () => Promise<unknown>): Promise<void> {
    return this.step(description, async () => {
      await navigate();
      const timeout = SETTLE_TIMEOUT_MS;
      await this.page.waitForFunction(
        () => document.querySelector('[data-connection=open]') !== null,
        null,
        { timeout },
      );
    });
  }

  /** Stays in the view until its delayed loading indicators have appeared. */
  linger(): Promise<void> {
    return this.step('wait', () =>
      this.page.evaluate((ms) => new Promise((resolve) => setTimeout(resolve, ms)), LINGER_MS),
    );
  }

  /** Fails if `repeat`, which must end where it starts, leaves more streams or DOM nodes behind every time. */
  async checkLeaks(repeat: () => Promise<void>): Promise<void> {
    const first = await this.#measure();
    let last = first;
    let leaksStreams = true;
    let leaksNodes = true;
    for (let i = 0; i < LEAK_REPEATS; i++) {
      await repeat();
      const next = await this.#measure();
      leaksStreams &&= next.streams.length > last.streams.length;
      leaksNodes &&= next.nodes >= last.nodes + LEAK_NODES;
      if (!leaksStreams && !leaksNodes) return;
      last = next;
    }
    throw new Error(
      leaksStreams
        ? `Streams accumulate: from ${first.streams.length} to ${last.streams.sort().join(', ')}`
        : `DOM nodes accumulate: from ${first.nodes} to ${last.nodes}`,
    );
  }

  /** Counts detached nodes too, if anything still refers to them. */
  async #measure(): Promise<Usage> {
    await this.#devTools.send('HeapProfiler.collectGarbage');
    const { nodes } = await this.#devTools.send('Memory.getDOMCounters');
    return { streams: this.gateway.listStreams(), nodes };
  }

  /** Waits until the page has loaded and passes all checks. */
  async #settle(): Promise<void> {
    const deadlineMs = performance.now() + this.settleTimeoutMs;
    for (let badFrames = 0; ;) {
      const isLate = performance.now() > deadlineMs;
      const pending = this.gateway.listPending();
      this.screen = await this.page.evaluate(readScreen);
      if (this.#errors.length > 0) throw new Error(this.#errors.join('\n'));
      const loading = [...this.screen.loading, ...pending, ...this.gateway.listPending()];
      if (loading.length > 0) {
        if (isLate) throw new Error(`Never finishes loading: ${[...new Set(loading)].join(', ')}`);
      } else {
        const problem = this.#findProblem();
        if (problem === null) return;
        if (++badFrames > MAX_BAD_FRAMES) throw new Error(problem);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  #findProblem(): string | null {
    const { lostFocus, texts, isChinese } = this.screen;
    if (lostFocus !== null) return `Lost focus: it was on ${lostFocus}`;
    const missing = this.#translations.findMissing(texts, isChinese);
    return missing.length > 0 ? `Missing translation: ${JSON.stringify(missing)}` : null;
  }
}
