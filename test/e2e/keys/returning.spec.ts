// Keys stays mounted while another view of its cluster is shown.
import { decode } from '@msgpack/msgpack';
import type { Page } from '@playwright/test';
import type { ClientFrame } from '#contract/wire.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, healthy, ownApp, test } from '../fixtures.ts';

const row = (page: Page, key: string) => page.getByTestId('key-row').locator(`[title="${key}"]`);

/** Returns the sorted lines of the shortcut sheet and of the actions in the palette. */
async function commands(page: Page): Promise<string[]> {
  const dialog = page.getByRole('dialog');
  await page.keyboard.press('ControlOrMeta+/');
  const sheet = await dialog.innerText();
  await page.keyboard.press('ControlOrMeta+k');
  await expect(page.getByTestId('palette-input')).toBeFocused();
  const actions = await dialog.getByTestId(/^palette-action-/).allInnerTexts();
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  return [...sheet.split('\n'), ...actions].sort();
}

test('hidden Keys has no streams, commands or revealed values, and is current on a return', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3: client }) => {
  test.skip(test.info().project.name.startsWith('electron'), 'the streams are read from a socket');
  const streams = new Map<number, string>();
  const calls: string[] = [];
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      const frame = decode(payload as Buffer) as ClientFrame;
      if (frame.t === 'open') streams.set(frame.id, frame.name);
      if (frame.t === 'close') streams.delete(frame.id);
      if (frame.t === 'call') calls.push(frame.name);
    }),
  );
  const keyStreams = () =>
    [...streams.values()].filter((name) => /^(keys\.follow|watch\.open)$/.test(name));
  const id = (testid: string) => page.getByTestId(testid);
  await client.put('edited').value('saved');
  await client.put('other').value('before');
  await client.lease(600, { autoKeepAlive: false }).put('db/password').value('planted-secret');
  await page.reload();
  await healthy(page);
  await goTo(page, 'leases');
  const ofLeases = await commands(page);

  await goTo(page, 'keys');
  await row(page, 'edited').click();
  await page.keyboard.press('e');
  await expect(id('draft-input')).toBeFocused();
  await page.keyboard.insertText('typed');
  await row(page, 'other').click();
  await expect(id('key-value')).toHaveText('before');
  const ofKeys = await commands(page);
  await goTo(page, 'leases');
  expect(await commands(page)).toEqual(ofLeases);
  await goTo(page, 'keys');
  await expect(id('key-value')).toHaveText('before');
  expect(await commands(page)).toEqual(ofKeys);

  await row(page, 'db/password').click();
  await id('value-hidden').getByRole('button').click();
  await expect(id('key-value')).toHaveText('planted-secret');
  const list = await id('keys-list').elementHandle();
  await expect.poll(keyStreams).toHaveLength(4);

  await goTo(page, 'leases');
  await expect.poll(keyStreams).toEqual([]);
  await expect(id('keys-view')).toBeHidden();
  await expect(page.getByText('planted-secret')).toHaveCount(0);

  // The pane would poll its lease and its clients within this time.
  await page.clock.install();
  await goTo(page, 'keys');
  await goTo(page, 'store-comparison');
  await expect(id('stores-matrix')).toBeVisible();
  calls.length = 0;
  await client.put('other').value('after');
  await client.put('added').value('new');
  await page.clock.runFor(10_000);
  expect(calls.filter((name) => /^(keys|leases|clients)\./.test(name))).toEqual([]);

  await goTo(page, 'keys');
  await expect(id('key-row')).toHaveText([/added/, /password/, /edited/, /other.*after/]);
  expect(await list?.evaluate(({ isConnected }) => isConnected)).toBe(true);
  await expect(id('value-hidden')).toBeVisible();
  await expect.poll(keyStreams).toHaveLength(4);
  await row(page, 'edited').click();
  await expect(id('draft-input')).toContainText('typed');

  // Hide values takes the values out of the hidden view too.
  await goTo(page, 'overview');
  await id('open-palette').click();
  await id('palette-hide-values').click();
  await expect(id('keys-view')).not.toContainText(/after|new\b/);
  await expect(id('draft-input')).toHaveCount(0);
});

test('a return takes a shortcut and a link before its first frame', async ({
  page,
  etcd3: client,
}) => {
  await client.put('first').value('1');
  await client.put('second').value('2');
  await goTo(page, 'keys');
  await row(page, 'first').click();
  await expect(page).toHaveURL(/key=first$/);
  const id = (testid: string) => page.getByTestId(testid);

  await goTo(page, 'leases');
  await page.evaluate(() => {
    window.requestAnimationFrame = () => 0;
  });
  await page.keyboard.press('ControlOrMeta+2');
  await expect(page).toHaveURL(/key=first$/);
  await expect(id('leases-view')).toHaveCount(0);
  await page.keyboard.press('/');
  await expect(id('keys-search')).toBeFocused();

  await page.goBack();
  await expect(id('leases-view')).toHaveCount(1);
  await page.evaluate(() => {
    location.hash = location.hash.replace('leases', 'keys?key=second');
  });
  await expect(id('key-name')).toHaveText('second');
  await page.reload();
});

test('hidden Keys leaves the focus and the keyboard to the shown view', async ({
  page,
  etcd3: client,
}) => {
  await client.put('first').value('1');
  const id = (testid: string) => page.getByTestId(testid);
  const overlays = page.locator('dialog[open], :popover-open');
  const openers = {
    nothing: () => id('keys-search').focus(),
    menu: () => row(page, 'first').click({ button: 'right' }),
    dialog: () => page.keyboard.press('n'),
    'dialog of the pane': async () => {
      await id('open-palette').click();
      await id('palette-input').fill('protobuf');
      await id('palette-action-keys.schemas').click();
    },
  };
  await goTo(page, 'leases');
  for (const [name, open] of Object.entries(openers)) {
    await goTo(page, 'keys');
    await expect(row(page, 'first')).toBeVisible();
    await open();
    await expect(overlays, name).toHaveCount(name === 'nothing' ? 0 : 1);
    await page.goBack();
    await expect(id('leases-view')).toBeVisible();
    await expect(overlays, name).toHaveCount(0);
    await page.keyboard.press('n');
    await expect(page.getByRole('dialog'), name).toContainText('Grant');
    await page.keyboard.press('Escape');
  }
});
