/** Takes the steps that History offers for an accident. */
import { expect, type Locator, type Page } from '@playwright/test';
import { FastRandom } from '../../bench/measure/random.ts';
import type { Drill } from './accident.ts';
import type { TeamLog } from './model.ts';

/** The revisions of a row, as its detail states them. A folded row has only the changes of its kind and folder. */
export interface ChosenRow {
  first: number;
  last: number;
  run?: { kind: string; folder: string };
}

/** What the operator has chosen, and what the screens have reported. */
export interface Report {
  rows: ChosenRow[];
  /** The keys that the outcome counts as not restored. */
  missing: number;
  /** The screen has named unselected changes in the folder. */
  hadNeighbours: boolean;
  /** The revert has checked which keys were deleted again. */
  seesDeletions: boolean;
  /** The list had net changes. */
  hadNetChanges: boolean;
}

interface ListedRow {
  revision: number;
  isRun: boolean;
}

const MAX_STEPS = 60;
/** A list or a preview may replay the whole history, which takes etcd about eight seconds for the busy one on an idle machine. */
const REPLAY = { timeout: 120_000 };

export async function recover(
  page: Page,
  clusterId: string,
  drill: Drill,
  log: TeamLog,
): Promise<Report> {
  const id = (name: string) => page.getByTestId(name);
  const { prefix, words, onlyDeletions } = drill.search;
  const params = new URLSearchParams({
    prefix,
    search: `${prefix} ${words}`.trim(),
    only: onlyDeletions ? 'deletions' : '',
  });
  await page.evaluate(`location.hash = ${JSON.stringify(`#/c/${clusterId}/history?${params}`)}`);
  const list = new List(page, drill, log);
  const { row, hadNetChanges } = await list.findAccident();
  const opened = await list.open(row);
  // The menu of a folded row only reverts its folder.
  if (drill.comparesFirst && opened.run === undefined && (await id('history-more').isVisible())) {
    await id('history-more').click();
    await id('menu-compare-since').click();
    await expect(id('compare-row').first(), 'Compare lists the accident').toBeVisible();
    return recover(page, clusterId, { ...drill, comparesFirst: false }, log);
  }
  const select = {
    row: async () => [opened],
    rows: () => list.selectAccident(),
    random: () => list.selectAtRandom(opened),
  };
  return { rows: await select[drill.method](), hadNetChanges, ...(await revert(page, drill)) };
}

async function revert(
  page: Page,
  { method }: Drill,
): Promise<Pick<Report, 'missing' | 'hadNeighbours' | 'seesDeletions'>> {
  const id = (name: string) => page.getByTestId(name);
  await id('history-revert').click();
  await expect(id('revert-form')).toHaveAttribute('data-phase', 'checked', REPLAY);
  await expect(id('revert-counting')).toHaveCount(0);
  await expect(id('revert-neighbours-unknown')).toHaveCount(0);
  // A random selection may span unlisted writes. The rows of an accident must need no such confirmation.
  if (method === 'random' && (await id('revert-unlisted').isVisible()))
    await id('revert-accept-unlisted').check();
  if (await id('revert-run').isEnabled()) {
    await id('revert-run').click();
    await id('bulk-outcome').waitFor();
  }
  const missing = await sumOf(id('plan-changedAgain').or(id('plan-partial')));
  const hadNeighbours = await id('revert-neighbours').isVisible();
  const seesDeletions = !(await id('plan-unchecked').isVisible());
  await page.keyboard.press('Escape');
  return { missing, hadNeighbours, seesDeletions };
}

async function sumOf(notices: Locator): Promise<number> {
  return (await notices.allTextContents()).reduce((sum, text) => sum + numberIn(text), 0);
}

function numberIn(text = ''): number {
  return Number(/\d+/.exec(text.replaceAll(',', '')) ?? Number.NaN);
}

/** The team's rows in History. A row is recognised by its revision, where a person would recognise its keys and values. */
class List {
  readonly #page: Page;
  readonly #drill: Drill;
  readonly #log: TeamLog;
  readonly #rows: Locator;

  constructor(page: Page, drill: Drill, log: TeamLog) {
    this.#page = page;
    this.#drill = drill;
    this.#log = log;
    this.#rows = page.getByTestId('history-entry').filter({ hasText: drill.team });
  }

  /** Returns the accident's folded row, or else its oldest one. The operator scrolls, reads older changes, and at last replays. */
  async findAccident(): Promise<{ row: ListedRow; hadNetChanges: boolean }> {
    const page = this.#page;
    const id = (name: string) => page.getByTestId(name);
    let hadNetChanges = false;
    for (let step = 0; step < MAX_STEPS; step++) {
      await id('history-reach').waitFor();
      await id('view-updating').waitFor({ state: 'detached' });
      await expect(
        page.locator('[data-testid=history-older][aria-busy=true], [data-testid=history-stop]'),
      ).toHaveCount(0, REPLAY);
      await expect(id('history-failed')).toHaveCount(0);
      hadNetChanges ||= await id('history-net').isVisible();
      const reach = /Revision ([\d,]+) and earlier have not/.exec(
        await id('history-reach').innerText(),
      );
      const isUnread = numberIn(reach?.[1]) >= this.#log.firstOfAccident;
      const rows = (await this.#listed()).filter((row) => this.#isOfAccident(row));
      const row = rows.find(({ isRun }) => isRun) ?? (isUnread ? undefined : rows.at(-1));
      if (row !== undefined) return { row, hadNetChanges };
      if (await scrollBy(page, 600)) continue;
      // The list may have begun to read the next page without a click.
      if (isUnread)
        await id('history-older').evaluateAll(([button]) =>
          button?.dispatchEvent(new MouseEvent('click', { bubbles: true })),
        );
      else if (await id('history-net').isVisible()) {
        await id('history-none-replay').or(id('history-replay')).first().click();
        await id('replay-confirm').click();
        await scrollBy(page, -1e6);
      }
    }
    throw new Error('History does not list the accident');
  }

  async open(row: ListedRow): Promise<ChosenRow> {
    const detail = this.#page.getByTestId('history-detail');
    await this.#locate(row).locator('.kind').click();
    await detail.waitFor();
    const current = this.#page.locator('[aria-current] > [data-testid=history-entry]');
    await expect(current).not.toContainText('at least');
    if ((await current.getByTestId('history-run').count()) === 0) {
      return { first: row.revision, last: row.revision };
    }
    await detail.getByTestId('history-run-first').waitFor();
    const [, first, last] = /Revisions ([\d,]+) to ([\d,]+)/.exec(await detail.innerText()) ?? [];
    const kind = (await current.locator('.kind').innerText()).toLowerCase();
    const folder =
      (await current.locator('[role=gridcell]:has(button)').getAttribute('title')) ?? '';
    return { first: numberIn(first), last: numberIn(last), run: { kind, folder: folder.trim() } };
  }

  /** Ticks every row of the accident, from the top of the list on. */
  async selectAccident(): Promise<ChosenRow[]> {
    const chosen: ChosenRow[] = [];
    await this.#page.getByTestId('history-entries').evaluate((list) => list.scrollTo(0, 0));
    await scrollBy(this.#page, 0);
    for (;;) {
      const listed = await this.#listed();
      const next = listed.find(
        (row) => this.#isOfAccident(row) && !chosen.some(({ last }) => last === row.revision),
      );
      if (next !== undefined) {
        const one = { first: next.revision, last: next.revision };
        const row = next.isRun ? await this.open(next) : one;
        await this.#tick({ revision: row.last, isRun: 'run' in row });
        chosen.push(row);
        continue;
      }
      const isPast = listed.some(({ revision }) => revision < this.#log.firstOfAccident);
      if (isPast || !(await scrollBy(this.#page, 300))) return chosen;
    }
  }

  /** Expands the open row, and ticks some of the changes in view, whether or not they belong to the accident. */
  async selectAtRandom({ run }: ChosenRow): Promise<ChosenRow[]> {
    const random = new FastRandom(this.#drill.seed);
    if (run) await this.#page.keyboard.press('ArrowRight');
    await this.#page.getByTestId('history-detail').getByRole('button', { name: 'Close' }).click();
    const chosen: ChosenRow[] = [];
    for (let tries = 2 + random.below(8); tries > 0; tries--) {
      // A tick can scroll the list, which replaces its rows in the next frame.
      await scrollBy(this.#page, 0);
      const rows = (await this.#listed()).filter(
        ({ revision, isRun }) => !isRun && !chosen.some(({ last }) => last === revision),
      );
      const row = rows[random.below(rows.length || 1)];
      if (row === undefined) break;
      await this.#tick(row);
      chosen.push({ first: row.revision, last: row.revision });
    }
    return chosen;
  }

  /** A run has the revision of its newest change, which can be a routine change that followed the accident. */
  #isOfAccident({ revision, isRun }: ListedRow): boolean {
    return isRun ? revision >= this.#log.firstOfAccident : this.#log.isAccident(revision);
  }

  #tick(row: ListedRow): Promise<void> {
    return this.#locate(row).getByTestId('history-tick').check();
  }

  #locate({ revision, isRun }: ListedRow): Locator {
    const page = this.#page;
    const run = page.getByTestId('history-run');
    const text = new RegExp(`^${revision.toLocaleString('en')}$`);
    const rows = this.#rows.filter({ has: page.locator('.revision', { hasText: text }) });
    return rows.filter(isRun ? { has: run } : { hasNot: run });
  }

  async #listed(): Promise<ListedRow[]> {
    const rows = await this.#rows.evaluateAll((all) =>
      all.map((row) => ({
        text: row.querySelector('.revision')?.textContent ?? '',
        isRun: row.querySelector('[data-testid=history-run]') !== null,
      })),
    );
    return rows.map(({ text, isRun }) => ({ revision: numberIn(text), isRun }));
  }
}

/** Returns whether the list has moved. */
function scrollBy(page: Page, px: number): Promise<boolean> {
  return page.evaluate(`(async () => {
    const list = document.querySelector('[data-testid=history-entries]');
    const before = list?.scrollTop;
    list?.scrollBy(0, ${px});
    for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
    return list?.scrollTop !== before;
  })()`);
}
