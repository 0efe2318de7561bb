/** What Watch, the review and an import say about a change, beside writers that keep no order. */

import { writeFile } from 'node:fs/promises';
import { stringify } from 'yaml';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, screenshots, test } from '../fixtures.ts';
import { importFrom } from './editing.ts';

const nodes = [{ host: 'orders-1.shop.svc', port: 8080, weight: 1 }];
const ROUTE = {
  id: '7',
  uri: '/orders/*',
  status: 1,
  cors: { allow_origins: '*', max_age: 5 },
  nodes,
};

/** Prints the route with its members rotated by `turn`. */
function printRoute(turn: number, changes: object = {}): string {
  const members = Object.entries({ ...ROUTE, ...changes });
  return JSON.stringify(Object.fromEntries([...members.slice(turn), ...members.slice(0, turn)]));
}

test('Watch names only the changed field, and aligns the members', async ({
  page,
  target: { client },
}) => {
  await client.put('/apisix/routes/7', printRoute(0));
  await goTo(page, 'watch');
  await page.getByTestId('watch-new').click();
  await page.getByTestId('watch-key').fill('/apisix/');
  await page.keyboard.press('Enter');
  const pane = page.getByTestId('watch-pane');
  await expect(pane.getByTestId('watch-status')).toHaveText(/Live/);
  const inserted = [{ port: 8080, weight: 5, host: 'orders-0.shop.svc' }, ...nodes];
  for (const value of [
    printRoute(2),
    printRoute(4, { status: 0 }),
    printRoute(1, { status: 0, nodes: inserted }),
  ])
    await client.put('/apisix/routes/7', value);
  const events = pane.getByTestId('watch-event');
  await expect(events).toHaveCount(3);
  await expect(events.filter({ hasText: 'only order or formatting differs' })).toHaveCount(1);
  await expect(events.filter({ hasText: /\+\s*nodes\[0\]:\s*\{host: "orders-0/ })).toHaveCount(1);
  await events.filter({ hasText: /status:\s*1\s*→\s*0/ }).click();
  const added = pane.locator('.diff .added .text');
  await expect(pane.getByTestId('diff-aligned')).toContainText('aligned');
  await expect(added).toHaveText(['"status": 0,']);
  await screenshots(page, 'watch-shuffled');
  await pane.getByTestId('diff-order').click();
  await expect(added.nth(1)).toBeVisible();
  // The arrow is only in the summary.
  await page.getByTestId('watch-search').fill('"1 → 0"');
  await expect(events).toHaveCount(1);
});

test(
  'History and Compare name a broken value and a masked field, and find a removed setting',
  inFull,
  async ({ page, target: { client } }) => {
    const limits = Array.from({ length: 200 }, (_, i) => `app.feature.f${i}.limit=80\n`).join('');
    const writes: [name: string, before: string, after: string][] = [
      ['a.env', 'DB_PASSWORD=one\nLOG_LEVEL=info', 'DB_PASSWORD=two\nLOG_LEVEL=debug'],
      ['b.json', '{"up": true, "weight": 1}', "{'up': True, 'weight': 5}"],
      ['c.yaml', 'db:\n  host: pg\n  port: 5432\n', 'db:\n  host: pg\n\tport: 5432\n'],
      ['d.properties', `${limits}pool.size=5`, `${limits}pool.size=9`],
      ['routes/7', '{"uri":"/a","plugins":{"key-auth":{}}}', '{"uri":"/a","plugins":{}}'],
    ];
    for (const [name, before] of writes) await client.put(`/config/${name}`, before);
    for (const [name, , after] of writes) await client.put(`/config/${name}`, after);
    const rows = [
      /DB_PASSWORD:\s*masked\s*·\s*LOG_LEVEL:\s*info\s*→\s*debug/,
      /no longer valid JSON\s*·\s*weight:\s*1\s*→\s*5/,
      /no longer valid YAML/,
      /pool.size:\s*5\s*→\s*9/,
      /− key-auth:\s*\{\}/,
    ];
    await goTo(page, 'history');
    const entries = page.getByTestId('history-entry');
    const changed = entries.filter({ hasText: /Changed\s*\/config\// });
    await expect(changed.first()).toContainText('routes/7');
    for (const [i, row] of rows.toReversed().entries())
      await expect(entries.nth(i)).toHaveText(row);
    await screenshots(page, 'history-broken-and-masked');
    await page.keyboard.press('/');
    await page.keyboard.type('key-auth');
    await expect(entries.nth(1)).toHaveText(/Created.*routes\/7/s);
    await expect(entries.first()).toHaveText(/Changed.*routes\/7/s);
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.press('Backspace');
    await entries.filter({ hasText: 'DB_PASSWORD' }).first().click();
    await page.getByTestId('history-more').click();
    await page.getByTestId('menu-compare-since').click();
    await expect(page.getByTestId('compare-row')).toContainText([
      /DB_PASSWORD:\s*masked/,
      ...rows.slice(1),
    ]);
    await screenshots(page, 'compare-broken-and-masked');
  },
);

test(
  'the review names the edited route, and keeps its confirmation beside other routes',
  inFull,
  async ({ page, target: { client } }) => {
    const route = (name: string, check = '200 OK in 12 ms', count = 100) => ({
      name,
      uri: `/${name}/*`,
      lastCheck: check,
      methods: ['GET', 'POST', 'PUT'],
      plugins: {
        cors: { allow_origins: '*', max_age: 5 },
        'limit-count': { time_window: 60, count },
      },
    });
    const names = Array.from({ length: 12 }, (_, i) => `service-${i}`);
    const routes = (check: string, count: number, others = '200 OK in 12 ms') => [
      ...names.map((name) => route(name, others)),
      route('users', check, count),
      route('payments', others),
    ];
    await client.put('/routes', stringify(routes('200 OK in 12 ms', 100)));
    await goTo(page, 'keys');
    await page.getByTestId('key-row').filter({ hasText: '/routes' }).click();
    await page.keyboard.press('e');
    await expect(page.getByTestId('draft-input')).toBeFocused();
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.insertText(stringify(routes('200 OK in 12 ms', 250)));
    await page.getByTestId('changes-review').click();
    const diff = page.getByTestId('change-diff');
    await expect(diff).toContainText('250');
    await client.put('/routes', stringify([route('inventory'), ...routes('503 in 4 ms', 100)]));
    await expect(page.getByTestId('their-field')).toHaveText([
      /\[0\].*added.*inventory/,
      /lastCheck/,
    ]);
    await expect(diff).toContainText('- name: users');
    await page.getByTestId('change-confirm').check();
    await expectAccessible(page, 'changes-dialog');
    await screenshots(page, 'review-route');
    const later = (count: number) =>
      stringify([route('inventory'), ...routes('slow', count, 'up'), route('last')]);
    await client.put('/routes', later(100));
    await expect(page.getByTestId('their-field').last()).toContainText('last');
    await expect(page.getByTestId('change-confirm')).toBeChecked();
    await page.getByTestId('diff-gap').nth(1).click();
    await expect(diff).toContainText('- POST');
    await screenshots(page, 'review-route-opened');
    await page.getByTestId('changes-save').click();
    await expect
      .poll(async () => String((await client.get('/routes')).kvs[0]?.value))
      .toBe(later(250));
  },
);

test('an import shows the difference beside Keep or Overwrite', async ({
  page,
  target: { client },
}, info) => {
  const file = {
    '/config/checkout/routes/orders': printRoute(3, { status: 0, uri: '/v2/orders/*' }),
    '/config/checkout/routes/refunds': printRoute(2),
    '/config/checkout/db-password': 'hunter2',
  };
  for (const key of Object.keys(file)) await client.put(key, printRoute(0));
  const path = info.outputPath('checkout.jsonl');
  await writeFile(
    path,
    Object.entries(file)
      .map(([key, value]) => `${JSON.stringify({ key, value })}\n`)
      .join(''),
  );
  await goTo(page, 'keys');
  await importFrom(page, path);
  await expect(page.getByTestId('import-difference')).toHaveText([
    /masked/,
    /uri:\s*"\/orders\/\*"\s*→\s*"\/v2\/orders\/\*"/,
    /only order or formatting differs/,
  ]);
  const [secret, route] = await page.getByTestId('import-choice').all();
  await route?.getByTestId('import-difference').click();
  await expect(page.getByTestId('import-values')).toContainText(/"status": ?0/);
  await secret?.getByTestId('import-difference').click();
  await expect(page.getByTestId('import-sample')).toContainText('Reveal');
  await expect(page.getByTestId('import-sample')).not.toContainText('hunter2');
  await expectAccessible(page, 'import-dialog');
  await screenshots(page, 'import-difference');
});
