// The pane and its editor stay mounted while the user opens one key after another.
import { gzipSync } from 'node:zlib';
import { decode } from '@msgpack/msgpack';
import type { Page } from '@playwright/test';
import type { ClientFrame } from '#contract/wire.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, ownApp, test } from '../fixtures.ts';
import { watchValues, wrongValues } from './wrong-values.ts';

const row = (page: Page, key: string) => page.getByTestId('key-row').locator(`[title="${key}"]`);
const json = (name: string) =>
  JSON.stringify({ id: `of-${name}`, lines: Array.from({ length: 200 }, (_, i) => i) });
const binary = (name: string) =>
  Buffer.concat([Buffer.from(`of-${name}\xff`, 'latin1'), Buffer.alloc(4_000, 0xfe)]);

test('no value keeps the state of the previous one', inFull, async ({ page, etcd3: client }) => {
  const values = {
    bytes1: binary('bytes1'),
    bytes2: binary('bytes2'),
    edited: json('edited'),
    gzip1: gzipSync(json('gzip1')),
    gzip2: gzipSync(json('gzip2')),
    password1: 'of-password1',
    password2: 'of-password2',
    plain1: json('plain1'),
    plain2: json('plain2'),
  };
  for (const [name, value] of Object.entries(values)) {
    await client.put(name.replace(/^password(.)/, 'password$1/password')).value(value);
  }
  await goTo(page, 'keys');
  await page.evaluate(watchValues);
  const id = (testid: string) => page.getByTestId(testid);
  const pane = id('key-pane');
  const scroller = pane.locator('.cm-scroller, [role=listbox]');
  const open = async (name: string) => {
    const isMasked = name.startsWith('password');
    await row(page, isMasked ? `${name}/password` : name).click();
    await expect(id('key-name')).toContainText(name);
    if (isMasked) return expect(id('value-hidden')).toBeVisible();
    await expect(id(name === 'edited' ? 'draft-input' : 'key-value')).toContainText(`of-${name}`);
    await expect(id('value-facts')).toHaveCount(name.startsWith('gzip') ? 1 : 0);
    await expect(pane.locator('.cm-search, .cm-foldPlaceholder')).toHaveCount(0);
    await expect(pane.locator('.cm-selectionBackground')).toHaveCount(0);
    await expect(pane.getByRole('button', { name: 'Copied' })).toHaveCount(0);
    expect(await scroller.evaluate(({ scrollTop }) => scrollTop)).toBe(0);
  };
  const scroll = async () => {
    await scroller.hover();
    await page.mouse.wheel(0, 900);
    await expect.poll(() => scroller.evaluate(({ scrollTop }) => scrollTop)).toBeGreaterThan(800);
  };
  const reveal = async (name: string) => {
    await id('value-hidden').getByRole('button').click();
    await expect(id('key-value')).toHaveText(`of-${name}`);
  };

  await row(page, 'edited').click();
  await page.keyboard.press('e');
  await expect(id('draft-input')).toBeFocused();
  await page.keyboard.insertText('typed');
  await expect(id('changes-bar')).toContainText('1 unsaved change');

  // Each of these leaves another state behind.
  await open('plain1');
  await pane.getByRole('button', { name: 'Copy value' }).click();
  await open('plain2');
  await pane.locator('.cm-gutterElement:has(.fold.open)').last().click();
  await expect(pane.locator('.cm-foldPlaceholder')).toBeVisible();
  await open('plain1');
  await pane.locator('.cm-line').getByText('"id"').dblclick();
  await open('plain2');
  await page.keyboard.press('ControlOrMeta+f');
  await page.keyboard.insertText('sought');
  await open('gzip1');
  await page.keyboard.press('ControlOrMeta+f');
  await expect(pane.locator('.cm-search input:focus')).toHaveValue('');
  for (const name of ['gzip2', 'plain1', 'bytes1', 'bytes2', 'gzip1']) {
    await open(name);
    await scroll();
  }
  await open('edited');
  for (const next of ['password2', 'plain1', 'gzip2', 'bytes1', 'edited']) {
    await open('password1');
    await reveal('password1');
    await open(next);
  }
  await open('plain2');
  await expect(id('changes-bar')).toContainText('1 unsaved change');
  await page.keyboard.press('h');
  await expect(id('history-row')).toBeVisible();
  await open('plain1');
  expect(await page.evaluate(wrongValues)).toEqual([]);
  await id('changes-discard').click();
});

test('Hide values drops what was read ahead, and reads only the keys that are opened', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3: client }) => {
  test.skip(test.info().project.name.startsWith('electron'), 'the calls are read from a socket');
  for (const key of 'abcdefg') await client.put(key).value(`of-${key}`);
  const reads: string[] = [];
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      const frame = decode(payload as Buffer) as ClientFrame;
      if (!('name' in frame) || frame.name !== 'keys.get') return;
      reads.push(Buffer.from((frame.input as { key: Uint8Array }).key).toString());
    }),
  );
  await page.reload();
  await goTo(page, 'keys');
  await expect(page.getByTestId('key-row').last()).toContainText('of-g');
  await row(page, 'c').hover();
  await expect.poll(() => reads).toEqual(['c']);

  await page.keyboard.press('ControlOrMeta+k');
  await page.keyboard.insertText('Hide values');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('key-row').last()).not.toContainText('of-g');
  await row(page, 'g').hover();
  await page.mouse.down();
  await row(page, 'f').hover();
  await page.mouse.up();
  for (const key of 'ce') {
    await row(page, key).click();
    await expect(page).toHaveURL(new RegExp(`key=${key}$`));
    await expect(page.getByTestId('value-hidden')).toBeVisible();
  }
  expect(reads).toEqual(['c', 'c', 'e']);
});
