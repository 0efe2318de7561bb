import { expect, test } from 'vitest';
import { percentDecoded } from '#common/keys/percent-escapes.ts';
import { utf8Encode as bytes } from '#lib/bytes.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { providerKey } from '#testing/dubbo.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { Draft } from '../detail/drafts/draft.svelte.ts';
import { KeysModel } from '../keys-model.svelte.ts';
import { MAX_TABS } from './key-tabs.svelte.ts';
import { tabLabels } from './tab-label.ts';

function setup(entries = memoryStorage()) {
  const fake = new FakeClient();
  fake.answer('keys.list', () => ({ rows: [], count: 0, revision: 10, next: null }));
  fake.answer('keys.get', () => null);
  const model = new KeysModel(fake.client, summary, undefined, entries);
  const { tabs, browser } = model;
  return { model, tabs, browser, entries, names: () => tabs.list.map(({ name }) => name) };
}

test('an opened key replaces the preview but not a kept tab', () => {
  const { tabs, browser, names } = setup();
  browser.openKey(bytes('a'));
  tabs.keep(bytes('a'));
  for (const key of ['b', 'a', 'c']) browser.openKey(bytes(key));
  expect([names(), tabs.preview?.name]).toEqual([['a', 'c'], 'c']);
});

test('stepping wraps around, and closing selects the neighbour', () => {
  const { tabs } = setup();
  for (const key of 'abc') tabs.keep(bytes(key));
  tabs.step(1);
  expect(tabs.active?.name).toBe('a');
  tabs.close();
  expect(tabs.active?.name).toBe('b');
  tabs.step(-1);
  expect(tabs.active?.name).toBe('c');
});

test('the workspace restores binary names, the preview and the active tab', async () => {
  const first = setup();
  first.tabs.keep(Uint8Array.of(0xff));
  first.browser.openKey(bytes('b'));
  const { model, tabs, names } = setup(first.entries);
  await model.applyParams({});
  expect([names(), tabs.preview?.name, model.params.key]).toEqual([['\\xff', 'b'], 'b', 'b']);
});

test('a new window restores the kept tabs of two windows, and only the last preview', () => {
  const first = setup();
  const second = setup(first.entries);
  first.tabs.keep(bytes('a'));
  first.browser.openKey(bytes('preview'));
  second.tabs.keep(bytes('b'));
  second.browser.openKey(bytes('c'));
  expect(setup(first.entries).names()).toEqual(['a', 'b', 'c']);
});

test('the limit closes the oldest tab that has no unsaved change', () => {
  const { tabs, browser, names } = setup();
  browser.editor.add([Draft.ofNewKey(bytes('0'), bytes(''), undefined)]);
  for (let i = 0; i <= MAX_TABS; i++) tabs.keep(bytes(String(i)));
  expect([names().length, ...names().slice(0, 2)]).toEqual([MAX_TABS, '0', '2']);
});

test('a comparison is in the route, and ends when one of its tabs is closed', async () => {
  const { model, tabs } = setup();
  await model.applyParams({ key: 'a', compare: 'b' });
  expect(model.params).toEqual({ key: 'a', compare: 'b' });
  tabs.closeOthers();
  expect(model.params).toEqual({ key: 'a' });
});

test('a link opens a key at a past revision', async () => {
  const { model, browser } = setup();
  await model.applyParams({ key: 'a', rev: '7' });
  expect([browser.opened.pinned, model.past?.wanted]).toEqual([7, 7]);
});

test.each([
  [['/config/eu/checkout/logging.yaml'], ['logging.yaml']],
  [
    ['/c/checkout/log.yaml', '/c/payments/log.yaml'],
    ['checkout', 'payments'],
  ],
  [
    ['/eu/db/host', '/us/db/host', '/us/db/port'],
    ['eu/…/host', 'us/…/host', 'port'],
  ],
  [
    ['/eu/cart/log', '/eu/pay/log', '/us/cart/log'],
    ['eu/cart', 'pay', 'us/cart'],
  ],
  [
    ['/a/b', '/x/a/b', 'a/b'],
    ['/a/b', 'x/…/b', 'a/b'],
  ],
  [
    ['/eu/host', '/us/host', '/regions/eu'],
    ['eu/host', 'us/host', 'eu'],
  ],
  [
    ['/c/checkout/app.json', '/c/orders/app.json', '/c/checkout/db.json'],
    ['checkout/app.json', 'orders/app.json', 'db.json'],
  ],
  [
    ['/jobs/', '/jobs'],
    ['jobs/', 'jobs'],
  ],
  [
    [
      'com.example.platform.payments.gateway.production.timeout',
      'com.example.platform.payments.gateway.production.retries',
    ],
    ['…timeout', '…retries'],
  ],
])('the tabs %j are labelled %j', (names, labels) => {
  expect([...tabLabels(names).values()]).toEqual(labels);
});

test.each([
  [[providerKey('10.0.0.7')], ['dubbo://10.0.0.7:20880']],
  [
    [providerKey('10.0.0.7'), `${providerKey('10.0.0.7')}%26weight%3D5`],
    ['dubbo://10.0.0.7:20880', 'dubbo://10.0.0.7:20880…weight=5'],
  ],
  [
    [providerKey('10.0.0.7'), providerKey('10.0.0.8')],
    ['dubbo://10.0.0.7:20880', 'dubbo://10.0.0.8:20880'],
  ],
  [
    [providerKey('10.0.0.7', { group: 'blue' }), providerKey('10.0.0.7', { group: 'blue2' })],
    ['dubbo://10.0.0.7:20880…group=blue', 'dubbo://10.0.0.7:20880…group=blue2'],
  ],
  [
    [providerKey('10.0.0.7'), providerKey('10.0.0.7', { service: 'org.example.Cart' })],
    [
      'org.example.OrderService/…/dubbo://10.0.0.7:20880',
      'org.example.Cart/…/dubbo://10.0.0.7:20880',
    ],
  ],
])('the tabs of encoded URLs show their hosts, case %#', (names, labels) => {
  expect([...tabLabels(names).values()].map(percentDecoded)).toEqual(labels);
});
