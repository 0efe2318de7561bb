// Puts the user in the middle of reading, searching or editing, which random steps rarely reach, and then lets the writer write.
import { expect } from '@playwright/test';
import type { Driver } from './driver.ts';
import { raceHovers } from './hover-races.ts';
import type { LiveChecks } from './live-checks.ts';
import { type Change, KINDS, type Kind, keyOf, LIVE_PREFIX } from './live-values.ts';
import type { User } from './user.ts';
import { locateVisible } from './user-state.ts';
import { typeInValue } from './value-typing.ts';
import type { Writer } from './writer.ts';

export interface Stage {
  driver: Driver;
  user: User;
  checks: LiveChecks;
  writer: Writer;
  /** The route of the view, without parameters. */
  route: string;
}

export interface Scene {
  view: string;
  name: string;
  /** The long values that it needs. */
  kinds: readonly Kind[];
  play(stage: Stage): Promise<void>;
}

const FEW_CHANGES: readonly Change[] = ['the same bytes', 'fields at the top and the bottom'];
const FOLDABLE: readonly Kind[] = [
  'json',
  'yaml',
  'xml',
  'gzip',
  'msgpack',
  'message',
  'object',
  'resource',
];
const TYPABLE: readonly Kind[] = ['json', 'yaml', 'xml', 'text', 'one-line', 'message'];
const EDITOR = '.code[data-ready=true], [data-mode=hex] [role=listbox]';

function open({ user, route }: Stage, params: Record<string, string>): Promise<void> {
  return user.goTo(`${route}?${new URLSearchParams(params)}`);
}

function click({ driver }: Stage, selector: string): Promise<void> {
  return driver.step(`click ${selector}`, () => driver.page.locator(selector).first().click());
}

/** Turns the wheel above an element. */
function scroll({ driver }: Stage, selector: string, pixels: number): Promise<void> {
  return driver.step(`scroll ${selector} by ${pixels}`, async () => {
    await driver.page.locator(selector).first().hover();
    await driver.page.mouse.wheel(0, pixels);
  });
}

/** Clicks without scrolling. */
async function clickVisible(
  { driver }: Stage,
  selector: string,
  clickCount: number,
): Promise<void> {
  await driver.linger();
  const point = await driver.page.evaluate(locateVisible, selector);
  if (point === null) throw new Error(`The scene needs a visible ${selector}.`);
  await driver.step(`click ${clickCount}× on ${selector}`, () =>
    driver.page.mouse.click(point.x, point.y, { clickCount }),
  );
}

function selectWord(stage: Stage, selector: string): Promise<void> {
  return clickVisible(stage, selector, 2);
}

function readValue(kind: Kind): Scene {
  const play = async (stage: Stage) => {
    const { checks, writer, user } = stage;
    await open(stage, { key: keyOf(kind) });
    await scroll(stage, EDITOR, 1_200);
    if (FOLDABLE.includes(kind)) await clickVisible(stage, '.cm-gutterElement:has(.fold.open)', 1);
    await selectWord(stage, kind === 'hex' ? '.ascii' : '.cm-line');
    await checks.rewrite(writer);
    if (kind === 'hex') return;
    await user.press('mod+f');
    await checks.typeDuringWrites(writer, 'note new');
    await checks.rewrite(writer, ['one field']);
  };
  return { view: 'keys', name: `reading ${kind}`, kinds: [kind], play };
}

async function discardDraft(stage: Stage): Promise<void> {
  await stage.user.dismiss();
  await click(stage, '[data-testid=changes-discard]');
}

function scene(view: string, name: string, play: Scene['play']): Scene {
  return { view, name, kinds: ['json', 'yaml', 'resource'], play };
}

