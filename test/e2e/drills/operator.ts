/** Takes the steps that History offers for an accident. */
import { expect, type Locator, type Page } from '@playwright/test';
import type { Drill } from './accident.ts';
import type { Span } from './store.ts';

/** What the screens have told the operator. */
export interface Report {
  /** The keys that the outcome counts as not restored. */
  missing: number;
  /** The list had net changes. */
  hadNetChanges: boolean;
  /** The folder was restored in Compare. */
  usedFolder: boolean;
}

const MAX_STEPS = 60;

export async function recover(
  page: Page,
  clusterId: string,
  drill: Drill,
  span: Span,
): Promise<Report> {
  const id = (name: string) => page.getByTestId(name);
  const { prefix, words, onlyDeletions } = drill.search;
  const params = new URLSearchParams({
    prefix,
    search: `${prefix} ${words}`.trim(),
    only: onlyDeletions ? 'deletions' : '',
  });
  await page.evaluate(`location.hash = ${JSON.stringify(`#/c/${clusterId}/history?${params}`)}`);
  const { row, hadNetChanges } = await findAccident(page, drill, span);
  await row.click();
  await id('history-detail').waitFor();
  await expect(page.locator('[aria-current] > [data-testid=history-entry]')).not.toContainText(
    'at least',
  );
  if (drill.comparesFirst && (await id('history-more').isVisible())) {
    await id('history-more').click();
    await id('menu-compare-since').click();
    await expect(id('diff-row').first(), 'Compare lists the accident').toBeVisible();
    return recover(page, clusterId, { ...drill, comparesFirst: false }, span);
  }
  const hasRevert = await id('history-revert').isVisible();
  const hasFolder = await id('history-restore-folder').isVisible();
  const isScript = drill.kind.endsWith('script');
  if (hasRevert && !(hasFolder && (isScript || (drill.prefersFolder && !onlyDeletions)))) {
    return { hadNetChanges, usedFolder: false, missing: await revert(page) };
  }
  await id('history-restore-folder').click();
  await id('diff-apply-right').click();
  await id('apply-sample').waitFor();
  if (await id('apply-delete').isVisible()) await id('apply-delete').click();
  await id('apply-run').click();
  await id('apply-outcome').waitFor();
  const missing = await sumOf(id('apply-omitted').or(id('apply-skipped')));
  await id('apply-close').click();
  return { hadNetChanges, usedFolder: true, missing };
}

/** Returns the number of keys that the dialog counts as not reverted. */
async function revert(page: Page): Promise<number> {
  const id = (name: string) => page.getByTestId(name);
  await id('history-revert').click();
  await expect(id('revert-form')).toHaveAttribute('data-phase', 'checked');
  await expect(id('revert-counting')).toHaveCount(0);
  await expect(id('revert-others-unknown')).toHaveCount(0);
  if (await id('revert-run').isEnabled()) {
    await id('revert-run').click();
    await id('bulk-outcome').waitFor();
  }
  const missing = await sumOf(id('revert-skipped').or(id('revert-others')));
  await page.keyboard.press('Escape');
  return missing;
}

async function sumOf(notices: Locator): Promise<number> {
  const texts = await notices.allTextContents();
  return texts.reduce((sum, text) => sum + Number(/\d+/.exec(text.replaceAll(',', ''))), 0);
}

/**
 * Returns the oldest listed row of the accident. The operator scrolls, reads older changes, and replays if no row is
 * found. A row is recognised by its revision, where a person would recognise its keys and values.
 */
async function findAccident(
  page: Page,
  { team }: Drill,
  [first, last]: Span,
): Promise<{ row: Locator; hadNetChanges: boolean }> {
  const id = (name: string) => page.getByTestId(name);
  const rows = id('history-entry').filter({ hasText: team });
  let hadNetChanges = false;
  for (let step = 0; step < MAX_STEPS; step++) {
    await id('history-reach').waitFor();
    await id('view-updating').waitFor({ state: 'detached' });
    await expect(
      page.locator('[data-testid=history-older][aria-busy=true], [data-testid=history-stop]'),
    ).toHaveCount(0, { timeout: 120_000 });
    await expect(id('history-failed')).toHaveCount(0);
    hadNetChanges ||= await id('history-net').isVisible();
    const listed = await rows.evaluateAll((all) =>
      all.map((row) => ({
        text: row.querySelector('.revision')?.textContent ?? '',
        isRun: row.querySelector('[data-testid=history-run]') !== null,
      })),
    );
    // A run has the revision of its newest change, which can be a correction that followed the accident.
    const found = listed.findLast(({ text, isRun }) => {
      const revision = Number(text.replaceAll(',', ''));
      return first <= revision && revision <= last + Number(isRun);
    });
    const reach = /Revision ([\d,]+) and earlier have not/.exec(
      await id('history-reach').innerText(),
    );
    const isUnread = Number(reach?.[1]?.replaceAll(',', '')) >= first;
    if (found && (found.isRun || !isUnread)) {
      return {
        row: rows.filter({ has: page.getByText(found.text, { exact: true }) }),
        hadNetChanges,
      };
    }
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
