/** Some state for each view, for the test that leaves and re-enters them all. */
import { expect, type Page } from '@playwright/test';

/** Puts state into a view, and returns a check that it is still there. */
type Step = (page: Page) => Promise<Check>;
export type Check = () => Promise<void>;

interface ViewState {
  /** State that is part of the route, so that it also survives a reload. */
  routed?: Step[];
  kept?: Step[];
}

function type(testid: string, text: string): Step {
  return async (page) => {
    await page.getByTestId(testid).fill(text);
    return () => expect(page.getByTestId(testid)).toHaveValue(text);
  };
}

function open(button: string, shown: string): Step {
  return async (page) => {
    await page.getByTestId(button).first().click();
    return () => expect(page.getByTestId(shown)).toBeVisible();
  };
}

function choose(role: 'tab' | 'radio', name: string): Step {
  return async (page) => {
    const choice = page.getByRole(role, { name });
    await choice.click();
    return () =>
      expect(choice).toHaveAttribute(role === 'tab' ? 'aria-selected' : 'aria-checked', 'true');
  };
}

/** Selects a row that is not the default. `title` names the selection in the detail. */
function select(rows: string, title: string): Step {
  return async (page) => {
    await page.locator(rows).nth(6).click();
    const shown = page.locator(title).first();
    await expect(shown).toHaveText(/\S/);
    const text = (await shown.textContent()) ?? '';
    return () => expect(shown).toHaveText(text);
  };
}

function scroll(selector: string): Step {
  const TOP_PX = 90;
  return async (page) => {
    const scroller = page.locator(selector);
    await expect
      .poll(() => scroller.evaluate((one) => one.scrollHeight - one.clientHeight), selector)
      .toBeGreaterThan(TOP_PX);
    await scroller.evaluate((element, top) => element.scrollTo(0, top), TOP_PX);
    // The scroll event fires with the next frame.
    await page.evaluate('new Promise(requestAnimationFrame)');
    return () => expect(scroller).toHaveJSProperty('scrollTop', TOP_PX);
  };
}

const id = (testid: string) => `[data-testid=${testid}]`;

export const VIEW_STATES: Record<string, ViewState> = {
  overview: { kept: [open('checks-toggle', 'check-list'), scroll('.view > .content')] },
  keys: {
    routed: [
      type('keys-search', '/app/'),
      select(`${id('key-row')}:has-text("item")`, id('key-name')),
    ],
    kept: [scroll(id('keys-list'))],
  },
  history: {
    routed: [type('history-prefix', 'item'), open('history-entry', 'history-detail')],
    kept: [open('history-run', 'history-entries'), scroll(id('history-entries'))],
  },
  compare: { kept: [type('compare-left-prefix', '/unfinished')] },
  kubernetes: {
    routed: [choose('tab', 'Largest'), type('kubernetes-filter', 's')],
    kept: [scroll('.view > .rows')],
  },
  watch: {
    routed: [type('watch-search', 'item')],
    kept: [
      open('watch-new', 'watch-key'),
      type('watch-key', '/unfinished'),
      select(id('watch-event'), `${id('watch-detail')} header`),
      scroll(id('watch-list')),
    ],
  },
  clients: {
    routed: [
      type('requests-prefix', '/app/'),
      select(`${id('request-row')}:has-text("item")`, `${id('request-detail')} header`),
    ],
    kept: [scroll(id('requests-list'))],
  },
  leases: {
    routed: [choose('radio', 'No keys'), select(id('lease-row'), `${id('lease-drawer')} header`)],
    kept: [scroll(id('leases-list'))],
  },
  storage: {
    kept: [choose('radio', 'Members'), choose('radio', 'Prefixes'), scroll('.view > .content')],
  },
  raft: {
    routed: [open('open-lab', 'fault-lab'), choose('tab', 'Reads')],
    kept: [type('reads-key', '/unfinished')],
  },
  users: {
    routed: [select(id('role-row'), '.view nav [aria-current=true]'), type('who-key', '/app/')],
    kept: [scroll('.view nav')],
  },
  logs: {
    routed: [type('logs-search', 'n'), select(`${id('log-lines')} .line`, id('log-detail'))],
    kept: [scroll(id('log-lines'))],
  },
  'store-comparison': {
    routed: [type('stores-search', 'a'), select(`${id('stores-matrix')} button`, id('note-title'))],
    kept: [scroll(id('stores-matrix'))],
  },
};