export const SCENES: readonly Scene[] = [
  ...KINDS.map(readValue),
  scene('keys', 'reading the end', async (stage) => {
    await open(stage, { key: keyOf('yaml') });
    await scroll(stage, EDITOR, 50_000);
    await stage.checks.rewrite(stage.writer);
  }),
  scene('keys', 'a match', async (stage) => {
    const { page } = stage.driver;
    for (const kind of ['json', 'resource'] as const) {
      const folder = keyOf(kind).replace(/[^/]*$/, '');
      await open(stage, { search: `${folder} field47b\\W+port`, values: '1', regex: '1' });
      await click(stage, '[data-testid=key-row]');
      await expect(page.locator('.cm-selectionBackground')).toBeInViewport();
      await stage.checks.rewrite(stage.writer, FEW_CHANGES);
      // Find starts with the selected text. The focus is still in the list.
      await stage.user.press('mod+f');
      await expect(page.locator('.cm-search input:focus')).toHaveValue(/^field47b\W+port$/);
    }
    await open(stage, {});
  }),
  scene('keys', 'editing', async (stage) => {
    await open(stage, { key: keyOf('json') });
    await click(stage, '[data-testid=key-edit]');
    await scroll(stage, EDITOR, 1_200);
    await selectWord(stage, '.cm-line');
    // The first write adds a notice above the editor, while the caret is out of sight.
    await scroll(stage, EDITOR, 1_200);
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await stage.checks.typeDuringWrites(stage.writer, 'edited');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await stage.user.press('mod+s');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await discardDraft(stage);
  }),
  {
    view: 'keys',
    name: 'typing in every viewer',
    kinds: KINDS,
    play: async (stage) => {
      for (const kind of KINDS.filter((one) => one !== 'hex')) {
        await open(stage, { key: keyOf(kind) });
        await scroll(stage, EDITOR, 1_200);
        await selectWord(stage, '.cm-line');
        await typeInValue(stage.driver, true);
        if (TYPABLE.includes(kind)) await discardDraft(stage);
        else await expect(stage.driver.page.getByTestId('typing-refused')).toBeVisible();
      }
    },
  },
  scene('keys', 'a value that shrinks in a hidden tab', async (stage) => {
    const { checks, driver, user, writer } = stage;
    for (const startsWithEdit of [true, false]) {
      await writer.create(['text']);
      await open(stage, { key: keyOf('text') });
      await user.press('k');
      await scroll(stage, EDITOR, 1_200);
      await driver.linger();
      await checks.shrinkWhileHidden(writer, `${stage.route}?key=${keyOf('yaml')}`);
      await click(stage, startsWithEdit ? '[data-testid=key-edit]' : EDITOR);
      await typeInValue(driver, true);
      await discardDraft(stage);
      await open(stage, { key: keyOf('yaml') });
    }
  }),
  scene('keys', 'a write between a hover and its click', raceHovers),
  scene('keys', 'the menu and the versions of a key', async (stage) => {
    await open(stage, { key: keyOf('resource') });
    await click(stage, '[data-testid=key-menu]');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await stage.user.dismiss();
    await stage.user.press('h');
    await click(stage, '[data-testid=history-row]');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
  }),
  scene('keys', 'comparing', async (stage) => {
    await open(stage, { key: keyOf('resource'), compare: keyOf('json') });
    await scroll(stage, '[data-testid=comparison-diff]', 1_200);
    await selectWord(stage, '[data-testid=comparison-diff] .text');
    await stage.checks.rewrite(stage.writer);
  }),
  scene('watch', 'an event', async (stage) => {
    await open(stage, { key: LIVE_PREFIX, prefix: '1' });
    await stage.writer.writeManyEvents();
    await stage.writer.rewrite(keyOf('json'), 'the same bytes');
    await click(stage, '[data-testid=watch-event]:has-text("state")');
    await scroll(stage, '[data-testid=watch-detail]', 1_200);
    await selectWord(stage, '[data-testid=watch-value]');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await scroll(stage, '[data-testid=watch-list]', -600);
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
  }),
  scene('history', 'an entry', async (stage) => {
    await stage.writer.writeManyEvents();
    await stage.writer.writeLongChange('gzip');
    await open(stage, { prefix: LIVE_PREFIX });
    await click(stage, '[data-testid=history-entry]:has-text("gzip")');
    await scroll(stage, '[data-testid=history-values]', 1_200);
    await selectWord(stage, '[data-testid=history-values] .text');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await scroll(stage, '[data-testid=history-entries]', 600);
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
  }),
  scene('history', 'the buttons of a long list', async (stage) => {
    await stage.writer.writeManyEvents();
    await stage.checks.raceButtons(stage.writer, `${stage.route}?prefix=${LIVE_PREFIX}`);
  }),
  scene('leases', 'a lease', async (stage) => {
    await open(stage, { id: stage.writer.lease });
    await stage.driver.step('focus a key', () =>
      stage.driver.page.locator('[data-testid=lease-keys] button').last().focus(),
    );
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await click(stage, '[data-testid=lease-drawer] .acts button:last-child');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
  }),
  scene('kubernetes', 'the objects', async (stage) => {
    await open(stage, { tab: 'largest' });
    await scroll(stage, '[role=tabpanel]', 300);
    await click(stage, '[data-testid=kubernetes-filter]');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
    await stage.checks.typeDuringWrites(stage.writer, 'default');
    await click(stage, '[data-testid=kubernetes-export-row]');
    await stage.checks.rewrite(stage.writer, FEW_CHANGES);
  }),
];
